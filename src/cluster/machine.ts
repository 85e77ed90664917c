/**
 * What is different for a member that has a machine of its own (`quorate etcd`): it has URLs, as an
 * etcd has, where on Cloudflare the name of its object is enough to reach it.
 */
export interface Machine {
  /** What people call the member. */
  readonly name: string
  readonly clientURLs: readonly string[]
  /** Where the members are that make the cluster, by the names that it is made with. */
  readonly peerURLs: Readonly<Record<string, readonly string[]>>
  /** The interval of Raft's ticks, in milliseconds. */
  readonly tickMs: number
  /** etcd's --watch-progress-notify-interval, in milliseconds. */
  readonly watchProgressMs: number
  /** etcd's --max-txn-ops. */
  readonly maxTxnOps: number
  /** etcd's --max-request-bytes, at most MAX_REQUEST_BYTES. */
  readonly maxRequestBytes?: number
  /** etcd's --auth-token-ttl, in milliseconds. */
  readonly tokenTtlMs?: number
  /**
   * How long others must have been heard of without a gap before members may be added or removed,
   * in milliseconds: etcd's --strict-reconfig-check.
   */
  readonly steadyMs: number
  /** The member sleeps when there is nothing to do, as on Cloudflare. */
  readonly sleeps: boolean
}

/** Reads what the starter has written as JSON; null: the member has no machine of its own. */
export function parseMachine(text = ''): Machine | null {
  return text === '' ? null : (JSON.parse(text) as Machine)
}
