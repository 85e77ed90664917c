/** The LeaseKeepAlive stream, for every transport. */
import { Code, Errors, EtcdError } from '../../errors/index.ts'
import { KEEPALIVE_BATCH, PROPOSAL_TIMEOUT_MS } from '../../limits.ts'
import { quorate } from '../../proto/generated/member.js'
import { Method } from '../context/contract.ts'
import { bodyOrThrow, buildCall, callMember } from './members.ts'
import type { MessageStream } from './responses.ts'
import type { RunningCall } from './running-call.ts'

const { Keepalives } = quorate.member

/**
 * Renews leases and responds in the order of the requests. Requests that arrive together share one
 * call to a member. The first error ends the stream, as in etcd.
 */
export async function* keepAlive(requests: MessageStream, { context }: RunningCall): MessageStream {
  const client = context.ports.client(context.target, context)
  // The caller's timeout applies to the whole stream. Each renewal has the default one.
  const options = { ...context.options, timeoutMs: PROPOSAL_TIMEOUT_MS }
  const renew: Renew = async (method, body) =>
    bodyOrThrow(await callMember(client, buildCall(method, body, false, options), false))
  for await (const batch of requests) {
    for (let at = 0; at < batch.length; at += KEEPALIVE_BATCH) {
      if (context.subrequests.isLow) throw Errors.streamExpired()
      const part = batch.slice(at, at + KEEPALIVE_BATCH)
      yield* renewAll(part, renew)
      // An idle stream must not keep its last requests in memory.
      part.length = 0
    }
  }
}

type Renew = (method: Method, body: Uint8Array) => Promise<Uint8Array>

async function* renewAll(requests: Uint8Array[], renew: Renew): MessageStream {
  if (requests.length > 1) {
    try {
      const body = Keepalives.encode({ messages: requests }).finish()
      yield Keepalives.decode(await renew(Method.LEASE_KEEP_ALIVES, body)).messages
      return
    } catch (e) {
      // The whole call fails if permission is denied for any lease. Split the batch, because the
      // requests before that lease must still succeed.
      if (!(e instanceof EtcdError) || e.code !== Code.PermissionDenied) throw e
    }
    const half = requests.length >> 1
    yield* renewAll(requests.slice(0, half), renew)
    yield* renewAll(requests.slice(half), renew)
  } else if (requests[0] !== undefined) yield [await renew(Method.LEASE_KEEP_ALIVE, requests[0])]
}
