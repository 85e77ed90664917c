/**
 * Handles `Lease/LeaseKeepAlive`. If the session is lost, any requests that are still waiting for a
 * response are resent in the next session.
 */
import { etcd } from '../generated/etcd.js'
import { RPCS } from '../generated/rpcs.ts'
import { Attempts } from '../upstream/attempts.ts'
import type { Cluster } from '../upstream/cluster.ts'
import type { SessionCall } from '../upstream/session.ts'
import type { SessionPool } from '../upstream/session-pool.ts'
import type { GrpcCall } from './call.ts'
import { decodeRequest } from './messages.ts'
import { resumeAcrossSessions } from './streams.ts'

/**
 * A keepalive request for lease 0, with the ID encoded explicitly. The default encoding is zero
 * bytes long, which a session would treat as no request at all.
 */
const LEASE_ZERO = Uint8Array.of(0x08, 0)

export function keepAlive(call: GrpcCall, cluster: Cluster): Promise<void> {
  const stream = new KeepAliveStream(call, cluster.sessions)
  return resumeAcrossSessions(call, cluster, () => stream.serve())
}

class KeepAliveStream {
  readonly #call: GrpcCall
  readonly #sessions: SessionPool
  /** The requests that are waiting for a response, by lease ID. */
  readonly #pending = new Map<string, { readonly request: Uint8Array; count: number }>()
  /** The read in progress. It outlives a lost session, so that no request is dropped. */
  #next: Promise<Buffer | null> | null = null

  constructor(call: GrpcCall, sessions: SessionPool) {
    this.#call = call
    this.#sessions = sessions
  }

  /** Serves the stream in one session. Throws SessionLost if the session ends first. */
  async serve(): Promise<void> {
    if (this.#pending.size === 0) {
      const message = await this.#peek()
      if (message === null) return
      this.#accept(message)
    }
    const [request = null, ...others] = [...this.#pending.values()].flatMap(({ request, count }) =>
      Array<Uint8Array>(count).fill(request),
    )
    const { requireLeader } = this.#call
    const start = { method: RPCS.LeaseKeepAlive.id, request, requireLeader, isMovable: true }
    const upstream = await this.#sessions.start(start, this.#call, new Attempts())
    for (const other of others) upstream.send(other)
    this.#forwardRequests(upstream).catch((error: unknown) => upstream.cancel(error))
    await this.#forwardResponses(upstream)
  }

  async #forwardRequests(upstream: SessionCall): Promise<void> {
    for (;;) {
      const message = await this.#peek()
      if (!upstream.isOpen) return
      if (message === null) return upstream.halfClose()
      upstream.send(this.#accept(message))
      if (this.#sessions.isCongested) await this.#sessions.drained()
    }
  }

  async #forwardResponses(upstream: SessionCall): Promise<void> {
    for (let next = await upstream.receive(); next !== null; next = await upstream.receive()) {
      const lease = String(etcd.LeaseKeepAliveResponse.decode(next).ID)
      const pending = this.#pending.get(lease)
      if (pending !== undefined && --pending.count === 0) this.#pending.delete(lease)
      await this.#call.send(next)
    }
  }

  /** Returns the client's next request without consuming it. `#accept` consumes it. */
  #peek(): Promise<Buffer | null> {
    this.#next ??= this.#call.receive()
    return this.#next
  }

  /** Records a request as pending. Returns it re-encoded, without any unknown fields. */
  #accept(message: Buffer): Uint8Array {
    const decoded = decodeRequest(etcd.LeaseKeepAliveRequest, message)
    const lease = String(decoded.ID)
    const request = lease === '0' ? LEASE_ZERO : etcd.LeaseKeepAliveRequest.encode(decoded).finish()
    this.#pending.set(lease, { request, count: (this.#pending.get(lease)?.count ?? 0) + 1 })
    this.#next = null
    return request
  }
}
