/** The methods of a session (session.proto), and the ways of the edge that carry them out. */
import { SESSION_PATHS } from '../../etcd/session-paths.ts'
import type { MessageName } from '../../proto/json/protojson.ts'
import { Method } from '../../proto/session.ts'
import { WAITED, type Waited } from '../gateway/blocking.ts'
import { RPCS, type Rpc } from '../service/rpcs.ts'

/** How a method is carried out. `path`: the same call by HTTP, under which it is counted. */
export type Way =
  | { readonly kind: 'unary'; readonly path: string; readonly rpc: Rpc }
  /** The answer may wait for other callers. */
  | { readonly kind: 'blocking'; readonly path: string; readonly rpc: Waited }
  | {
      readonly kind: 'authenticate' | 'watch' | 'keepalive' | 'observe' | 'snapshot'
      readonly path: string
      readonly request: MessageName
    }

const SPECIAL: readonly (readonly [number, Way])[] = [
  [
    Method.AUTH_AUTHENTICATE,
    { kind: 'authenticate', path: '/v3/auth/authenticate', request: 'AuthenticateRequest' },
  ],
  [Method.WATCH_WATCH, { kind: 'watch', path: '/v3/watch', request: 'WatchRequest' }],
  [
    Method.LEASE_LEASE_KEEP_ALIVE,
    { kind: 'keepalive', path: '/v3/lease/keepalive', request: 'LeaseKeepAliveRequest' },
  ],
  [
    Method.ELECTION_OBSERVE,
    { kind: 'observe', path: '/v3/election/observe', request: 'LeaderRequest' },
  ],
  [
    Method.MAINTENANCE_SNAPSHOT,
    { kind: 'snapshot', path: '/v3/maintenance/snapshot', request: 'SnapshotRequest' },
  ],
]

function wayTo(path: string): Way {
  const rpc = RPCS[path]
  if (rpc !== undefined) return { kind: 'unary', path, rpc }
  const waited = WAITED[path]
  if (waited === undefined) throw new Error(`nobody serves ${path}`)
  return { kind: 'blocking', path, rpc: waited }
}

/** By method; undefined: this version does not know it. */
export const WAYS: ReadonlyMap<number, Way> = new Map<number, Way>([
  ...Object.entries(SESSION_PATHS).map(([method, path]) => [Number(method), wayTo(path)] as const),
  ...SPECIAL,
])
