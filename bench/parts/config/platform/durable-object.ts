/**
 * Runs the real Durable Object class on the simulator's storage, output gate and alarm. The
 * simulator evicts at random and bills nothing, so this adds hibernation and usage.
 */

import { PRODUCTION_RULES } from '../../../../packages/server/src/cluster/rules.ts'
import type { SqlValue, Transport } from '../../../../src/ports.ts'
import { FaultCounts } from '../../../../test/harness/faults.ts'
import { SimNode } from '../../../../test/harness/node.ts'
import { Prng } from '../../../../test/harness/prng.ts'
import type { SimMember } from '../../../../test/harness/sim-member.ts'
import { Trace } from '../../../../test/harness/trace.ts'
import { waitUntil } from '../../../../test/sim/deployment/runtime.ts'
import type { VirtualTime } from '../../../../test/sim/deployment/virtual-time.ts'
import { EdgeSocket } from '../../../../test/sim/deployment/websocket.ts'
import type { Place } from './geography.ts'

/** The idle time after which the platform hibernates an object, in milliseconds. */
export const HIBERNATE_MS = 10_000

export interface MemberInstance {
  fetch(request: Message): Promise<Message>
  alarm(): Promise<void>
}

interface MessageInit {
  readonly url?: string
  readonly status?: number
  readonly headers?: Record<string, string>
  readonly webSocket?: SocketEnd
}

/** A request or response of an object. Node's own classes would take most of the run's CPU time. */
export class Message {
  readonly url: string
  readonly status: number
  readonly ok: boolean
  readonly headers: ReadonlyMap<string, string>
  readonly webSocket: SocketEnd | null
  readonly #body: Uint8Array

  constructor(body?: Uint8Array | null, init: MessageInit = {}) {
    this.#body = new Uint8Array(body ?? [])
    this.url = init.url ?? ''
    this.status = init.status ?? 200
    this.ok = this.status === 200
    this.headers = new Map(new Headers(init.headers))
    this.webSocket = init.webSocket ?? null
  }

  static json(value: unknown, init?: ResponseInit): Response {
    return Response.json(value, init)
  }

  async arrayBuffer(): Promise<ArrayBufferLike> {
    return this.#body.buffer
  }
}

/** One end of a WebSocket between two objects. An open one keeps its object in memory. */
export class SocketEnd extends EdgeSocket {
  owner: DurableObject
  closeEvent = { code: 1005, reason: '' }
  #release = () => {}

  constructor(time: VirtualTime, owner: DurableObject) {
    super(time)
    this.owner = owner
  }

  override accept(): void {
    this.#release = this.owner.hold()
    super.accept()
  }

  override close(code = 1005, reason = ''): void {
    this.closeEvent = { code, reason }
    this.#release()
    super.close()
  }
}

export interface ObjectOptions {
  readonly name: string
  readonly place: Place
  readonly time: VirtualTime
  /** How long the object takes to start, in milliseconds, also after it has only hibernated. */
  readonly coldStartMs: number
  /** Returns a function that constructs the member, in an isolate of the object's own. */
  load(object: DurableObject): (ctx: object) => MemberInstance
}

export class DurableObject {
  readonly place: Place
  readonly usage = { requests: 0, messages: 0, alarmWrites: 0, activeMs: 0 }
  readonly node: SimNode
  readonly #options: ObjectOptions
  #construct: ((ctx: object) => MemberInstance) | undefined
  #instance: Promise<MemberInstance> | undefined
  #holds = 0
  /** When `#holds` last changed. */
  #changedAt = 0

  constructor(options: ObjectOptions) {
    this.#options = options
    this.place = options.place
    const { name, time } = options
    const alarm = (): void => {
      time.wake()
      void this.deliver((instance) => instance.alarm())
    }
    this.node = new SimNode(name, {
      loop: time.loop,
      prng: new Prng(1n, name),
      faults: new FaultCounts(),
      trace: new Trace(null),
      // The real class has its own transport, so alarms are the node's only events.
      createMember: () => ({ alarm }) as SimMember,
      transportOf: () => ({}) as Transport,
      latency: () => 0,
      afterEvent() {},
      afterTermination() {},
      afterDurable() {},
      afterBoot() {},
    })
    this.node.exact = true
    this.node.exactDelays = PRODUCTION_RULES
    this.node.disk.startMeter()
    this.node.event('start', () => {})
  }

  /** Calls `fn` once a message that is sent now has left the output gate and traveled for `ms`. */
  send(ms: number, fn: () => void): void {
    const { node } = this
    if (node.incarnation === null) throw new Error(`${node.object} has stopped`)
    node.whenDurable(node.incarnation, () => this.#options.time.after(ms, fn))
  }

  readonly hold = (): (() => void) => {
    let isHeld = true
    this.#addHolds(1)
    return () => {
      if (isHeld) this.#addHolds(-1)
      isHeld = false
    }
  }

  #addHolds(count: number): void {
    const { now } = this.#options.time
    if (this.#holds > 0) this.usage.activeMs += now - this.#changedAt
    this.#changedAt = now
    this.#holds += count
  }

  get isIdle(): boolean {
    return this.#holds === 0
  }

  /** Evicts an idle object and drops its alarm, so that it stays stopped until its next request. */
  stop(): void {
    this.#instance = undefined
    this.#setAlarm(null)
  }

  /** Runs a billed event, and starts the object first if it is not in memory. */
  deliver<T>(handle: (instance: MemberInstance) => Promise<T>): Promise<T> {
    const idleMs = this.#holds > 0 ? 0 : this.#options.time.now - this.#changedAt
    if (this.#instance === undefined || idleMs >= HIBERNATE_MS) this.#instance = this.#start()
    this.usage.requests++
    return this.#instance.then(handle).finally(this.hold())
  }

  async #start(): Promise<MemberInstance> {
    const { name, time, coldStartMs, load } = this.#options
    await time.sleep(coldStartMs)
    const { disk } = this.node
    let loading: Promise<unknown> | undefined
    this.#construct ??= load(this)
    const instance = this.#construct({
      id: { name, toString: () => name },
      storage: {
        sql: {
          exec: this.#exec,
          get databaseSize() {
            return disk.usedBytes
          },
        },
        getAlarm: async () => disk.alarm,
        setAlarm: async (at: number) => this.#setAlarm(at),
        deleteAlarm: async () => this.#setAlarm(null),
      },
      abort: (reason: string) => {
        throw new Error(`${name} aborted: ${reason}`)
      },
      blockConcurrencyWhile: (fn: () => Promise<unknown>) => (loading = fn()),
      getWebSockets: () => [],
      waitUntil,
    })
    await loading
    return instance
  }

  readonly #exec = (text: string, ...bindings: SqlValue[]) => {
    const values = bindings.map((value) =>
      value instanceof ArrayBuffer ? new Uint8Array(value) : value,
    )
    const { disk } = this.node
    // A query runs only as far as its caller reads it. The disk has the row counts.
    const rows = /^\s*(SELECT|WITH|PRAGMA)/.test(text) ? disk.query(text, ...values) : null
    if (rows === null) disk.run(text, ...values)
    return { raw: () => rows ?? [], rowsRead: 0, rowsWritten: 0 }
  }

  #setAlarm(at: number | null): void {
    this.usage.alarmWrites++
    this.node.disk.setAlarm(at)
    this.node.scheduleAlarm()
  }
}
