/** RPCs that a member implements. The edge validates, audits and forwards them. */

import { decode, encode } from '../../etcd/codec.ts'
import type { Rpc, RpcName } from '../../etcd/generated/rpcs.ts'
import {
  checkDeleteRange,
  checkHistory,
  checkProposalSize,
  checkPut,
  checkRange,
  checkRollback,
  checkTxn,
} from '../../etcd/rpcs.ts'
import type { CallContext } from '../context/context.ts'
import { type CallResponse, type MemberClient, Method } from '../context/contract.ts'
import {
  checkChangePassword,
  checkUserAdd,
  hasCurrentPassword,
  hashChangePassword,
  hashUserAdd,
} from '../identity/hashing.ts'
import { audit, authMethodOf, describeChange } from '../logging/audit.ts'
import { onUserDeleted } from './accounts.ts'
import { checkApiKeyRevoke } from './api-keys.ts'
import { type AuthEnv, changeOwnPassword } from './authenticate.ts'
import { bodyOrThrow, buildCall, callMember, requestAdmission, responseError } from './members.ts'
import type { ResponseEncoding } from './paging.ts'
import { respond } from './paging.ts'
import type { EncodedResponse, UnaryResponse } from './responses.ts'
import type { RunningCall } from './running-call.ts'

/** Validation beyond the size limit on writes. Each function throws etcd's error. */
const CHECKS: Readonly<Partial<Record<RpcName, (request: Uint8Array) => void>>> = {
  Range: checkRange,
  Put: checkPut,
  DeleteRange: checkDeleteRange,
  Txn: checkTxn,
  History: checkHistory,
  Rollback: checkRollback,
  UserAdd: checkUserAdd,
  UserChangePassword: checkChangePassword,
  ApiKeyRevoke: checkApiKeyRevoke,
}

/** RPCs whose password is replaced by its hash, so that it never reaches the log. */
const HASHERS: Readonly<Partial<Record<RpcName, typeof hashUserAdd>>> = {
  UserAdd: hashUserAdd,
  UserChangePassword: hashChangePassword,
}

/** Throws etcd's error if a member must not receive this request. */
export function validate(rpc: Rpc, request: Uint8Array): void {
  const check = CHECKS[rpc.name]
  if (check !== undefined) check(request)
  else if (rpc.write) checkProposalSize(request)
}

/** Sends a request to `method` of a member and returns the response. Rejects like `unary`. */
export async function forward(
  rpc: Rpc,
  method: Method,
  request: Uint8Array,
  context: CallContext<AuthEnv>,
  encoding: ResponseEncoding,
): Promise<EncodedResponse> {
  validate(rpc, request)
  const { options, memory, account } = context
  const client = context.ports.client(context.target, context)
  const response = await auditAndCall(rpc, method, request, client, context)
  if (rpc.name === 'UserDelete' && responseError(response) === null) onUserDeleted(request, context)
  const isCallerWaiting = (): boolean => !context.signal?.aborted
  return respond(rpc, response, { client, options, memory, account, isCallerWaiting }, encoding)
}

/** Runs an increment as a transaction with one operation. */
export async function increment(
  request: Uint8Array,
  { context }: RunningCall,
): Promise<UnaryResponse> {
  const success = [{ quorateIncrement: decode('IncrementRequest', request) }]
  const txn = encode('TxnRequest', { success })
  checkTxn(txn)
  const { options } = context
  const client = context.ports.client(context.target, context)
  const call = buildCall(Method.TXN, txn, true, options)
  const response = await callMember(client, call, options.ownTimeout)
  const { header, responses } = decode('TxnResponse', bodyOrThrow(response))
  return { message: encode('IncrementResponse', { ...responses[0]?.quorateIncrement, header }) }
}

/** Sends a request to a member, and logs it if it is an audited change. */
export function auditAndCall(
  rpc: Rpc,
  method: Method,
  request: Uint8Array,
  client: MemberClient,
  context: CallContext<AuthEnv>,
): Promise<CallResponse> {
  const { options } = context
  const call = buildCall(method, request, rpc.write, options)
  const change = describeChange(method, request)
  if (change === null) return callMember(client, call, options.ownTimeout)
  return audit(context, change, authMethodOf(options), async (auditFields) => {
    if (rpc.name === 'UserChangePassword' && hasCurrentPassword(request))
      return changeOwnPassword(request, context, auditFields)
    const hash = HASHERS[rpc.name]
    if (hash === undefined)
      return callMember(client, { ...call, ...auditFields }, options.ownTimeout)
    // Hashing is expensive, so check the permission first.
    const admitted = await requestAdmission('root', client, options)
    if (responseError(admitted) !== null) return admitted
    const body = await hash(request, context.network, context.env, options.requestId)
    return callMember(client, { ...call, ...auditFields, body }, options.ownTimeout)
  })
}
