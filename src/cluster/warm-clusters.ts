/** Parses `QUORATE_KEEP_WARM`, which selects the members that stay in memory for an app. */
import { DEFAULT_CLUSTER, isName, splitCommaList } from './names.ts'

/** The members that stay warm, by cluster name. */
export type WarmClusters = ReadonlyMap<string, 'voters' | 'voters and replicas'>

/** The value of the setting that keeps no member warm. */
export const KEEP_WARM_OFF = 'off'

const REPLICAS_SUFFIX = '+replicas'

/**
 * Parses `off`, or a list of cluster names such as `default+replicas,shop`. Empty text selects the
 * voters of the default cluster. Returns null if the text is invalid.
 */
export function parseWarmClusters(text = ''): WarmClusters | null {
  const items = splitCommaList(text)
  if (items.length === 0) return new Map([[DEFAULT_CLUSTER, 'voters']])
  if (items.includes(KEEP_WARM_OFF)) return items.length === 1 ? new Map() : null
  const clusters: WarmClusters = new Map(
    items.map((item) =>
      item.endsWith(REPLICAS_SUFFIX)
        ? [item.slice(0, -REPLICAS_SUFFIX.length), 'voters and replicas']
        : [item, 'voters'],
    ),
  )
  return [...clusters.keys()].every(isName) ? clusters : null
}
