/**
 * One call with one answer: reads JSON, checks it, asks a member, writes JSON. A long answer leaves
 * page by page.
 */

import { receivable } from '../../etcd/rpcs.ts'
import { requestFromJSON } from '../../proto/json/protojson.ts'
import type {
  Answer,
  ClientCall,
  EdgePorts,
  MemberClient,
  RequestContext,
} from '../context/contract.ts'
import { errorAnswer, rpcAnswer } from '../http/answer.ts'
import { readBody } from '../http/body.ts'
import { networkOfCaller } from '../http/caller.ts'
import type { CallOptions } from '../http/headers.ts'
import { type IdentityEnv, optionsOf } from '../identity/identity.ts'
import type { PasswordEnv } from '../identity/password.ts'
import { audit, changeOf, proofOf } from '../logging/audit.ts'
import { withLength } from './broken.ts'
import { ask, callOf, refusalTo } from './members.ts'
import type { Form, Performed } from './paging.ts'
import { JSON_FORM, respond } from './paging.ts'
import type { Rpc } from './rpcs.ts'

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
  const { context, client, options, wanted } = asking
  const paging = { client, options, network: networkOfCaller(context.request), wanted }
  return respond(rpc, () => carryOut(rpc, message, asking), paging, form)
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
