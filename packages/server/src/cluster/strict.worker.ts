/**
 * Enforces Cloudflare's rules inside workerd, for `--strict`. separate.worker.ts applies these
 * wrappers. They act on the platform's APIs, so the code in src/ sees what it would in production.
 */
import type { MemberEnv, QuorateMember } from '../../../../src/durable/index.ts'
import type { Ports, Transport } from '../../../../src/ports.ts'
import { OutputGate } from './output-gate.worker.ts'
import { PRODUCTION_RULES, type Rules } from './rules.ts'

/** Provided by the V8 flags that runtime/config.ts sets in strict mode. */
declare function gc(): void
declare function getV8Statistics(): Readonly<Record<string, number>>

/** Provided by workerd's `experimental` compatibility flag. */
interface LimitedSql extends SqlStorage {
  setMaxPageCountForTest(pages: number): void
}

const PAGE_BYTES = 4096
/** Clients cannot reach this URL, because the Worker constructs every request to an object. */
const RESET_URL = 'http://reset.quorate.internal/'
/** How an object reports overload. An exception would lose its properties between processes. */
const OVERLOADED_STATUS = 529
/** How often a delayed alarm checks whether the delay has been lifted. */
const ALARM_POLL_MS = 50

let rules = PRODUCTION_RULES
/** The names of the objects that have started in this isolate since they were last reset. */
const started = new Set<string>()
/** The clocks without lag. */
const [wallClock, monotonicClock] = [Date.now, performance.now.bind(performance)]
let stalledUntil = 0

export function setRules(next: Rules): void {
  if (next.clockLagMs !== rules.clockLagMs) {
    Date.now = lagging(wallClock, next.clockLagMs)
    performance.now = lagging(monotonicClock, next.clockLagMs)
  }
  rules = next
}

/** Returns a clock that advances only once every `lagMs`, as that of a busy isolate does. */
function lagging(clock: () => number, lagMs: number): () => number {
  const start = clock()
  return lagMs === 0 ? clock : () => start + Math.floor((clock() - start) / lagMs) * lagMs
}

/** Holds the output of every object in this isolate, as one slow commit does on Cloudflare. */
export function stallObjects(): void {
  stalledUntil = wallClock() + rules.stallMs
}

/** Resets every object in this isolate, as a deploy does. */
export async function resetObjects(members: DurableObjectNamespace): Promise<void> {
  const reset = (name: string) => members.get(members.idFromName(name)).fetch(RESET_URL)
  // Each request fails, because its object aborts.
  await Promise.allSettled([...started].map(reset))
}

/** Returns the size of the isolate's heap and buffers. Garbage never takes it over the limit. */
export function usedMemoryBytes(): number {
  const measure = (): number =>
    Object.entries(getV8Statistics())
      .filter(([name]) => /_live_bytes$|^amount_of_external_allocated_memory$/.test(name))
      .reduce((sum, [, bytes]) => sum + bytes, 0)
  const bytes = measure()
  if (bytes <= rules.memoryBytes) return bytes
  // The first collection only schedules the release of buffers.
  gc()
  gc()
  return measure()
}

/** Wraps the environment of one request to the edge, and limits its subrequests. */
export function strictEdgeEnv<E extends MemberEnv>(env: E): E {
  let subrequests = 0
  return withPlatformErrors(env, () => {
    if (++subrequests > rules.subrequests) throw new Error('Too many subrequests.')
  })
}

/** Wraps `env` so that calls to objects throw the platform's errors. `onCall` may throw too. */
function withPlatformErrors<E extends MemberEnv>(env: E, onCall?: () => void): E {
  const get: DurableObjectNamespace['get'] = (id, options) => {
    const stub = env.MEMBERS.get(id, options)
    const fetch = async (url: string, init?: RequestInit): Promise<Response> => {
      onCall?.()
      const response = await stub.fetch(url, init)
      if (response.status !== OVERLOADED_STATUS) return response
      const error = new Error('Durable Object is overloaded. Too many requests queued.')
      throw Object.assign(error, { overloaded: true })
    }
    return { fetch } as unknown as DurableObjectStub
  }
  // The namespace is the plain object from separate.worker.ts, so its methods can be copied.
  // workerd has no jurisdictions. One namespace can serve them all, because an object's name
  // includes its jurisdiction.
  const MEMBERS: object = { ...env.MEMBERS, get, jurisdiction: () => MEMBERS }
  return { ...env, MEMBERS }
}

/** Wraps the member class so that its objects follow the rules. */
export function strictMember(Member: typeof QuorateMember): typeof QuorateMember {
  return class extends Member {
    readonly #gate = new OutputGate(() => stalledUntil - wallClock())
    /** The requests received in the current second. */
    #window = { second: 0, requests: 0 }

    constructor(ctx: DurableObjectState, env: MemberEnv) {
      super(ctx, withPlatformErrors(env))
      if (ctx.id.name !== undefined) started.add(ctx.id.name)
      limitStorage(ctx.storage, () => this.#gate.onWrite(rules.commitMs))
      for (const socket of ctx.getWebSockets()) this.#gate.guard(socket)
      void ctx.blockConcurrencyWhile(() => scheduler.wait(rules.coldStartMs))
    }

    protected override ports(object: string): Ports {
      const ports = super.ports(object)
      return { ...ports, transport: gatedTransport(ports.transport, this.#gate) }
    }

    override async fetch(request: Request): Promise<Response> {
      if (request.url === RESET_URL) {
        started.delete(this.ctx.id.name ?? '')
        this.ctx.abort('Durable Object reset because its code was updated.')
      }
      if (!this.#admit()) {
        // workerd logs an error if the response is sent before the request body is read.
        await request.arrayBuffer()
        return new Response(null, { status: OVERLOADED_STATUS })
      }
      const response = await this.#gate.guardAccepted(() => super.fetch(request))
      await this.#gate.durable()
      return response
    }

    override async alarm(): Promise<void> {
      const due = wallClock()
      while (wallClock() < due + rules.alarmDelayMs) await scheduler.wait(ALARM_POLL_MS)
      return super.alarm()
    }

    /** Counts a request, and reports whether it is within the object's rate. */
    #admit(): boolean {
      const second = Math.floor(wallClock() / 1000)
      if (second !== this.#window.second) this.#window = { second, requests: 0 }
      return ++this.#window.requests <= rules.requestsPerSecond
    }
  }
}

/**
 * Applies the size limits to an object's storage, and reports its writes. workerd itself enforces
 * the limits on a statement's length and on the number of its parameters.
 */
function limitStorage(storage: DurableObjectStorage, onWrite: () => void): void {
  const sql = storage.sql as LimitedSql
  const exec = sql.exec.bind(sql)
  let databaseBytes: number | undefined
  sql.exec = <Row extends Record<string, SqlStorageValue>>(text: string, ...values: unknown[]) => {
    if (databaseBytes !== rules.databaseBytes) {
      databaseBytes = rules.databaseBytes
      // SQLite raises a limit below the current size to that size, so free pages remain usable.
      sql.setMaxPageCountForTest(Math.max(1, Math.floor(databaseBytes / PAGE_BYTES)))
    }
    if (values.reduce((sum: number, value) => sum + sizeOf(value), 0) > rules.rowBytes)
      throw new Error('string or blob too big: SQLITE_TOOBIG')
    const cursor = exec<Row>(text, ...values)
    if (cursor.rowsWritten > 0) onWrite()
    return cursor
  }
  const asWrite =
    <Args extends unknown[]>(write: (...args: Args) => Promise<void>) =>
    (...args: Args) => {
      onWrite()
      return write(...args)
    }
  storage.setAlarm = asWrite(storage.setAlarm.bind(storage))
  storage.deleteAlarm = asWrite(storage.deleteAlarm.bind(storage))
}

function sizeOf(value: unknown): number {
  if (typeof value === 'string') return new TextEncoder().encode(value).length
  return value instanceof ArrayBuffer || ArrayBuffer.isView(value) ? value.byteLength : 8
}

/**
 * Holds a member's messages at its output gate. This wraps the transport rather than its sockets,
 * so that the latency of `--rtt` is added to the commit time instead of overlapping with it.
 */
function gatedTransport(transport: Transport, gate: OutputGate): Transport {
  return {
    request: gate.hold(transport.request.bind(transport)),
    stream(to, events, openTimeoutMs) {
      const stream = transport.stream(to, events, openTimeoutMs)
      gate.guard(stream)
      return stream
    },
  }
}
