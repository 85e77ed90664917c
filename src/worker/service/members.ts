/** Calls from the service layer to a cluster's members. */
import { Code, Errors, EtcdError } from '../../errors.ts'
import type { Answer, ClientCall, MemberClient } from '../context/contract.ts'
import { Method } from '../context/contract.ts'
import { mintRequestId } from '../context/ids.ts'
import { errorOfRefusal, reasonOf } from '../context/reason.ts'
import type { CallOptions } from '../http/headers.ts'

const NOTHING = new Uint8Array(0)
const ROOT = new TextEncoder().encode('root')

/** The error that the answer is; null: it is no refusal. */
export function errorOf(answer: Answer): EtcdError | null {
  const code = answer.code ?? 0
  if (code === 0 && !answer.unknown) return null
  if (answer.message)
    return errorOfRefusal(code === 0 ? { ...answer, code: Code.Unavailable } : answer)
  return answer.unknown ? Errors.timeout() : new EtcdError(code as Code, '')
}

function deadlineExceeded(): EtcdError {
  return new EtcdError(Code.DeadlineExceeded, 'context deadline exceeded')
}

/**
 * etcd has several ways to say that a call took too long. A caller that set the timeout itself
 * hears one.
 */
function isTimeout(answer: Answer): boolean {
  return reasonOf(answer) === 'timeout'
}

/**
 * Asks, within the caller's own timeout if it set one. An unknown outcome is an answer, not a
 * throw.
 */
export async function ask(
  client: MemberClient,
  call: ClientCall,
  ownTimeout: boolean,
): Promise<Answer> {
  // The timeout is too short to send anything: nothing was done.
  if (call.timeoutMs < 1) throw deadlineExceeded()
  const write = call.requestId !== undefined
  const late: Answer = {
    code: Code.DeadlineExceeded,
    message: 'context deadline exceeded',
    unknown: write,
  }
  try {
    if (!ownTimeout) return await client.call(call)
    const timeUp = Promise.withResolvers<Answer>()
    const timer = setTimeout(() => timeUp.resolve(late), call.timeoutMs)
    const answer = await Promise.race([client.call(call), timeUp.promise])
    clearTimeout(timer)
    return isTimeout(answer) ? { ...late, unknown: answer.unknown ?? false } : answer
  } catch (e) {
    if (e instanceof EtcdError) throw e
    return { ...Errors.timeoutConnectionLost().fields, unknown: write }
  }
}

export function callOf(
  method: Method,
  body: Uint8Array,
  write: boolean,
  options: CallOptions,
): ClientCall {
  const isNamed = options.requestId !== null
  return {
    method,
    body,
    timeoutMs: options.timeoutMs,
    minRevision: options.minRevision,
    ...(write ? { requestId: options.requestId ?? mintRequestId() } : {}),
    // An id that is minted here is new, however long its caller has been asking (for a lock, say).
    ...(write ? { firstSentAt: Date.now() - (isNamed ? options.ageMs : 0) } : {}),
    ...(write && isNamed ? { named: true, retry: options.ageMs > 0 } : {}),
    ...(options.token !== null ? { token: options.token } : {}),
    ...(options.verified !== null ? { verified: options.verified } : {}),
    ...(options.closed ? { closed: true } : {}),
    ...(options.requireLeader ? { requireLeader: true } : {}),
  }
}

/**
 * Asks a member whether the caller is let in, or may do what only root may. The answer is a
 * refusal, or names the user.
 */
export function admission(
  who: 'anybody' | 'root',
  client: MemberClient,
  options: CallOptions,
): Promise<Answer> {
  const call = callOf(Method.AUTH_ADMIT, who === 'root' ? ROOT : NOTHING, false, options)
  return ask(client, { ...call, audited: true }, options.ownTimeout)
}

/**
 * Why the caller may not make a call that a member checks once more when it is done; null: it may,
 * as far as can be said before.
 */
export async function refusalTo(
  who: 'anybody' | 'root',
  client: MemberClient,
  options: CallOptions,
): Promise<Answer | null> {
  const answer = await admission(who, client, options)
  // A member of an earlier version does not know this call.
  return errorOf(answer) === null || answer.code === Code.Unimplemented ? null : answer
}
