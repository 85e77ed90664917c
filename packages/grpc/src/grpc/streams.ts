/** Server-streaming RPCs over sessions, and the resume logic that keepalive streams also use. */
import { etcd } from '../generated/etcd.js'
import { RPCS } from '../generated/rpcs.ts'
import { isTokenError, STOPPED, StatusError } from '../status.ts'
import { Attempts } from '../upstream/attempts.ts'
import type { Cluster } from '../upstream/cluster.ts'
import { SessionLost } from '../upstream/session.ts'
import type { GrpcCall } from './call.ts'

/**
 * Handles `Maintenance/Snapshot`. A snapshot cannot be resumed, so the call fails with Unavailable
 * if its session ends.
 */
export async function snapshot(call: GrpcCall, { sessions }: Cluster): Promise<void> {
  const { requireLeader, timeoutMs } = call
  const request = { method: RPCS.Snapshot.id, request: await call.receiveOnly(), requireLeader }
  const upstream = await sessions.startDedicated(request, call, new Attempts(timeoutMs))
  for (let blob = await upstream.receive(); blob !== null; blob = await upstream.receive())
    await call.send(blob)
}

/**
 * Handles `Election/Observe`. If the session is lost, the stream resumes in a new session, starting
 * after the last leader that was sent to the client.
 */
export async function observe(call: GrpcCall, cluster: Cluster): Promise<void> {
  const request = await call.receiveOnly()
  const { requireLeader } = call
  let lastLeader: Uint8Array | null = null
  await resumeAcrossSessions(call, cluster, async () => {
    const start = {
      method: RPCS.Observe.id,
      request,
      resumeAfter: lastLeader,
      requireLeader,
      isMovable: true,
    }
    const upstream = await cluster.sessions.start(start, call, new Attempts())
    for (let next = await upstream.receive(); next !== null; next = await upstream.receive()) {
      const { kv } = etcd.LeaderResponse.decode(next)
      if (kv) lastLeader = etcd.KeyValue.encode(kv).finish()
      await call.send(next)
    }
  })
}

/** Runs `serve` again whenever its session is lost, so that the client's stream stays open. */
export async function resumeAcrossSessions(
  call: GrpcCall,
  { leaderMonitors }: Cluster,
  serve: () => Promise<void>,
): Promise<void> {
  call.signal.throwIfAborted()
  if (call.requireLeader) void leaderMonitors.leaderLost(call).then((status) => call.end(status))
  const attempts = new Attempts()
  for (let isResumed = false; ; isResumed = true) {
    try {
      return await serve()
    } catch (error) {
      // The token has expired since the stream was opened. The client would treat a token error as
      // final, so return Unavailable instead. The client then opens a new stream with a new token.
      if (isResumed && isTokenError(error)) throw new StatusError(STOPPED)
      if (!(error instanceof SessionLost)) throw error
      attempts.renew()
      // Streams are exempt from the retry budget, so that other calls cannot make leases expire.
      await attempts.onSessionLost(error, call.signal, null)
    }
  }
}
