/** Extracts the cluster, the member and the API path from a URL. The rest is not forwarded. */
import { DEFAULT_CLUSTER, isName } from '../../cluster/names.ts'
import { invalidArgument } from '../../errors/index.ts'
import type { Target } from '../context/contract.ts'

const NEAREST: Target = { cluster: DEFAULT_CLUSTER, member: null }

/** Splits a request's URL, which is always absolute and normalized, into its authority and path. */
export function splitURL(url: string): { readonly authority: string; readonly path: string } {
  const host = url.indexOf('://') + 3
  let slash = url.indexOf('/', host)
  if (slash === -1) slash = url.length
  const end = url.slice(slash).search(/[?#]/)
  const path = end === -1 ? url.slice(slash) : url.slice(slash, slash + end)
  return { authority: url.slice(host, slash), path: path === '' ? '/' : path }
}

/** Parses the query string. Few routes need it, so it is parsed on demand. */
export function parseQuery(url: string): URLSearchParams {
  return new URL(url).searchParams
}

export interface ResolvedPath {
  readonly target: Target
  readonly path: string
}

const PREFIX = /^(?:\/clusters\/([^/]+))?(?:\/members\/([^/]+))?(?=\/|$)/
const ALIAS = /^\/v3(?:alpha|beta)\//

/**
 * Splits a path into its target and the rest. The target comes from the prefixes `/clusters/<name>`
 * and `/members/<name>`, in that order. Without a cluster prefix, the `Quorate-Cluster` header
 * selects the cluster. Legacy API prefixes become `/v3/`. Returns null if a name in the path is
 * invalid.
 */
export function resolveTarget(path: string, clusterHeader: string | null): ResolvedPath | null {
  // Fast path for nearly all requests.
  if (path.startsWith('/v3/') && clusterHeader === null) return { target: NEAREST, path }
  const [prefix, cluster, member] = PREFIX.exec(path) ?? ['']
  if ((cluster !== undefined && !isName(cluster)) || (member !== undefined && !isName(member)))
    return null
  if (clusterHeader !== null) {
    if (!isName(clusterHeader)) throw invalidArgument('Quorate-Cluster is not a valid cluster name')
    if (cluster !== undefined && cluster !== clusterHeader) {
      throw invalidArgument('the path and the Quorate-Cluster header specify different clusters')
    }
  }
  const target = { cluster: cluster ?? clusterHeader ?? DEFAULT_CLUSTER, member: member ?? null }
  return { target, path: path.slice(prefix.length).replace(ALIAS, '/v3/') }
}

/** Removes empty, `.` and `..` segments. Go's HTTP server redirects to the resulting path. */
export function cleanPath(path: string): string {
  const clean: string[] = []
  for (const part of path.split('/').slice(1)) {
    if (part === '..') clean.pop()
    else if (part !== '' && part !== '.') clean.push(part)
  }
  const joined = `/${clean.join('/')}`
  return path.endsWith('/') && joined !== '/' ? `${joined}/` : joined
}

/**
 * Decodes a URL path. An escaped slash counts as a slash only in the gateway's `/v3/` paths. Throws
 * an EtcdError if an escape is invalid.
 */
export function decodePath(path: string): string {
  if (!path.includes('%')) return path
  try {
    return decodeURIComponent(path.startsWith('/v3/') ? path : path.replace(/%2f/gi, '%252f'))
  } catch {
    throw invalidArgument('the URL path contains an invalid percent-encoding')
  }
}
