/**
 * Handles `Auth/Authenticate`. The proxy forwards it to the JSON API instead of a session, because
 * opening a session may itself require a token.
 */
import Long from 'long'
import { etcd } from '../generated/etcd.js'
import { RPCS } from '../generated/rpcs.ts'
import { LOGINS } from '../slots.ts'
import type { Cluster } from '../upstream/cluster.ts'
import type { GrpcCall } from './call.ts'
import { decodeRequest } from './messages.ts'

interface JsonResponse {
  readonly header?: Readonly<Record<string, string>>
  readonly token?: string
}

/** Returns the encoded response. */
export async function authenticate(call: GrpcCall, { link }: Cluster): Promise<Uint8Array> {
  const { name, password } = decodeRequest(etcd.AuthenticateRequest, await call.receiveUnary())
  const release = await LOGINS.acquire(call.client, call.signal)
  // Do not abort this request if the client cancels. The cluster would still hash the password, so
  // the login slot must be held until the cluster responds.
  const response = link.post(RPCS.Authenticate.paths[0], { name, password }, call.client)
  const { header = {}, token = '' } = (await response.finally(release)) as JsonResponse
  return etcd.AuthenticateResponse.encode({
    header: {
      clusterId: uint64(header.cluster_id),
      memberId: uint64(header.member_id),
      revision: uint64(header.revision),
      raftTerm: uint64(header.raft_term),
    },
    token,
  }).finish()
}

function uint64(decimal = '0'): Long {
  return Long.fromString(decimal, true)
}
