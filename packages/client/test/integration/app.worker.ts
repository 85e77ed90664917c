/** An app Worker that creates its client at module scope, as docs/reference/client.md describes. */
import { env } from 'cloudflare:workers'
import { type Client, connect, op } from '../../src/index.ts'

const { URL: url, PASSWORD: password } = env as unknown as Readonly<Record<string, string>>
const q = connect({ url, username: 'root', password })

const routes: Readonly<Record<string, (q: Client, key: string) => Promise<unknown>>> = {
  async keys(q, key) {
    await q.put(key, 'on')
    return q.get(key).text()
  },
  async watch(q, key) {
    const watcher = q.watch(key)
    await watcher.started
    await q.put(key, '1')
    for await (const { entry } of watcher) return entry?.text()
  },
  async lock(q, key) {
    await using lock = await q.lock(key, { ttl: 5 })
    const before = Number((await q.get(`count/${key}`).text()) ?? 0)
    await q.put(`count/${key}`, String(before + 1), { if: lock.guard() })
    return before
  },
  async txn(q, key) {
    const done = await q.if(key, 'version', '==', 0).then(op.put(key, 'x')).commit()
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
