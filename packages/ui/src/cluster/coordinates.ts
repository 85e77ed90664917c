/** Locates members on the map. */
import type { MemberInfo } from './poll.ts'
import { REGIONS } from './regions.ts'

/** The data centers that host Durable Objects: airport code, latitude and longitude. */
const COLOS = `AMS 52 5,ARN 60 18,ATL 34 -84,BOM 19 73,CDG 49 3,CPH 56 13,DEL 29 77,DEN 40 -105,
DFW 33 -97,DOH 25 51,DUB 53 -6,DUS 51 7,DXB 25 55,EWR 41 -74,EZE -35 -58,FRA 50 9,GRU -23 -46,
HAM 54 10,HEL 60 25,HKG 22 114,IAD 39 -77,ICN 37 126,JNB -26 28,KIX 34 135,LAX 34 -118,LHR 51 0,
MAD 40 -4,MAN 53 -2,MEL -38 145,MIA 26 -80,MRS 43 5,MUC 48 12,MXP 46 9,NRT 36 140,ORD 42 -88,
OSL 60 11,PRG 50 14,SCL -33 -71,SEA 47 -122,SIN 1 104,SJC 37 -122,SYD -34 151,TPE 25 121,VIE 48 17,
WAW 52 21,YYZ 44 -80,ZRH 47 9`

/** Returns a member's latitude and longitude, or null if they are unknown. */
export function memberCoordinates({
  vitals,
  region,
}: MemberInfo): readonly [number, number] | null {
  const colo = vitals?.colo || 'none'
  const [, north, east] = new RegExp(`${colo} (\\S+) (-?\\d+)`).exec(COLOS) ?? []
  if (north !== undefined) return [Number(north), Number(east)]
  return REGIONS[region]?.at ?? null
}
