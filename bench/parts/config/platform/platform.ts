/**
 * Runs the real Worker, with a root password, on the simulator's model of Cloudflare. Distances
 * replace its random network. CPU time is free, except for the start of an edge isolate.
 */

import { type BuildResult, buildSync } from 'esbuild'
import { PRODUCTION_RULES } from '../../../../packages/server/src/cluster/rules.ts'
import { MESSAGES_PER_REQUEST, type Usage } from '../../../../src/base/billing.ts'
import { Loop } from '../../../../test/harness/loop.ts'
import { EPOCH } from '../../../../test/harness/node.ts'
import { Prng } from '../../../../test/harness/prng.ts'
import {
  buildOptions,
  cachesOf,
  type Host,
  scriptOf,
  WORKER_CONDITIONS,
  waitUntil,
} from '../../../../test/sim/deployment/runtime.ts'
import { VirtualTime } from '../../../../test/sim/deployment/virtual-time.ts'
import { VOTERS } from '../app.ts'
import { DurableObject, type MemberInstance, Message, SocketEnd } from './durable-object.ts'
import { centerOf, type Place, ROUND_TRIPS, type RoundTrip } from './geography.ts'

export const ROOT_PASSWORD = 'correct-horse-9'
/** How long an isolate can be idle before it is evicted, in milliseconds. This is a guess. */
export const ISOLATE_IDLE_MS = 300_000
/** How long the Worker takes to start, in milliseconds. */
const EDGE_START_MS = 100
/** How long a call within a data center takes, in milliseconds. */
const LOCAL_MS = 3
const CACHE_MS = { match: LOCAL_MS, put: 10 * LOCAL_MS }

interface WorkerExports {
  readonly default: { fetch(request: Request, env: object, ctx: object): Promise<Response> }
  readonly QuorateMember: new (ctx: object, env: object) => MemberInstance
  readonly QuorateBinding: new (
    ctx: object,
    env: object,
  ) => Record<'call' | 'scope' | 'fetch', (...args: unknown[]) => Promise<unknown>>
}

const WORKER = buildOptions("module.exports = require('./src/worker/index.ts')", WORKER_CONDITIONS)
let bundle: BuildResult | undefined
const scripts = new Map<string, ReturnType<typeof scriptOf>>()

/** Each object has its own compiled code. Code that sees the classes of many isolates is slow. */
function startWorker(host: Host, object = ''): WorkerExports {
  const script = scripts.get(object) ?? scriptOf(() => (bundle ??= buildSync(WORKER)), object)
  scripts.set(object, script)
  return script(host)
}

export interface PlatformOptions {
  readonly roundTrip?: RoundTrip
  readonly coldStartMs?: number
  /** The Worker's variables, other than its regions and its password. */
  readonly vars?: Readonly<Record<string, string>>
}

/** A server in a data center. It has at most one isolate of the Worker. */
export interface Machine {
  readonly place: Place
  edge?: { readonly exports: Promise<WorkerExports>; usedAt: number }
}

type Sender = Machine | DurableObject

interface StubInit {
  readonly body?: Uint8Array
  readonly signal?: AbortSignal
}

export class Platform {
  readonly time = new VirtualTime(new Loop())
  readonly prng = new Prng(1n, 'platform')
  readonly objects = new Map<string, DurableObject>()
  readonly roundTrip: RoundTrip
  readonly coldStartMs: number
  /** The HTTP requests to the Worker. Calls over a binding are not billed. */
  httpRequests = 0
  /** Returns the error with which a call to an object fails, if it does. */
  fault: (from: 'edge' | 'peer') => Error | null = () => null
  /** The Worker's variables. An object reads them when it starts. */
  readonly vars: Record<string, string>
  readonly #cached = new Map<string, Map<string, string>>()

  constructor({ roundTrip, coldStartMs, vars }: PlatformOptions) {
    this.roundTrip = roundTrip ?? ROUND_TRIPS.estimated
    this.coldStartMs = coldStartMs ?? PRODUCTION_RULES.coldStartMs
    this.vars = { QUORATE_REGIONS: VOTERS.join(), QUORATE_ROOT_PASSWORD: ROOT_PASSWORD, ...vars }
  }

  /** The usage of all objects so far. */
  get usage(): Usage {
    const sum = (of: (object: DurableObject) => number) =>
      [...this.objects.values()].reduce((total, object) => total + of(object), 0)
    return {
      requests: sum(({ usage }) => usage.requests + usage.messages / MESSAGES_PER_REQUEST),
      awakeSeconds: sum(({ usage }) => usage.activeMs) / 1000,
      rowsRead: sum(({ node }) => node.disk.rows.read),
      rowsWritten: sum(({ node, usage }) => node.disk.rows.written + usage.alarmWrites),
    }
  }

  /** Returns what an isolate on this machine, or that of this object, gets from the platform. */
  hostOf(sender: Sender) {
    const { time, prng } = this
    const isObject = sender instanceof DurableObject
    const fetch = (url: string, init?: RequestInit) => this.#fetch(sender, url, init)
    const sockets = () => (isObject ? this.#socketPair(sender) : [])
    // A constructor that returns an object replaces its `this`.
    function WebSocketPair() {
      return sockets()
    }
    const globals = isObject
      ? { fetch, Response: Message, WebSocketPair }
      : { fetch, caches: this.#cachesIn(sender.place) }
    // A timer keeps its object in memory.
    const after = (ms: number, fn: () => void) => {
      const release = isObject ? sender.hold() : () => {}
      const cancel = time.after(ms, () => {
        release()
        fn()
      })
      return () => {
        release()
        cancel()
      }
    }
    const subtle = new Proxy(crypto.subtle, {
      get:
        (real, name) =>
        (...args: unknown[]) =>
          time.during(Reflect.get(real, name).apply(real, args)),
    })
    const timeout = (ms: number): AbortSignal => {
      const controller = new AbortController()
      time.after(ms, () => controller.abort(new DOMException('timed out', 'TimeoutError')))
      return controller.signal
    }
    const signals = {
      timeout,
      any: AbortSignal.any,
      [Symbol.hasInstance]: (value: unknown) => value instanceof AbortSignal,
    }
    const now = () => Math.floor(EPOCH + time.now)
    return { now, after, prng, subtle, globals: { ...globals, AbortSignal: signals } }
  }

  /** Returns a service binding for an app on this machine. */
  binding(machine: Machine, props: { user: string; cluster: string }): object {
    const method =
      (name: 'call' | 'scope' | 'fetch') =>
      async (...args: unknown[]) => {
        const { QuorateBinding } = await this.#edge(machine)
        return new QuorateBinding({ props, waitUntil }, this.#env(machine))[name](...args)
      }
    return { call: method('call'), scope: method('scope'), fetch: method('fetch') }
  }

  #edge(machine: Machine): Promise<WorkerExports> {
    const { time } = this
    if (machine.edge === undefined || time.now - machine.edge.usedAt > ISOLATE_IDLE_MS) {
      const exports = time.sleep(EDGE_START_MS).then(() => startWorker(this.hostOf(machine)))
      machine.edge = { exports, usedAt: time.now }
    }
    machine.edge.usedAt = time.now
    return machine.edge.exports
  }

  /** Serves the trace URL, and sends any other request to the Worker. */
  async #fetch(from: Machine, url: string, init?: RequestInit): Promise<Response> {
    const { colo, point } = from.place
    await this.time.sleep(LOCAL_MS)
    if (String(url).endsWith('/cdn-cgi/trace')) return new Response(`colo=${colo}\n`)
    this.httpRequests++
    const cf = { colo, latitude: String(point[0]), longitude: String(point[1]) }
    const request = Object.assign(new Request(url, init), { cf })
    request.headers.set('cf-connecting-ip', '192.0.2.1')
    request.headers.set('content-length', String(Buffer.byteLength(String(init?.body ?? ''))))
    return (await this.#edge(from)).default.fetch(request, this.#env(from), { waitUntil })
  }

  #cachesIn({ colo }: Place): object {
    const entries = this.#cached.get(colo) ?? new Map()
    this.#cached.set(colo, entries)
    return cachesOf(entries, (operation) => this.time.sleep(CACHE_MS[operation]))
  }

  #env(from: Sender): object {
    const get = (name: string, { locationHint = from.place.region } = {}) => ({
      fetch: (url: string, init: StubInit = {}) =>
        new Promise((resolve, reject) => {
          const { signal } = init
          signal?.addEventListener('abort', () => reject(signal.reason))
          const request = new Message(init.body, { ...init, url })
          this.#call(from, this.#object(name, locationHint), request).then(resolve, reject)
        }).finally(from instanceof DurableObject ? from.hold() : undefined),
    })
    return { ...this.vars, MEMBERS: { idFromName: (name: string) => name, get } }
  }

  async #call(from: Sender, to: DurableObject, request: Message): Promise<Message> {
    const oneWayMs = this.roundTrip(from.place, to.place.region) / 2
    await this.#travel(from, oneWayMs)
    const error = this.fault(from instanceof DurableObject ? 'peer' : 'edge')
    const response = error ?? (await to.deliver((instance) => instance.fetch(request)))
    await this.#travel(to, oneWayMs)
    if (response instanceof Error) throw response
    if (response.webSocket && from instanceof DurableObject) response.webSocket.owner = from
    return response
  }

  #travel(from: Sender, ms: number): Promise<void> {
    return from instanceof DurableObject
      ? new Promise((resolve) => from.send(ms, resolve))
      : this.time.sleep(ms)
  }

  #socketPair(owner: DurableObject): SocketEnd[] {
    const [client, server] = [new SocketEnd(this.time, owner), new SocketEnd(this.time, owner)]
    const connect = (from: SocketEnd, to: SocketEnd): void => {
      const post = (deliver: () => void): void =>
        from.owner.send(this.roundTrip(from.owner.place, to.owner.place.region) / 2, deliver)
      from.connect({
        send(data) {
          from.bufferedAmount -= data.length
          post(() => {
            to.owner.usage.messages++
            to.receive(data)
          })
        },
        close: () => post(() => to.hangUp(from.closeEvent)),
      })
    }
    connect(client, server)
    connect(server, client)
    return [client, server]
  }

  #object(name: string, region: string): DurableObject {
    const { time, coldStartMs, objects } = this
    const load = (object: DurableObject) => {
      const { QuorateMember } = startWorker(this.hostOf(object), name)
      return (ctx: object) => new QuorateMember(ctx, this.#env(object))
    }
    const place = centerOf(region, `AA${String.fromCharCode(65 + objects.size)}`)
    const object = objects.get(name) ?? new DurableObject({ name, place, time, coldStartMs, load })
    objects.set(name, object)
    return object
  }
}
