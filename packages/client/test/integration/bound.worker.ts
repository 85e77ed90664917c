/** An app Worker with several bindings to Quorate, each with different props. */
import { env } from 'cloudflare:workers'
import { type Binding, type Client, connect, op } from '../../src/index.ts'
import {
  Campaign,
  LeaseKeepAlive,
  LeaseRevoke,
  LeaseTimeToLive,
  Lock,
  MemberList,
  Range,
} from '../../src/rpc.ts'
import { scopeOfBinding } from '../../src/transport/binding.ts'
import { Session } from '../../src/transport/session.ts'

const bindings = env as unknown as Readonly<Record<string, Binding>>
const clients = new Map(Object.entries(bindings).map(([name, binding]) => [name, connect(binding)]))

type Route = (q: Client, key: string, binding: Binding) => Promise<unknown>

/** Sends several keepalives on one stream, which the edge forwards as a batch. */
async function renewTogether(binding: Binding, ID: bigint): Promise<void> {
  const headers = { upgrade: 'websocket' }
  const { webSocket } = await binding.fetch('http://quorate/v3/session', { headers })
  if (!webSocket) throw new Error('the binding did not open a session')
  webSocket.accept()
  const session = new Session(webSocket, undefined, 30_000)
  let remaining = 3
  await new Promise<void>((resolve, onEnd) => {
    const onMessage = () => --remaining === 0 && resolve()
    const stream = session.open(LeaseKeepAlive, { ID }, { token: undefined }, { onMessage, onEnd })
    stream.send?.({ ID })
    stream.send?.({ ID })
  }).finally(() => session.close())
}

const routes: Readonly<Record<string, Route>> = {
  async put(q, key) {
    await q.put(key, 'on')
    return q.get(key).text()
  },
  /** Returns the cached value before and after another client's settled write. */
  async settle(q, key, binding) {
    const cache = q.cached(key)
    const before = await cache.get(key).text()
    await connect(binding).put(key, 'on', { settle: true })
    const after = await cache.get(key).text()
    await q.delete(key)
    return [before, after]
  },
  get: (q, key) => q.get(key).text(),
  delete: (q, prefix) => q.delete({ prefix }, { all: true }),
  all: async (q, prefix) => (await q.getAll({ prefix })).map(({ key }) => key),
  from: async (q, from) => (await q.getAll({ from })).map(({ key }) => key),
  async txn(q, key) {
    const done = await q
      .txn()
      .if(op.compare(key, 'version', '==', 0))
      .then(op.put(key, 'x'))
      .commit()
    return done.succeeded
  },
  nested: (q, key) => q.txn().then(op.put('shop/a', '1'), op.put(key, '1')).commit(),
  compare: (q, key) =>
    q
      .txn()
      .if(op.compare(key, 'version', '>', 0))
      .then(op.put('shop/a', '1'))
      .commit(),
  /** Puts the key with a lease that outlives this request, and returns the lease ID. */
  async leased(q, key) {
    const { id } = await q.lease(60)
    await q.put(key, 'on', { lease: id })
    return String(id)
  },
  async revoke(q, id) {
    await q.call(LeaseRevoke, { ID: BigInt(id) })
    return 'revoked'
  },
  /** Uses a lease in every way that can attach a key or renew it. Returns each outcome. */
  async useLease(q, id, binding) {
    const lease = BigInt(id)
    const put = op.put('shop/x', '', { lease })
    const name = (kind: string) => new TextEncoder().encode(`shop/${kind}-${id}`)
    const outcomes = await Promise.allSettled([
      q.put('shop/x', '', { lease }),
      q.txn().else(q.txn().then(put)).commit(),
      q.stm((tx) => tx.put('shop/x', '', { lease })),
      q.call(LeaseKeepAlive, { ID: lease }),
      q.call(Lock, { name: name('lock'), lease }),
      q.call(Campaign, { name: name('election'), lease }),
      renewTogether(binding, lease),
    ])
    return outcomes.map((result) =>
      result.status === 'fulfilled' ? 'done' : result.reason.message,
    )
  },
  /** Reads `plans/a` through a shared cache that has the same name for every binding. */
  cached: (q) => q.cached('plans/', { maxStale: 600_000, shared: 'flags' }).get('plans/a').text(),
  async keysOf(q, id) {
    const { keys } = await q.call(LeaseTimeToLive, { ID: BigInt(id), keys: true })
    return keys.map((key) => new TextDecoder().decode(key))
  },
  async watch(q, key) {
    const watcher = await q.watch(key)
    await q.put(key, '1')
    for await (const { entry } of watcher) return entry?.text()
  },
  async next(q, key) {
    for await (const { entry } of await q.watch(key)) return entry?.text()
  },
  async listen(q, key) {
    await q.watch(key)
    return 'watch started'
  },
  async lock(q, key) {
    await using lock = await q.lock(key, { ttl: 5 })
    const before = Number((await q.get(`${key}-count`).text()) ?? 0)
    await q.put(`${key}-count`, String(before + 1), { if: lock.guard() })
    return before
  },
  async etcdLock(q, name) {
    const { key } = await q.call(Lock, { name: new TextEncoder().encode(name) })
    return new TextDecoder().decode(key).startsWith(`${name}/`)
  },
  async large(q, key) {
    const value = new Uint8Array(900_000).map((_, i) => i & 255)
    for (let i = 0; i < 4; i++) await q.put(`${key}${i}`, value)
    const { bytes, count } = (await q.getAll({ prefix: key })).reduce(
      ({ bytes, count }, entry) => ({ bytes: bytes + entry.value.length, count: count + 1 }),
      { bytes: 0, count: 0 },
    )
    return { bytes, count }
  },
  members: async (q) => (await q.call(MemberList, {})).members.length,
  /** For each continent, returns the name of the member that serves a client located there. */
  async near(q, continents, binding) {
    const { members } = await q.call(MemberList, {})
    const request = { key: new TextEncoder().encode('a'), serializable: true }
    return Promise.all(
      continents.split(',').map(async (continent) => {
        const { header } = await connect(binding, { near: { continent } }).call(Range, request)
        return members.find(({ ID }) => ID === header?.member_id)?.name
      }),
    )
  },
  /**
   * Simulates twenty isolates in turn, each reading a flag a thousand times. Returns the number of
   * calls.
   */
  async shared(q, key, binding) {
    await q.put(`${key}/a`, 'on')
    let calls = 0
    const countingBinding = {
      fetch: () => Promise.reject(new Error('no session is needed')),
      scope: () => scopeOfBinding(binding),
      call: (...args: unknown[]) => {
        calls++
        return (binding as unknown as { call(...args: unknown[]): unknown }).call(...args)
      },
    }
    for (let isolate = 0; isolate < 20; isolate++) {
      const flags = connect(countingBinding).cached(`${key}/`, { maxStale: 60_000, shared: key })
      for (let i = 0; i < 1000; i++)
        if ((await flags.get(`${key}/a`).text()) !== 'on') return 'wrong value'
    }
    return calls
  },
  /**
   * Returns the entire buffers that back twenty concurrent responses, to check for leaked bytes.
   */
  async memory(_, key, binding) {
    const { call } = binding as unknown as { call(...args: unknown[]): Promise<Uint8Array> }
    const bytes = new TextEncoder().encode(key)
    const range = Uint8Array.of(10, bytes.length, ...bytes)
    const responses = await Promise.all(Array.from({ length: 20 }, () => call(1, range)))
    return responses.map(({ buffer }) => new TextDecoder().decode(new Uint8Array(buffer))).join('')
  },
  /** Sends calls that the real client never would, and returns the responses. */
  async forged(_, __, binding) {
    const { call } = binding as unknown as { call(...args: unknown[]): Promise<unknown> }
    const range = Uint8Array.of(10, 1, 97)
    const root = {
      user: 'root',
      token: 'root',
      props: { user: 'root' },
      verified: { user: 'root' },
    }
    const responses = [
      await call(1, range, root),
      await call(1, 'text'),
      await call(1, range, { requestId: 'x' }),
      await call(1, range, { minRevision: {} }),
      await call(1, Uint8Array.of(10, 200)),
      await call(999, range),
      await call('constructor', range),
      await call(1, range, null).catch(String),
    ]
    return responses.map((response) => (response instanceof Uint8Array ? 'done' : response))
  },
  /** Reads `b` in a session whose URL, headers and token all claim a different identity. */
  async login(_, token, binding) {
    const url = 'http://localhost/v3/session?user=root'
    const headers = { upgrade: 'websocket', authorization: token, 'quorate-cluster': 'other' }
    const response = await binding.fetch(url, { headers })
    const { webSocket } = response as unknown as { webSocket: WebSocket & { accept(): void } }
    webSocket.accept()
    const session = new Session(webSocket, undefined, 5000)
    const signal = AbortSignal.timeout(5000)
    const key = new TextEncoder().encode('b')
    return session.call(Range, { key }, { token, signal }).then(
      () => 'done',
      ({ message }) => message,
    )
  },
}

export default {
  async fetch(request: Request): Promise<Response> {
    const [, binding = '', name = '', ...rest] = new URL(request.url).pathname.split('/')
    const q = clients.get(binding)
    const route = routes[name]
    if (q === undefined || route === undefined) return new Response(null, { status: 404 })
    try {
      return Response.json({ result: await route(q, rest.join('/'), bindings[binding] as Binding) })
    } catch (error) {
      const { code, message } = error as { readonly code?: string; readonly message: string }
      return Response.json({ code, message })
    }
  },
}
