/** An app Worker that creates its client at module scope, as docs/reference/client.md describes. */
import { DurableObject, env } from 'cloudflare:workers'
import { type Client, connect, op } from '../../src/index.ts'

const { URL: url, PASSWORD: password } = env as unknown as Readonly<Record<string, string>>
const q = connect({ url, username: 'root', password })
const { ROOMS } = env as unknown as { readonly ROOMS: DurableObjectNamespace<Room> }

export class Room extends DurableObject {
  /** Returns results that have been through the object's storage. */
  async results(key: string): Promise<unknown> {
    const keys = { prefix: key }
    await q.put(key, 'old')
    const results = {
      put: await q.put(key, 'new', { previous: true }),
      get: await q.get(key),
      getAll: await q.getAll(keys),
      page: (await q.list(keys).pages().next()).value,
      txn: await q.txn().then(op.get(key)).commit(),
      history: await q.history(key),
      snapshot: await q.cached(key).snapshot(),
    }
    await this.ctx.storage.put('results', results)
    return [results, await this.ctx.storage.get('results')]
  }
}

const routes: Readonly<Record<string, (q: Client, key: string) => Promise<unknown>>> = {
  async keys(q, key) {
    await q.put(key, 'on')
    return q.get(key).text()
  },
  async watch(q, key) {
    const watcher = await q.watch(key)
    await q.put(key, '1')
    for await (const { entry } of watcher) return entry?.text()
  },
  async lock(q, key) {
    await using lock = await q.lock(key, { ttl: 5 })
    const before = Number((await q.get(`count/${key}`).text()) ?? 0)
    await q.put(`count/${key}`, String(before + 1), { if: lock.guard() })
    return before
  },
  async results(_, key) {
    const copies = await ROOMS.getByName('a').results(key)
    const readable = (_: string, value: unknown) => {
      if (value instanceof Uint8Array) return new TextDecoder().decode(value)
      if (value instanceof Map) return [...value.values()]
      if (Array.isArray(value) && 'count' in value) return { ...value }
      return typeof value === 'bigint' ? 'bigint' : value
    }
    return JSON.parse(JSON.stringify(copies, readable))
  },
  async txn(q, key) {
    const done = await q
      .txn()
      .if(op.compare(key, 'version', '==', 0))
      .then(op.put(key, 'x'))
      .commit()
    return done.succeeded
  },
}

export default {
  async fetch(request: Request, _: unknown, ctx: ExecutionContext): Promise<Response> {
    const [, name = '', key = ''] = new URL(request.url).pathname.split('/')
    // The handler does not await this put. The runtime does.
    ctx.waitUntil(q.put(`seen/${key}`, name))
    try {
      return Response.json({ result: await routes[name]?.(q, key) })
    } catch (error) {
      return Response.json({ error: String(error) }, { status: 500 })
    }
  },
}
