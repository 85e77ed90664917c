/**
 * Handles unary calls, such as a put. The request and the response are forwarded without being
 * decoded.
 */
import { randomBytes } from 'node:crypto'
import type { Rpc } from '../generated/rpcs.ts'
import { afterUnknownAttempt, StatusError } from '../status.ts'
import { Attempts } from '../upstream/attempts.ts'
import type { Cluster } from '../upstream/cluster.ts'
import { SessionLost, type SessionRequest } from '../upstream/session.ts'
import type { GrpcCall } from './call.ts'

const REQUEST_ID_BYTES = 16

/**
 * Returns the chunks of the encoded response. If the session is lost, the call is retried in
 * another one.
 */
export async function unary(
  call: GrpcCall,
  rpc: Rpc,
  { sessions }: Cluster,
): Promise<Uint8Array[]> {
  const request: SessionRequest = {
    method: rpc.id,
    request: await call.receiveUnary(),
    // Every attempt has the same ID, so that a write is applied at most once.
    requestId: newRequestId(),
    // A lock or campaign waits until the proxy cancels it.
    timeoutMs: rpc.blocking ? 0 : Math.ceil(call.timeoutMs ?? 0),
    requireLeader: call.requireLeader,
  }
  let mayBeApplied = false
  const fail = (error: unknown): never => {
    if (!mayBeApplied || !(error instanceof StatusError)) throw error
    throw new StatusError(afterUnknownAttempt(error.status))
  }
  for (const attempts = new Attempts(call.timeoutMs); ; ) {
    const upstream = await sessions.start(request, call, attempts).catch(fail)
    try {
      return await upstream.receiveChunks()
    } catch (error) {
      // A lock or campaign may have waited a long time for another client. That time should not
      // count against the retry deadline.
      if (rpc.blocking) attempts.renew()
      if (!(error instanceof SessionLost)) return fail(error)
      // A lock or campaign routinely outlasts a session, and is safe to repeat.
      mayBeApplied ||= rpc.write && !rpc.blocking && error.mayHaveRun
      await attempts.onSessionLost(error, call.signal, sessions.retryBudget)
    }
  }
}

/** Buffered random bytes. Generating 256 IDs at once costs about as much as generating one. */
let random = randomBytes(0)

function newRequestId(): Buffer {
  if (random.length === 0) random = randomBytes(256 * REQUEST_ID_BYTES)
  const id = random.subarray(0, REQUEST_ID_BYTES)
  random = random.subarray(REQUEST_ID_BYTES)
  return id
}
