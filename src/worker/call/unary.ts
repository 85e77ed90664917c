/**
 * One call with one answer: reads JSON, checks it, asks a member, writes JSON. A long answer leaves
 * page by page.
 */
import { Code, Errors, EtcdError } from '../../errors.ts'
import { receivable } from '../../etcd/rpcs.ts'
import {
  LONG_ANSWER_FROM_BYTES,
  LONG_ANSWER_ROOM_MS,
  LONG_ANSWER_STALL_MS,
  NEXT_PAGE_TIMEOUT_MS,
  PAGE_AGAIN_MS,
  PROPOSAL_TIMEOUT_MS,
} from '../../limits.ts'
import { PagedJSON, requestFromJSON, writeJSON } from '../../proto/json/protojson.ts'
import { errorAnswer, rpcAnswer } from '../http/answer.ts'
import { readBody } from '../http/body.ts'
import { networkOfCaller } from '../http/caller.ts'
import type {
  Answer,
  ClientCall,
  EdgePorts,
  MemberClient,
  RequestContext,
} from '../http/contract.ts'
import { Method } from '../http/contract.ts'
import type { CallOptions } from '../http/headers.ts'
import { mintRequestId } from '../http/ids.ts'
import { errorOfRefusal, reasonOf } from '../http/reason.ts'
import { type IdentityEnv, optionsOf } from '../identity/identity.ts'
import type { PasswordEnv } from '../identity/password.ts'
import { audit, changeOf, proofOf } from '../logging/audit.ts'
import { pause } from '../transport/pause.ts'
import { hasRoom } from '../transport/unsent-answers.ts'
import { withLength } from './broken.ts'
import { longAnswer, type Source } from './long-answer.ts'
import type { Rpc } from './rpcs.ts'

const NOTHING = new Uint8Array(0)
const ROOT = new TextEncoder().encode('root')
/** Refusals that may not come again at the next try. */
const PASSING: readonly Code[] = [
  Code.Unavailable,
  Code.Unknown,
  Code.ResourceExhausted,
  Code.DeadlineExceeded,
]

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
 * Asks for the next part of an answer as long as a member may have it: all of them may just be
 * starting anew. Throws the last refusal.
 */
export async function askForRest(
  client: MemberClient,
  method: Method,
  body: Uint8Array,
  options: CallOptions,
  wanted: () => boolean,
): Promise<Answer> {
  const until = Date.now() + NEXT_PAGE_TIMEOUT_MS
  for (let wait = PAGE_AGAIN_MS; ; wait *= 2) {
    const answer = await client.call(restOf(method, body, options)).catch((e: unknown) => {
      throw e instanceof EtcdError ? e : Errors.timeoutConnectionLost()
    })
    const error = errorOf(answer)
    if (error === null) return answer
    const passing = PASSING.includes(error.code) && error.reason !== 'snapshotGone'
    if (!passing || Date.now() + wait >= until || !wanted()) throw error
    await pause(wait)
  }
}

/**
 * A caller's timeout counts until its answer begins, because etcd's answer is there as a whole
 * then.
 */
function restOf(method: Method, body: Uint8Array, options: CallOptions): ClientCall {
  return callOf(method, body, false, {
    ...options,
    ownTimeout: false,
    timeoutMs: PROPOSAL_TIMEOUT_MS,
  })
}

/** How an answer's message is written, whole or page by page. */
export interface Form {
  whole(rpc: Rpc, message: Uint8Array): Uint8Array
  /** `field`: the repeated field that comes in pages. */
  paged(rpc: Rpc, field: string): Pick<PagedJSON, 'first' | 'more' | 'last'>
}

/** As by HTTP. */
export const JSON_FORM: Form = {
  whole: (rpc, message) => writeJSON(rpc.response, message),
  paged: (rpc, field) => new PagedJSON(rpc.response, field),
}

/** What came of a call. `stream` gives a long answer as its client takes it. */
export type Performed =
  | { readonly kind: 'refused'; readonly error: EtcdError; readonly unknown: boolean }
  | { readonly kind: 'whole'; readonly message: Uint8Array }
  | {
      readonly kind: 'long'
      readonly stream: ReadableStream<Uint8Array>
      /** Bytes of the answer; null: it comes in pages, and nobody knows yet. */
      readonly length: number | null
    }

/**
 * The pages of an answer from the second on. Each is asked for when the one before has left, so
 * only one page is held at a time.
 */
function pages(
  paged: Pick<PagedJSON, 'more' | 'last'>,
  next: Uint8Array,
  client: MemberClient,
  options: CallOptions,
  wanted: () => boolean,
): Source {
  let cursor: Uint8Array | null = next
  let ended = false
  return {
    get hasPage() {
      return cursor !== null
    },
    async next() {
      if (ended) return null
      if (cursor === null) {
        ended = true
        return paged.last()
      }
      const page = await askForRest(client, Method.PAGE, cursor, options, wanted)
      cursor = page.next && page.next.length > 0 ? page.next : null
      return paged.more(page.body ?? NOTHING)
    },
    async hold() {
      if (cursor === null) return
      // All members: any may be asked for the next page if this page's member does not answer. If
      // this fails, the next page says so.
      await client.call({ ...restOf(Method.HOLD, cursor, options), forAll: true }).catch(() => {})
    },
  }
}

/** A source that ends after the first piece. */
const NO_MORE: Source = {
  hasPage: false,
  next: () => Promise.resolve(null),
  hold: () => Promise.resolve(),
}

/**
 * Waits for room for an answer that found none, and holds none of its bytes meanwhile. False: no
 * room came in time.
 */
async function roomComes(bytes: number, network: string | null, until: number): Promise<boolean> {
  // By then the next attempt may break off answers that stall.
  const stalled = Date.now() + LONG_ANSWER_STALL_MS
  do {
    if (Date.now() + LONG_ANSWER_ROOM_MS >= until) return false
    await pause(LONG_ANSWER_ROOM_MS)
  } while (!hasRoom(bytes, network) && Date.now() < stalled)
  return true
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

/** By HTTP: a request in JSON, and its answer. */
export async function unary<E extends IdentityEnv & PasswordEnv>(
  rpc: Rpc,
  context: RequestContext<E>,
  ports: EdgePorts<E>,
): Promise<Response> {
  const options = await optionsOf(context)
  const message = requestFromJSON(rpc.request, await readBody(context.request))
  const client = ports.client(context.target, context)
  const wanted = (): boolean => !context.request.signal.aborted
  const done = await perform(rpc, message, { context, client, options, wanted }, JSON_FORM)
  if (done.kind === 'refused') return errorAnswer(done.error, done.unknown)
  if (done.kind === 'whole') return rpcAnswer(done.message as Uint8Array<ArrayBuffer>)
  return rpcAnswer(done.length === null ? done.stream : withLength(done.stream, done.length))
}

/** Who asks, and how members are reached for it. */
export interface Asking<E> {
  readonly context: RequestContext<E>
  readonly client: MemberClient
  readonly options: CallOptions
  /** Whether the caller still waits for the rest of a long answer. */
  readonly wanted: () => boolean
}

/** Checks one call, and carries it out. Throws an EtcdError where no member was asked. */
export async function perform<E extends PasswordEnv>(
  rpc: Rpc,
  message: Uint8Array,
  asking: Asking<E>,
  form: Form,
): Promise<Performed> {
  receivable(message)
  rpc.check(message)
  const { options } = asking
  const until = Date.now() + options.timeoutMs
  for (;;) {
    const begun = begin(rpc, await carryOut(rpc, message, asking), asking, form)
    if ('kind' in begun) return begun
    // A write has been done by then, but its caller does not know that.
    if (rpc.write || !(await roomComes(begun.bytes, begun.network, until))) {
      const error = rpc.write ? Errors.timeout() : Errors.tooManyRequests()
      return { kind: 'refused', error, unknown: rpc.write }
    }
  }
}

function carryOut<E extends PasswordEnv>(
  rpc: Rpc,
  message: Uint8Array,
  { context, client, options }: Asking<E>,
): Promise<Answer> {
  const call = callOf(rpc.method, message, rpc.write, options)
  const change = changeOf(rpc.method, message)
  if (change === null) return ask(client, call, options.ownTimeout)
  return audit(context, change, proofOf(options), async (told) => {
    const known: ClientCall = { ...call, ...told }
    if (rpc.prepare === undefined) return ask(client, known, options.ownTimeout)
    const refusal = await refusalTo('root', client, options)
    if (refusal !== null) return refusal
    const body = await rpc.prepare(message, context.request, context.env, options.requestId)
    return ask(client, { ...known, body }, options.ownTimeout)
  })
}

/** An answer found no room at the edge: its bytes, and its client's network. */
interface NoRoom {
  readonly bytes: number
  readonly network: string | null
}

/** Begins the answer; or returns how much room it needs, if there is none. */
function begin<E>(
  rpc: Rpc,
  answer: Answer,
  { context, client, options, wanted }: Asking<E>,
  form: Form,
): Performed | NoRoom {
  const error = errorOf(answer)
  if (error !== null) return { kind: 'refused', error, unknown: answer.unknown ?? false }
  const { next } = answer
  const body = answer.body ?? NOTHING
  const long = (first: Uint8Array, source: Source, length: number | null): Performed | NoRoom => {
    const network = networkOfCaller(context.request)
    const caller = network ?? options.token ?? options.verified?.user ?? ''
    const stream = longAnswer(first, source, network, caller)
    return stream === null ? { bytes: first.length, network } : { kind: 'long', stream, length }
  }
  if (rpc.pages === null || !next || next.length === 0) {
    const message = form.whole(rpc, body)
    if (message.length < LONG_ANSWER_FROM_BYTES) return { kind: 'whole', message }
    return long(message, NO_MORE, message.length)
  }
  const paged = form.paged(rpc, rpc.pages)
  return long(paged.first(body), pages(paged, next, client, options, wanted), null)
}
