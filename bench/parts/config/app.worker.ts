/**
 * An application Worker on top of the emulated distances of `--rtt`. It uses the real client over a
 * service binding, in the region that each request names. The local cluster runs only one script,
 * so the binding refers to this one, and other paths go to Quorate's edge.
 */
import { exports } from 'cloudflare:workers'
import { type Binding, connect, type PrefixCache } from '../../../packages/client/src/index.ts'
import { delayedMembers } from '../../../packages/server/src/cluster/delayed-members.worker.ts'
import { REGION_HEADER } from '../../../packages/server/src/cluster/distances.ts'
import edge, {
  QuorateMember as Member,
} from '../../../packages/server/src/cluster/latency.worker.ts'
import { edgeEnv } from '../../../packages/server/src/cluster/separate.worker.ts'
import { textOf } from '../../../src/base/bytes.ts'
import { VersionWriter } from '../../../src/mvcc/state/writer.ts'
import { QuorateBinding } from '../../../src/worker/index.ts'
import { emulatedTraceUrl } from '../../../src/worker/routing/own-location.ts'
import { BareObject } from '../../targets/bare.worker.ts'
import {
  APP_PATH,
  type CachedRead,
  type Input,
  type Outputs,
  POISON_KEY,
  type Snapshot,
} from './protocol.ts'

type Env = Parameters<typeof edge.fetch>[1]

const PREFIX = 'app/'
const KEY = `${PREFIX}flag`
const VALUE = 'x'.repeat(100)
/** The single Durable Object. Its name places it in the process of the first member. */
const SINGLE = 'single/m1'
/** A read from memory takes far fewer microtasks than this. No I/O can complete between them. */
const MAX_MICROTASKS = 50
/** A reader's reads are timed from the first one after a pause of this many milliseconds. */
const PAUSE_MS = 4000

const { put } = VersionWriter.prototype
VersionWriter.prototype.put = function (this: VersionWriter, ...args: Parameters<typeof put>) {
  if (textOf(args[0].key) === POISON_KEY) throw new TypeError('planted bug')
  return put.apply(this, args)
}

export class QuorateMember extends Member {
  readonly #name = this.ctx.id.name ?? ''
  #single: BareObject | undefined

  override async fetch(request: Request): Promise<Response> {
    if (this.#name === SINGLE) {
      this.#single ??= new BareObject(this.ctx, this.env)
      return this.#single.fetch(request)
    }
    return super.fetch(request)
  }
}

/** The deployed binding, in the region that an extra prop names. */
export class RegionalBinding extends QuorateBinding {
  constructor(ctx: ExecutionContext<{ region?: string }>, env: Env) {
    const { region = '' } = ctx.props
    // QuorateBinding rejects unknown props.
    Object.defineProperty(ctx, 'props', { value: {} })
    const MEMBERS = membersFrom(region, edgeEnv(env))
    super(ctx, { ...env, MEMBERS, QUORATE_TRACE_URL: emulatedTraceUrl(region) })
  }
}

type Service = Binding & Pick<QuorateBinding, 'call'>

function bindingIn(region: string): Service {
  const { RegionalBinding } = exports as { RegionalBinding(options: object): Service }
  return RegionalBinding({ props: { region } })
}

function membersFrom(region: string, env: Env): DurableObjectNamespace {
  return delayedMembers(env.MEMBERS, { ...JSON.parse(env.QUORATE_RTT), caller: region })
}

/** A cache that outlives requests. */
interface TrackedCache {
  readonly cache: PrefixCache
  /** When the latest request started to use the cache. */
  usedAt: number
  /** When the request that fetched the copy started to use the cache, or null without a copy. */
  requestedAt: number | null
}

const caches = new Map<string, TrackedCache>()
const readers = new Map<string, { cache: PrefixCache; firstAt: number; lastAt: number }>()

/** The application in one region. */
class App {
  readonly #env: Env
  readonly #ctx: ExecutionContext
  readonly #region: string
  readonly #members: DurableObjectNamespace

  constructor(env: Env, ctx: ExecutionContext, region: string) {
    this.#ctx = ctx
    this.#env = env
    this.#region = region
    this.#members = membersFrom(region, env)
  }

  async put({ settle }: Input) {
    return { revision: Number((await this.#connect().put(KEY, VALUE, { settle })).revision) }
  }

  async linearizable() {
    return { revision: Number((await this.#connect().get(KEY))?.revision) }
  }

  async serializable() {
    const entry = await this.#connect().get(KEY, { consistency: 'serializable' })
    return { revision: Number(entry?.revision) }
  }

  async cached({ count = 1 }: Input): Promise<CachedRead[]> {
    const tracked = this.#cache()
    tracked.usedAt = performance.now()
    const reads: CachedRead[] = []
    while (reads.length < count) {
      const startedAt = performance.now()
      const read = tracked.cache.snapshot()
      const ageMs = tracked.requestedAt === null ? null : performance.now() - tracked.requestedAt
      const waited = !(await settlesWithoutIo(read))
      const { entries, stale } = await read
      const revision = Number(entries.get(KEY)?.revision)
      reads.push({ revision, stale, ms: performance.now() - startedAt, waited, ageMs })
    }
    return reads
  }

  async snapshot({ reader: name = '', hasFallback, member }: Input): Promise<Snapshot> {
    const startedAt = performance.now()
    const options = { fallback: hasFallback ? { flag: VALUE } : undefined, onError() {} }
    const reader = readers.get(name) ?? {
      cache: (member ? this.#connectTo(member) : this.#connect()).cached(PREFIX, options),
      firstAt: startedAt,
      lastAt: startedAt,
    }
    readers.set(name, reader)
    if (startedAt - reader.lastAt > PAUSE_MS) reader.firstAt = startedAt
    reader.lastAt = startedAt
    const read = reader.cache.snapshot().catch(() => undefined)
    const waited = !(await settlesWithoutIo(read))
    const snapshot = await read
    const revision = Number(snapshot?.revision ?? 0)
    const degraded = revision === 0 ? 'fallback' : 'stale'
    const result = snapshot?.entries.has(KEY) ? (snapshot.stale ? degraded : 'fresh') : 'error'
    const now = performance.now()
    return { result, revision, waited, ms: now - startedAt, endMs: now - reader.firstAt }
  }

  singlePut() {
    return this.#callSingle({ key: KEY, value: VALUE })
  }

  singleGet() {
    return this.#callSingle({ key: KEY })
  }

  async #callSingle(body: object) {
    const locationHint = this.#env.QUORATE_REGIONS?.split(',')[0] as DurableObjectLocationHint
    const stub = this.#members.get(this.#members.idFromName(SINGLE), { locationHint })
    const init = { method: 'POST', body: JSON.stringify(body) }
    const response = await stub.fetch(`http://bench/${SINGLE}`, init)
    const { header } = await response.json<{ header: { revision: string } }>()
    return { revision: Number(header.revision) }
  }

  #connect() {
    return connect(() => bindingIn(this.#region))
  }

  #connectTo(member: string) {
    const fetch = async (url: string | URL | Request, init?: RequestInit) =>
      edge.fetch(new Request(url, init) as never, this.#env, this.#ctx)
    return connect({ url: `http://localhost/members/${member}`, fetch })
  }

  /** The copy's age is observed at the binding, so that it does not depend on the cache's claims. */
  #cache(): TrackedCache {
    const existing = caches.get(this.#region)
    if (existing !== undefined) return existing
    const call: Service['call'] = async (...args) => {
      const requestedAt = tracked.usedAt
      const response = await bindingIn(this.#region).call(...args)
      if (response instanceof Uint8Array)
        tracked.requestedAt = Math.max(tracked.requestedAt ?? 0, requestedAt)
      return response
    }
    const observed: Service = { call, fetch: (...args) => bindingIn(this.#region).fetch(...args) }
    const cache = connect(observed).cached(PREFIX)
    const tracked: TrackedCache = { cache, usedAt: 0, requestedAt: null }
    caches.set(this.#region, tracked)
    return tracked
  }
}

async function settlesWithoutIo(promise: Promise<unknown>): Promise<boolean> {
  let isSettled = false
  const onSettled = () => (isSettled = true)
  promise.then(onSettled, onSettled)
  for (let i = 0; i < MAX_MICROTASKS && !isSettled; i++) await Promise.resolve()
  return isSettled
}

export default {
  async fetch(request, env, ctx) {
    // A member's own port adds a prefix to the path.
    const [, action] = request.url.split(APP_PATH) as [string, (keyof Outputs)?]
    if (action === undefined) return edge.fetch(request, env, ctx)
    const app: { [A in keyof Outputs]: (input: Input) => Promise<Outputs[A]> } = new App(
      env,
      ctx,
      request.headers.get(REGION_HEADER) ?? '',
    )
    try {
      return Response.json(await app[action](await request.json()))
    } catch (error) {
      return Response.json({ error: String(error) }, { status: 500 })
    }
  },
} satisfies ExportedHandler<Env>
