/** Carries out one call of a session, in the ways that calls by HTTP take. */
import { Code, EtcdError } from '../../errors.ts'
import { receivable } from '../../etcd/rpcs.ts'
import { checkEncoded } from '../../proto/json/encoded.ts'
import { requestFromJSON } from '../../proto/json/protojson.ts'
import type { Call } from '../../proto/session.ts'
import type { EdgePorts, RequestContext } from '../context/contract.ts'
import { settle, untilAnswered, type Waited } from '../gateway/blocking.ts'
import { renew } from '../gateway/keepalive.ts'
import { copyRequest } from '../http/caller.ts'
import type { CallOptions } from '../http/headers.ts'
import { RequestHeaders } from '../http/request-headers.ts'
import type { GateEnv } from '../identity/gate.ts'
import type { IdentityEnv } from '../identity/identity.ts'
import { type AuthEnv, logIn } from '../service/authenticate.ts'
import { Client } from '../service/concurrency/client.ts'
import { errorOf } from '../service/members.ts'
import type { Form, Performed } from '../service/paging.ts'
import { JSON_FORM } from '../service/paging.ts'
import { perform } from '../service/unary.ts'
import type { Way } from './methods.ts'
import type { OpenCall } from './open-call.ts'
import { keepAlive, observeLeaders, snapshot, watch } from './streams.ts'

export type SessionEnv = AuthEnv & IdentityEnv & GateEnv

export interface Carrying<E> {
  readonly context: RequestContext<E>
  readonly ports: EdgePorts<E>
  readonly options: CallOptions
}

const NOTHING = new Uint8Array(0)

/** Answers leave as members encode them. The pages of a long one are joined by being appended. */
export const ENCODED: Form = {
  whole: (_, message) => message,
  paged: () => ({
    first: (page) => page as Uint8Array<ArrayBuffer>,
    more: (page) => page as Uint8Array<ArrayBuffer>,
    last: () => NOTHING,
  }),
}

/**
 * Resolves when the call is answered, or when its stream has begun. Throws its refusal.
 */
export async function carryOut<E extends SessionEnv>(
  way: Way,
  { request, told, json }: Pick<Call, 'request' | 'told' | 'json'>,
  call: OpenCall,
  { context, ports, options }: Carrying<E>,
): Promise<void> {
  const first = { message: request, last: false }
  if (way.kind === 'unary') {
    const { rpc } = way
    if (!json) checkEncoded(rpc.request, request)
    const message = json ? requestFromJSON(rpc.request, request) : request
    const client = ports.client(context.target, context)
    const asking = { context, client, options, wanted: () => !call.isOver }
    await tell(await perform(rpc, message, asking, json ? JSON_FORM : ENCODED), call, rpc.write)
    return
  }
  if (json && way.kind === 'keepalive') {
    const message = requestFromJSON(way.request, request)
    const line = await renew(message, ports.client(context.target, context), options)
    call.answer(new TextEncoder().encode(`${line}\n`))
    return
  }
  if (json) throw new EtcdError(Code.Unimplemented, 'quorate: this method has no JSON in a session')
  // A stream has no end of its own, so the time that the caller gives is for all of it.
  const ms = options.ownTimeout ? options.timeoutMs : null
  if (way.kind === 'watch' || way.kind === 'keepalive') {
    if (ms !== null && context.session) call.endAfter(ms, context.session.timers)
    if (way.kind === 'watch') await watch(call, first, context, ports, options)
    else keepAlive(call, first, ports.client(context.target, context), options)
    return
  }
  const alone = contextOf(context, call, ms)
  if (way.kind === 'blocking') {
    receivable(request)
    checkEncoded(way.rpc.request, request)
    await wait(way.rpc, request, call, { context: alone, ports, options })
  } else if (way.kind === 'observe')
    await observeLeaders(call, request, told, new Client(alone, ports, options))
  else if (way.kind === 'snapshot')
    await snapshot(call, request, ports.client(context.target, context), options)
  else {
    checkEncoded('AuthenticateRequest', request)
    const answer = await logIn(request, alone, ports, options)
    const error = errorOf(answer)
    if (error !== null) call.refuse(error, answer.unknown ?? false)
    else call.answer(answer.body ?? NOTHING)
  }
}

async function tell(done: Performed, call: OpenCall, isWrite: boolean): Promise<void> {
  if (done.kind === 'refused') call.refuse(done.error, done.unknown)
  else if (done.kind === 'whole') call.answer(done.message)
  else await takeAll(done.stream, call, isWrite)
}

/** A long answer, as the caller takes it. */
async function takeAll(
  stream: ReadableStream<Uint8Array>,
  call: OpenCall,
  isWrite: boolean,
): Promise<void> {
  const reader = stream.getReader()
  try {
    for (;;) {
      const { done, value } = await reader.read()
      if (done) break
      await call.say(value, true)
      if (call.isOver) return
    }
    call.answer(NOTHING)
  } catch (e) {
    // The response is incomplete, but a write was applied: the error must not say otherwise.
    const error = e instanceof EtcdError ? e : new EtcdError(Code.Unavailable, `quorate: ${e}`)
    call.refuse(error, isWrite)
  } finally {
    await reader.cancel().catch(() => {})
  }
}

/** A lock or an election: whoever leaves before the answer leaves for it gets nothing. */
async function wait<E extends SessionEnv>(
  rpc: Waited,
  request: Uint8Array,
  call: OpenCall,
  { context, ports, options }: Carrying<E>,
): Promise<void> {
  const client = new Client(context, ports, options)
  const answer = await untilAnswered(rpc, request, client, context)
  const settling = settle(call.isOver ? client.giveUp() : client.told(), context)
  call.answer(answer)
  context.ctx?.waitUntil(settling)
}

/** The context of a call that reads its caller's time and departure from a request of its own. */
function contextOf<E>(
  context: RequestContext<E>,
  { signal }: OpenCall,
  timeoutMs: number | null,
): RequestContext<E> {
  const headers = new Headers(context.request.headers)
  for (const name of ['upgrade', 'grpc-timeout']) headers.delete(name)
  if (timeoutMs !== null) headers.set('grpc-timeout', `${timeoutMs}m`)
  const request = copyRequest(context.request, { headers, signal })
  return {
    ...context,
    request: request as RequestContext<E>['request'],
    headers: new RequestHeaders(headers),
  }
}
