/**
 * Simulates sessions through the real edge. Some of a run's clients and watchers use them as their
 * transport. The simulation cuts, drains and stalls sessions, restarts isolates, cancels calls, and
 * sends writes on two sessions at once. Clients retry with the same request ID, and the usual
 * checkers verify their history.
 */
import { Code } from '../../../src/errors/index.ts'
import { RPCS, type Rpc } from '../../../src/etcd/generated/rpcs.ts'
import { quorate } from '../../../src/proto/generated/member.js'
import { violated } from '../../harness/faults.ts'
import type { SimNode } from '../../harness/node.ts'
import { Prng } from '../../harness/prng.ts'
import type { ICall, ICallResponse } from '../../harness/sim-member.ts'
import type { ClientWorld } from '../client.ts'
import { Isolate, type IsolateWorld } from '../deployment/isolate.ts'
import type { VirtualTime } from '../deployment/virtual-time.ts'
import type { Limits } from '../limits.ts'
import { limitsOf } from '../real.ts'
import type { SocketClient } from '../sockets.ts'
import { type Call, Connection } from './connection.ts'
import { SessionWatchStream } from './watch-stream.ts'

const ISOLATES = 2
/** Every call must finish within this many virtual milliseconds after the faults stop. */
const FINISH_TIMEOUT_MS = 60_000
const POLL_MS = 200

/** A client certificate for root, as Cloudflare reports it. */
const ROOT = {
  tlsClientAuth: { certVerified: 'SUCCESS', certRevoked: '0', certSubjectDNRFC2253: 'CN=root' },
}

/**
 * Reports whether a run uses sessions. One seed in five does, unless the run has a shortened
 * deduplication window. In such a run, a write could wait at the edge until its retry has dropped
 * out of the window, and then be applied twice (docs/internals/reads-and-writes.md).
 */
export function hasSessions(seed: bigint, { requestWindow }: Limits): boolean {
  return seed % 5n === 4n && requestWindow >= 10_000
}

export class Sessions {
  /** While set, new operations may use sessions and faults are injected. */
  isActive = true
  /** Operations that started on a session and may still retry. */
  running = 0
  private readonly world: ClientWorld
  private readonly time: VirtualTime
  private readonly prng: Prng
  private readonly edgeWorld: IsolateWorld
  private readonly isolates: (Isolate | undefined)[] = []
  /** The session for new calls, by isolate and path. */
  private readonly current = new Map<string, Connection>()
  /** The number of calls that are waiting for their final response, not counting watches. */
  private pending = 0
  /**
   * The fraction of calls that use a session bound to one member. Such a session has no failover.
   */
  private readonly bound: number

  /** `world.nodes` must be the initial members. */
  constructor(world: ClientWorld, time: VirtualTime, seed: bigint, limits: Limits) {
    const prng = new Prng(seed, 'sessions')
    this.world = world
    this.time = time
    this.prng = prng
    this.bound = prng.pick([0, 0.3, 0.7])
    const { net, faults, nodes } = world
    this.edgeWorld = {
      ...{ time, net, faults, prng: new Prng(seed, 'isolates') },
      jitter: new Prng(seed, 'jitter'),
      get loss() {
        return world.loss
      },
      env: {
        QUORATE_OPEN: 'true',
        QUORATE_CLIENT_CERT_AUTH: 'true',
        QUORATE_SUBREQUEST_LIMIT: prng.pick(['100', '1000']),
        QUORATE_MEMBERS: nodes.map(nameOf).join(),
        QUORATE_REGIONS: nodes.map(() => 'wnam').join(),
      },
      limits: {
        ...limitsOf(limits),
        SESSION_MS: prng.pick([1000, 4000, 3_600_000]),
        SESSION_DRAIN_MS: prng.pick([50, 1000]),
        SESSION_CHUNK_BYTES: prng.pick([1000, 262_144]),
        // Must exceed SOCKET_IDLE_BYTES, because the edge does not poll a socket that has less than
        // that buffered.
        SESSION_BUFFER_BYTES: prng.pick([5000, 1_000_000]),
        SESSION_STALL_MS: prng.pick([1000, 30_000]),
      },
      object: (name) => net.nodes.get(name),
      log: ({ event, error }) =>
        time.verify(() => {
          if (event === 'internal error') violated(`internal error at the edge: ${error}`)
        }),
    }
  }

  /** Randomly decides whether the next operation or watch stream uses a session. */
  isChosen(): boolean {
    return this.isActive && this.prng.chance(0.7)
  }

  /**
   * Sends one attempt of a call. `done` receives the response, or null if the session ended first.
   * `node` matters only if the session is bound to a member.
   */
  call(node: SimNode, call: ICall, done: (response: ICallResponse | null) => void): void {
    const { prng } = this
    const { loop, faults } = this.world
    const slot = prng.int(ISOLATES)
    const connection = this.connection(slot, node)
    const isDoubled = this.isActive && (call.requestId?.length ?? 0) > 0 && prng.chance(0.1)
    // If one copy is rejected, the other may still be applied.
    const id = this.send(connection, call, (response) =>
      done(response?.code && isDoubled ? { ...response, unknown: true } : response),
    )
    if (isDoubled) {
      faults.hit('write sent on two sessions')
      const other = this.connection((slot + 1) % ISOLATES, node)
      this.send(other, call, () => {})
    }
    loop.after(prng.exponential(30), () => {
      if (this.isActive) this.disturb(slot, connection, id)
    })
  }

  watch(node: SimNode, requireLeader: boolean, client: SocketClient): SessionWatchStream {
    this.world.faults.hit('watch stream in a session')
    const connection = this.connection(this.prng.int(ISOLATES), node)
    return new SessionWatchStream(connection, requireLeader, client)
  }

  /**
   * Stops the faults, waits for every call to finish, and shuts down the edge. Watchers then
   * reconnect directly to members. `silentWatcher` returns a description of a watcher that is still
   * waiting for a response from its session, or null if no watcher is waiting.
   */
  async finish(silentWatcher: () => string | null): Promise<void> {
    this.isActive = false
    const { loop } = this.world
    const deadline = loop.now + FINISH_TIMEOUT_MS
    for (;;) {
      const calls = this.pending + this.running
      const waiting = silentWatcher() ?? (calls > 0 ? `${this.pending} calls` : null)
      if (waiting === null) break
      if (loop.now >= deadline)
        violated(`no response in a session ${FINISH_TIMEOUT_MS / 1000} s after healing: ${waiting}`)
      await this.time.run(POLL_MS)
    }
    for (const isolate of this.isolates) isolate?.evict()
    await this.time.run(0)
  }

  private send(
    connection: Connection,
    call: ICall,
    done: (response: ICallResponse | null) => void,
  ): number {
    const chunks: Uint8Array[] = []
    const wire = callOf(call)
    this.pending++
    const id = connection.call(wire, (response) => {
      if (response?.message) chunks.push(response.message)
      if (response?.partial) this.world.faults.hit('session response in chunks')
      if (response?.partial || response?.more) {
        connection.acknowledge(id, response.message?.length ?? 0)
        return
      }
      this.pending--
      done(
        response && {
          code: response.code ?? 0,
          message: response.text ?? '',
          // A canceled write may have been applied.
          unknown: Boolean(response.unknown) || response.code === Code.Canceled,
          body: Buffer.concat(chunks),
        },
      )
    })
    if (wire.method === RPCS.LeaseKeepAlive.id) connection.request({ call: id, last: true })
    return id
  }

  /** Sometimes injects a fault, shortly after call `id` has started. */
  private disturb(slot: number, connection: Connection, id: number): void {
    const { prng } = this
    const { faults } = this.world
    if (connection.openCalls === 0) return
    const roll = prng.float()
    if (roll < 0.05) {
      faults.hit('session cut')
      connection.close()
    } else if (roll < 0.07) {
      faults.hit('session call canceled')
      connection.cancel(id)
    } else if (roll < 0.085) {
      faults.hit('session client stalled')
      connection.pause(prng.exponential(500))
    } else if (roll < 0.095) {
      faults.hit('session isolate evicted')
      this.isolates[slot]?.evict()
    }
  }

  private connection(slot: number, node: SimNode): Connection {
    const { prng, time } = this
    const { loop, faults, net, authEnabled } = this.world
    const path = prng.chance(this.bound) ? `/members/${nameOf(node)}/v3/session` : '/v3/session'
    const key = `${slot}${path}`
    const known = this.current.get(key)
    if (known !== undefined && !known.isClosed && !known.isDraining) return known
    const latency = (): number => net.latency() * 0.4
    const connection = new Connection({ loop, faults, latency }, prng.pick([0, 500, 20_000]))
    this.current.set(key, connection)
    const isolate = this.isolate(slot)
    time.wake()
    time.spawn(async () =>
      connection.onUpgrade(await isolate.upgrade(path, authEnabled ? ROOT : {})),
    )
    return connection
  }

  private isolate(slot: number): Isolate {
    const known = this.isolates[slot]
    const isolate = known?.alive ? known : new Isolate(this.edgeWorld)
    this.isolates[slot] = isolate
    return isolate
  }
}

function nameOf({ object }: SimNode): string {
  return object.slice(object.indexOf('/') + 1)
}

function rpcOf(method: ICall['method']): Rpc {
  if (method === quorate.member.Method.LEASE_KEEP_ALIVE) return RPCS.LeaseKeepAlive
  const rpc = Object.values(RPCS).find(({ member }) => member === method)
  if (rpc === undefined) throw new Error(`no RPC has member method ${method}`)
  return rpc
}

function callOf({ method, body, requestId, ageMs, timeoutMs, minRevision }: ICall): Call {
  return {
    method: rpcOf(method).id,
    request: body ?? null,
    requestId: requestId ?? null,
    ageMs: Math.ceil(ageMs ?? 0),
    timeoutMs: timeoutMs ?? 0,
    minRevision: minRevision ?? 0,
  }
}
