/** Waits until a revision is in effect for every reader. Loaded on first use. */
import type { Caller, CallOptions } from './caller.ts'
import { cancellationError, QuorateError, SettleError, toError } from './errors.ts'
import { Settle } from './rpc.ts'
import { createDeadline, sleep, stopwatch } from './time.ts'

/** How long the server waits for the members in one call, in milliseconds. */
const ROUND_MS = 3000
/** With less time left, another round could report distant members as missing. */
const MIN_ROUND_MS = 1000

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
  const result = await write()
  const { revision } = result as { readonly revision: bigint }
  await settle(caller, revision, options, { cluster: caller.cluster, result })
  return result
}

/** Waits for every member, and then for the cached copies. Rejects only with a SettleError. */
export async function settle(
  caller: Caller,
  revision: bigint,
  { signal, timeout = caller.timeout }: CallOptions,
  write?: Write,
): Promise<void> {
  const age = stopwatch()
  const deadline = createDeadline(timeout, signal)
  let missing: readonly string[] = []
  /** Describes the members that were missing in the last round. */
  let notSettled: QuorateError | undefined
  try {
    for (;;) {
      // Leave time for the response, which names the missing members.
      const timeout_ms = Math.max(1, Math.floor(Math.min(ROUND_MS, 0.8 * (timeout - age()))))
      const request = { revision, cluster_id: write?.cluster, timeout_ms, allow_partial: true }
      // The caller abandons an attempt after a third of its timeout, which must exceed a round.
      const options = { signal: deadline.signal, timeout: Math.max(timeout - age(), 5 * ROUND_MS) }
      const { complete, wait_ms, members, problem } = await caller.call(Settle, request, options)
      missing = members.filter(({ reached }) => !reached).map(({ name }) => name)
      if (complete) return await waitAtLeast(wait_ms, signal)
      notSettled = new QuorateError('UNAVAILABLE', problem, { reason: 'notSettled' })
      if (timeout - age() < MIN_ROUND_MS) throw notSettled
    }
  } catch (thrown) {
    // A member that hangs can delay the response to the last round past the deadline.
    const failure = toError(thrown)
    const cause = failure.code === 'DEADLINE_EXCEEDED' ? (notSettled ?? failure) : failure
    const { code, reason } = cause
    const state = write ? 'is committed, but not settled' : 'is not settled'
    const subject = `revision ${revision} `
    const message = `${subject}${state}: ${explain(cause).replace(subject, 'it ')}`
    // It is not retryable, because repeating the whole call would repeat the write.
    const error = new SettleError(code, message, {
      reason,
      outcome: 'done',
      retryable: false,
      cause,
    })
    throw Object.assign(error, { revision, missing, result: write?.result })
  } finally {
    deadline.release()
  }
}

/**
 * Sleeps until `ms` have passed on the monotonic clock, even if a timer fires early. It avoids
 * `stopwatch`, which errs toward too much elapsed time.
 */
async function waitAtLeast(ms: number, signal: AbortSignal | undefined): Promise<void> {
  const end = performance.now() + ms
  for (let left = ms; left > 0; left = Math.ceil(end - performance.now())) {
    await sleep(left, signal)
    if (signal?.aborted) throw cancellationError(signal.reason)
  }
}

function explain({ code, reason, message }: QuorateError): string {
  // etcd and older versions of Quorate respond to an unknown path without a reason.
  const isUnsupported = code === 'UNIMPLEMENTED' || (code === 'NOT_FOUND' && reason === undefined)
  if (isUnsupported) return 'the server does not support settling, which requires Quorate 0.2'
  return message.replace(/^quorate: /, '')
}
