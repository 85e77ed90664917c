/** A request header that places one request's client in another region than `Distances.caller`. */
export const REGION_HEADER = 'Quorate-Emulated-Region'

/** The network latencies that `npm start --rtt` emulates. */
export interface Distances {
  /** The region of the clients. */
  readonly caller: string
  /**
   * Round-trip times in milliseconds, indexed by a pair of regions in either order. Pairs that are
   * not listed have zero latency.
   */
  readonly rtt: Readonly<Record<string, Readonly<Record<string, number>>>>
}

/** Returns the one-way latency between two regions, in milliseconds. */
export function oneWayMs({ rtt }: Distances, a: string, b: string): number {
  return (rtt[a]?.[b] ?? rtt[b]?.[a] ?? 0) / 2
}
