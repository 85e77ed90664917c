/**
 * Settings of a self-hosted member (`quorate etcd`). Such a member has URLs, like an etcd member.
 * On Cloudflare, the object name is enough to reach a member.
 */
export interface Machine {
  /** The member's display name. */
  readonly name: string
  readonly clientURLs: readonly string[]
  /** The peer URLs of the initial members, keyed by the names used to create the cluster. */
  readonly peerURLs: Readonly<Record<string, readonly string[]>>
  /** The Raft tick interval, in milliseconds. */
  readonly tickMs: number
  /** etcd's --max-txn-ops. */
  readonly maxTxnOps: number
  /** etcd's --max-request-bytes, at most MAX_REQUEST_BYTES. */
  readonly maxRequestBytes?: number
  /** etcd's --max-learners. */
  readonly maxLearners?: number
  /** etcd's --auth-token-ttl, in milliseconds. */
  readonly tokenTtlMs?: number
  /**
   * How long peers must have been continuously connected before members may be added or removed, in
   * milliseconds. See etcd's --strict-reconfig-check.
   */
  readonly steadyMs: number
  /** Whether the member sleeps when idle, as it does on Cloudflare. */
  readonly sleeps: boolean
}

/** Parses the JSON written by the launcher. Returns null if the member is not self-hosted. */
export function parseMachine(text = ''): Machine | null {
  return text === '' ? null : (JSON.parse(text) as Machine)
}
