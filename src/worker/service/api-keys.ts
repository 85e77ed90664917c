/** Creates API keys, and lists and revokes them for the admin API. */
import { formatApiKey, isApiKeyName, parseApiKey } from '../../base/api-key.ts'
import { EMPTY } from '../../base/bytes.ts'
import { failInvariant } from '../../base/invariant.ts'
import { Errors } from '../../errors/index.ts'
import { decode, encode, type Messages } from '../../etcd/codec.ts'
import { checkProposalSize } from '../../etcd/rpcs.ts'
import { quorate } from '../../proto/generated/member.js'
import { AS_ADMIN, type RequestScope } from '../context/context.ts'
import { Method } from '../context/contract.ts'
import { generateSecret, hashSecret } from '../identity/api-key.ts'
import { audit, authMethodOf, describeChange } from '../logging/audit.ts'
import { bodyOrThrow, buildCall, callMember, callTarget } from './members.ts'
import type { UnaryResponse } from './responses.ts'
import type { RunningCall } from './running-call.ts'

/**
 * The ApiKeyCreate RPC. Each request has a new secret, so a client that retries after a lost
 * response gets `apiKeyExists`.
 */
export async function createApiKey(
  message: Uint8Array,
  { context }: RunningCall,
): Promise<UnaryResponse> {
  checkProposalSize(message)
  const { name, user } = decode('ApiKeyCreateRequest', message)
  if (!isApiKeyName(name)) throw Errors.invalidApiKeyName()
  const { options } = context
  const secret = generateSecret()
  const key = { name, user, hash: await hashSecret(secret), created: Date.now() }
  const body = quorate.member.NewApiKey.encode(key).finish()
  const call = buildCall(Method.API_KEY_CREATE, body, true, options)
  const client = context.ports.client(context.target, context)
  const change = describeChange(Method.API_KEY_CREATE, message) ?? {}
  const response = await audit(context, change, authMethodOf(options), (fields) =>
    callMember(client, { ...call, ...fields }, options.ownTimeout),
  )
  const { header, token } = decode('AuthenticateResponse', bodyOrThrow(response))
  const { revision } = parseApiKey(token) ?? failInvariant('the member returned no API key')
  const apiKey = formatApiKey({ revision, hex: secret })
  return { message: encode('ApiKeyCreateResponse', { header, apiKey }) }
}

/** Rejects an impossible name. It may be the key itself, which must not reach the Raft log. */
export function checkApiKeyRevoke(message: Uint8Array): void {
  checkProposalSize(message)
  const { name } = decode('ApiKeyRevokeRequest', message)
  if (name !== '' && !isApiKeyName(name)) throw Errors.invalidApiKeyName()
}

/** Returns the target cluster's API keys. Throws an EtcdError if the call fails. */
export async function listApiKeys(scope: RequestScope): Promise<readonly Messages['ApiKey'][]> {
  const call = buildCall(Method.API_KEY_LIST, EMPTY, false, AS_ADMIN)
  const response = await callTarget(scope, call)
  return decode('ApiKeyListResponse', bodyOrThrow(response)).apiKeys
}

/** Revokes a user's API keys, if it has any. Throws an EtcdError if the call fails. */
export async function revokeApiKeys(scope: RequestScope, user: string): Promise<void> {
  const body = encode('ApiKeyRevokeRequest', { user })
  const call = buildCall(Method.API_KEY_REVOKE, body, true, AS_ADMIN)
  const response = await callTarget(scope, call)
  if (response.reason !== 'apiKeyNotFound') bodyOrThrow(response)
}
