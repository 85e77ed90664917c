/**
 * Measures apply latency: the time between this member seeing an entry as committed and applying
 * it.
 */
import { SLOW_APPLY_MS } from '../../limits.ts'
import type { Clock } from '../../ports.ts'
import type { LogIndex } from '../../types.ts'
import type { EntryRequest } from '../storage/log-entry.ts'
import type { Counters } from '../turn/counters.ts'
import type { Logger } from '../turn/logger.ts'
import type { Waits } from '../turn/waits.ts'
import type { Applied } from './applied.ts'

/**
 * The maximum number of commit times to track. It is reached only if apply is stalled, and further
 * entries then share the last time.
 */
const MAX_TIMES = 1000

/** Tracks the commit times of unapplied entries and records apply metrics. */
export class ApplyMeter {
  readonly #counters: Counters
  readonly #clock: Pick<Clock, 'now'>
  readonly #logger: Logger
  #commitTimes: { upTo: LogIndex; readonly at: number }[] = []

  constructor(counters: Counters, clock: Pick<Clock, 'now'>, logger: Logger) {
    this.#counters = counters
    this.#clock = clock
    this.#logger = logger
  }

  /** Records that all entries up to `upTo` are committed. */
  onCommitted(upTo: LogIndex): void {
    const at = this.#clock.now()
    const last = this.#commitTimes.at(-1)
    if (last !== undefined && (last.at === at || this.#commitTimes.length >= MAX_TIMES))
      last.upTo = upTo
    else this.#commitTimes.push({ upTo, at })
  }

  /**
   * Records an applied entry, unless it is a retry. `waits` belongs to its local caller, if any.
   */
  onApplied(applied: Applied, waits: Waits | undefined): void {
    if (applied.kind === 'duplicate' || applied.kind === 'tooLate') return
    const { index, id, request } = applied
    const now = this.#clock.now()
    const at = this.#committedAt(index) ?? now
    const done = applied.kind === 'state' || applied.outcome.error === null
    const ms = Math.max(0, now - at)
    this.#counters.countApplied(operationName(request), done, ms)
    if (applied.kind === 'write') this.#counters.countWrite(applied.request, applied.outcome)
    waits?.onApplied(at, now)
    if (ms < SLOW_APPLY_MS) return
    this.#counters.slowApplies++
    this.#logger.throttled('warn', 'slow apply', {
      op: operationName(request),
      ms,
      entry: index,
      request: id,
    })
  }

  #committedAt(index: LogIndex): number | null {
    while ((this.#commitTimes[0]?.upTo ?? Number.POSITIVE_INFINITY) < index)
      this.#commitTimes.shift()
    return this.#commitTimes[0]?.at ?? null
  }
}

/** Returns etcd's name for the request's operation. */
function operationName(request: EntryRequest): string {
  const kind = request.kind === 'auth' ? request.op.kind : request.kind
  return OPS[kind] ?? kind
}

const OPS: Readonly<Record<string, string>> = {
  put: 'Put',
  deleteRange: 'DeleteRange',
  txn: 'Txn',
  rollback: 'Rollback',
  compaction: 'Compaction',
  leaseGrant: 'LeaseGrant',
  leaseRevoke: 'LeaseRevoke',
  alarm: 'Alarm',
  downgrade: 'DowngradeInfoSet',
  raiseFormat: 'ClusterVersionSet',
  setCacheLifetime: 'SetCacheLifetime',
  shortenSettleWait: 'ShortenSettleWait',
  expireRemoval: 'ExpireRemoval',
  confirmRemoval: 'ConfirmRemoval',
  enable: 'AuthEnable',
  disable: 'AuthDisable',
  authenticate: 'Authenticate',
  userAdd: 'AuthUserAdd',
  userDelete: 'AuthUserDelete',
  userChangePassword: 'AuthUserChangePassword',
  userGrantRole: 'AuthUserGrantRole',
  userRevokeRole: 'AuthUserRevokeRole',
  roleAdd: 'AuthRoleAdd',
  roleDelete: 'AuthRoleDelete',
  roleGrantPermission: 'AuthRoleGrantPermission',
  roleRevokePermission: 'AuthRoleRevokePermission',
  apiKeyCreate: 'ApiKeyCreate',
  apiKeyRevoke: 'ApiKeyRevoke',
  bootstrap: 'AuthBootstrap',
  use: 'AuthTokenUse',
}
