/**
 * Inserts `/members/<name>` at the start of a path, or after its cluster prefix. A path that
 * already names a member, or that addresses whole clusters, is returned unchanged.
 */
export function memberPath(member: string, path: string): string {
  const cluster = /^\/clusters\/[^/]*/.exec(path)?.[0] ?? ''
  const rest = path.slice(cluster.length)
  if (path === '/clusters' || (cluster !== '' && rest === '') || /^\/members(\/|$)/.test(rest))
    return path
  return `${cluster}/members/${member}${rest}`
}
