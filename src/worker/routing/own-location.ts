/**
 * Finds the region that this isolate runs in, for calls without `request.cf`. A binding runs in the
 * caller's data center, so the edge looks up its own, as members do (durable/locator.ts).
 */
import type { Region } from '../../cluster/regions.ts'
import { fetchColo, traceUrl } from '../../durable/locator.ts'
import { COLO_TIMEOUT_MS } from '../../limits.ts'
import { pause } from '../transport/pause.ts'
import type { RoutingScope } from './caller.ts'
import { callerPoint, type Point, regionPoint } from './proximity.ts'

/** How long calls wait for the first lookup, in milliseconds. The data center itself serves it. */
const LOOKUP_WAIT_MS = 250
/** How often a call checks a lookup that another call started, in milliseconds. */
const LOOKUP_POLL_MS = 10
/** The time between failed lookups, in milliseconds. */
const LOOKUP_RETRY_MS = 60_000

/** Cloudflare's data centers outside mainland China as of August 2026, by nearest region. */
const COLOS: Readonly<Record<Region, string>> = {
  wnam: 'ABQ ANC DEN GDL HNL LAS LAX MEX PDX PHX QRO SAN SAT SEA SFO SJC SLC SMF YVR YXE YYC',
  enam: `ATL AUS BAQ BGI BGR BNA BOG BOS BUF CLE CLO CLT CMH CVG DFW DTW EWR FSD GEO GND GUA IAD
    IAH IND JAX KIN MCI MDE MEM MIA MSP OKC OMA ORD ORF PBM PHL PIT POS PTY RDU RIC SAP SDQ SJO
    SJU STI STL TGU TLH TPA YHZ YUL YWG YYZ`,
  sam: `ARI ARU ASU BEL BSB CAW CFC CGB CNF COR CWB EZE FLN FOR GIG GRU GYE GYN JDO JOI LIM LPB
    MAO NQN NVT PMW POA QWJ RAO REC SCL SJK SJP SOD SSA UDI UIO VCP VIX XAP`,
  weur: `AAE ALG AMS BCN BOD BRU CDG CZL DUB DUS FCO FRA GVA HAM KEF LHR LIS LUX LYS MAD MAN MRS
    MUC MXP ORN PMO STR TUN ZRH`,
  eeur: `ADB AKX ALA ARN ATH BEG BTS BUD CAI CPH DME FRU GOT HEL IST KBP KIV LCA LED LJU MLA MSQ
    NQZ OSL OTP PRG RIX SKG SKP SOF TBS TIA TLL TXL VIE VNO WAW WRO ZAG`,
  apac: `BWN CCU CEB CGP CGY CNX CRK DAC DAD DEL HAN HKG ISB IXC KHH KTM LHE MFM MNL PAT PBH PNH
    SGN TPE VTE`,
  'apac-ne': 'FUK GUM ICN KIX KJA NRT OKA ULN',
  'apac-se': `AGR AMD BBI BDQ BKK BLR BOM CGK CJB CMB CNN COK DPS HYD JHB JOG JRG KCH KHI KNU KUL
    MAA MLE MLG NAG PNQ SIN UDR URT`,
  oc: 'ADL AKL BNE CBR CHC HBA MEL NOU PER PPT SUV SYD WLG',
  afr: `ABJ ACC ADD ASK CPT DAR DKR DLA DUR EBB FIH GBE HRE JIB JNB KGL LAD LLW LOS LUN MBA MPM
    MRU NBO OUA RUN TNR WDH`,
  me: 'AMM BAH BEY BGW BSR DMM DOH DXB EBL EVN GYD HFA ISU JED KWI LLK MCT NJF RUH TLV XNH ZDM',
}

/** What this isolate knows about its location. Times are in milliseconds since the epoch. */
interface OwnLocation {
  point: Point | null
  /** When calls stop waiting for the lookup. */
  waitEndsAt: number
  nextLookupAt: number
}

/** Keyed by trace URL. A deployment has only one, but an emulation has one per region. */
const locations = new Map<string, OwnLocation>()

/** Returns the caller's location, or else this isolate's, or null if neither is known. */
export function pointOf({ cf, env }: RoutingScope): Point | null {
  return callerPoint(cf) ?? locations.get(traceUrl(env))?.point ?? null
}

/**
 * Looks up this isolate's location if `pointOf` needs it. Returns a promise, which never rejects,
 * if the call should wait. Calls share one lookup, because the free plan allows a request only 50
 * fetches. A slow lookup continues in the background, and no call waits for a retry.
 */
export function locate(caller: RoutingScope): Promise<void> | null {
  const url = traceUrl(caller.env)
  if (url === '' || pointOf(caller) !== null) return null
  const now = Date.now()
  const own = locations.get(url) ?? {
    point: null,
    waitEndsAt: now + LOOKUP_WAIT_MS,
    nextLookupAt: 0,
  }
  locations.set(url, own)
  const started = now >= own.nextLookupAt ? lookUp(own, url, caller) : null
  if (started) caller.waitUntil(started)
  return now < own.waitEndsAt ? waitForLookup(own, started) : null
}

async function lookUp(own: OwnLocation, url: string, caller: RoutingScope): Promise<void> {
  own.nextLookupAt = Date.now() + LOOKUP_RETRY_MS
  caller.subrequests?.add()
  const colo = await fetchColo(url, COLO_TIMEOUT_MS).catch(() => null)
  own.waitEndsAt = 0
  if (colo === null) return
  const [region = ''] = Object.entries(COLOS).find(([, colos]) => colos.includes(colo)) ?? []
  own.point = regionPoint(region)
  own.nextLookupAt = Number.POSITIVE_INFINITY
}

/** Other calls poll, because a promise never settles if the request that owns it is canceled. */
async function waitForLookup(own: OwnLocation, started: Promise<void> | null): Promise<void> {
  while (Date.now() < own.waitEndsAt) {
    const poll = pause(LOOKUP_POLL_MS)
    await (started ? Promise.race([started, poll]) : poll)
  }
}

/** Returns a `QUORATE_TRACE_URL` that places a local edge in `region`, if that region exists. */
export function emulatedTraceUrl(region: string): string {
  return Object.hasOwn(COLOS, region) ? `data:,colo=${COLOS[region as Region].slice(0, 3)}` : ''
}
