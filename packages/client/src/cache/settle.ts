/** Waits until a revision is in effect for every reader. */

import { cancellationError, QuorateError, SettleError, toError } from '../base/errors.ts'
import { createDeadline, sleep, stopwatch } from '../base/time.ts'
import type { SettleResponse } from '../generated/messages.ts'
import { Settle } from '../generated/rpcs.ts'
import type { Caller, CallOptions } from '../transport/caller.ts'

/** Options for `q.settle`. */
export interface SettleOptions extends CallOptions {
  /** Called each time that the cluster reports its members' progress. */
  readonly onProgress?: ((progress: SettleProgress) => void) | undefined
}

/** What `q.settle` is waiting for. */
export interface SettleProgress {
  /** Every member that may serve reads, and whether it has confirmed that it has the revision. */
  readonly members: readonly SettleMember[]
  /** The longest time that settling can still take, in milliseconds. */
  readonly remainingMs: number
}

/** A member of the cluster. `region` is empty if the member has none. */
export interface SettleMember {
  readonly name: string
  readonly region: string
  readonly confirmed: boolean
}

/** The result of `q.settle`. A write with `settle: true` has the same field. */
export interface SettleResult {
  /**
   * The names of the members that did not confirm the revision, usually none. Cached reads are safe
   * anyway, but a serializable `get` at such a member may return older data.
   */
  readonly unconfirmed: readonly string[]
}

/**
 * How long the server waits for the members in one call, in milliseconds. The first call is short:
 * if a member is unreachable, the fixed wait for it starts only when that call returns.
 */
const [FIRST_ROUND_MS, ROUND_MS] = [1000, 4000]

/** The write that is being settled. */
interface Write {
  /** The ID of the cluster that accepted it. */
  readonly cluster: bigint
  readonly result: unknown
}

/** Runs `write` and settles the revision of its result. */
export async function settleWrite<T>(
  caller: Caller,
  write: () => Promise<T>,
  options: CallOptions,
): Promise<T> {
  const result = (await write()) as T & { readonly revision: bigint }
  const written = { cluster: caller.cluster, result }
  return Object.assign(result, await settle(caller, result.revision, options, written))
}

/**
 * Waits for the members, and then for the cached copies. Each response says how much longer to
 * wait, so the earliest of these times counts. Rejects only with a SettleError.
 */
export async function settle(
  caller: Caller,
  revision: bigint,
  { signal, timeout = caller.timeout, onProgress }: SettleOptions,
  write?: Write,
): Promise<SettleResult> {
  const poll = async (timeout_ms: number, limitMs: number): Promise<SettleResponse> => {
    const deadline = createDeadline(limitMs, signal)
    // The caller abandons an attempt after a third of its timeout, which must exceed a round.
    const options = { signal: deadline.signal, timeout: Math.max(limitMs, 4 * ROUND_MS) }
    const request = { revision, cluster_id: write?.cluster, timeout_ms }
    const response = await caller.call(Settle, request, options).finally(deadline.release)
    // A proxy's JSON would otherwise count as a response with nothing to wait for.
    if (response.members.length === 0) throw new QuorateError('UNKNOWN', 'no members were listed')
    return response
  }
  /** On the monotonic clock, because `stopwatch` errs toward too much elapsed time. */
  let end = Number.POSITIVE_INFINITY
  const remainingMs = (): number => Math.ceil(end - performance.now())
  let unconfirmed: readonly string[] = []
  try {
    let response: SettleResponse | undefined = await firstResponse(poll, timeout)
    while (response !== undefined) {
      end = Math.min(end, performance.now() + response.wait_ms)
      const members = response.members.map(({ name, region, reached }) => ({
        name,
        region,
        confirmed: reached,
      }))
      unconfirmed = members.filter(({ confirmed }) => !confirmed).map(({ name }) => name)
      onProgress?.({ members, remainingMs: remainingMs() })
      if (response.complete || remainingMs() <= 0) break
      response = await poll(ROUND_MS, remainingMs()).catch(unlessClusterChanged)
    }
    // A timer may fire early.
    while (remainingMs() > 0) {
      await sleep(remainingMs(), signal)
      if (signal?.aborted) throw cancellationError(signal.reason)
    }
    return { unconfirmed }
  } catch (thrown) {
    throw toSettleError(toError(thrown), revision, write)
  }
}

/** Polls until some member has the revision. */
async function firstResponse(
  poll: (roundMs: number, limitMs: number) => Promise<SettleResponse>,
  timeout: number,
): Promise<SettleResponse> {
  const age = stopwatch()
  for (;;) {
    const left = timeout - age()
    try {
      return await poll(Math.max(1, Math.floor(Math.min(FIRST_ROUND_MS, left / 2))), left)
    } catch (error) {
      const hasTime = timeout - age() > FIRST_ROUND_MS
      if (toError(error).reason !== 'notSettled' || !hasTime) throw error
    }
  }
}

/** A later poll can only shorten the wait. Its failure matters only if the write may be lost. */
function unlessClusterChanged(error: unknown): undefined {
  if (toError(error).reason === 'clusterChanged') throw error
}

function toSettleError(cause: QuorateError, revision: bigint, write?: Write): SettleError {
  const { code, reason } = cause
  const state = write ? 'is committed, but not settled' : 'is not settled'
  const subject = `revision ${revision} `
  const message = `${subject}${state}: ${explain(cause).replace(subject, 'it ')}`
  // It is not retryable, because repeating the whole call would repeat the write.
  const error = new SettleError(code, message, { reason, outcome: 'done', retryable: false, cause })
  return Object.assign(error, { revision, result: write?.result })
}

function explain({ code, reason, message }: QuorateError): string {
  // etcd responds to an unknown path without a reason.
  const isUnsupported = code === 'UNIMPLEMENTED' || (code === 'NOT_FOUND' && reason === undefined)
  if (isUnsupported) return 'the server does not support settling'
  return message.replace(/^quorate: /, '')
}
