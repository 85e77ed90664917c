/** Naming rules for clusters, members and their Durable Objects. */

/** The cluster used by requests that do not name one. It stores the list of all other clusters. */
export const DEFAULT_CLUSTER = 'default'

export function isName(text: string): boolean {
  return /^[a-z0-9-]{1,63}$/.test(text)
}

/**
 * Returns the prefix of a cluster's object names. Each new cluster gets a new generation, so object
 * names are never reused. The default cluster starts in generation 0, and gets a new one when a
 * restore replaces it. Cluster names cannot contain a dot.
 */
export function objectPrefix(cluster: string, generation: number): string {
  return generation === 0 ? cluster : `${cluster}.${generation}`
}

/** Returns the cluster name in a prefix from {@link objectPrefix}. */
export function clusterOfPrefix(prefix: string): string {
  return prefix.split('.', 1)[0] ?? ''
}

/** Reports whether a prefix from {@link objectPrefix} belongs to the default cluster. */
export function isDefaultPrefix(prefix: string): boolean {
  return clusterOfPrefix(prefix) === DEFAULT_CLUSTER
}

/**
 * Returns the name of a member's Durable Object. `prefix` comes from {@link objectPrefix}. The name
 * includes the jurisdiction, so code that can address an object cannot lose its jurisdiction.
 */
export function objectName(prefix: string, jurisdiction: string, member: string): string {
  return jurisdiction === '' ? `${prefix}/${member}` : `${prefix}@${jurisdiction}/${member}`
}

/** Returns a member ID as 16 hexadecimal digits. */
export function hexId(id: bigint): string {
  return id.toString(16).padStart(16, '0')
}

/** Like {@link objectName}, but for a member that was added after the cluster was created. */
export function addedObjectName(
  prefix: string,
  jurisdiction: string,
  member: string,
  id: bigint,
): string {
  return objectName(prefix, jurisdiction, `${member}.${hexId(id)}`)
}

/** Returns the jurisdiction in an object's name, or an empty string if it has none. */
export function jurisdictionOf(object: string): string {
  return /^[^/@]*@([^/]*)/.exec(object)?.[1] ?? ''
}

/** Splits a comma-separated variable into its non-empty items. */
export function splitCommaList(text: string): string[] {
  return text
    .split(',')
    .map((item) => item.trim())
    .filter((item) => item !== '')
}

/**
 * The origin of the edge's requests to a member, served by `QuorateMember.fetch` in
 * durable/index.ts. Peers use a different origin.
 */
export const EDGE_ORIGIN = 'http://door.quorate.internal'
