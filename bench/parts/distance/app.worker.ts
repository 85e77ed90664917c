/**
 * An app that runs one operation per request, on Quorate or on etcd. Each request has its own
 * client with default options. The caller takes the time, because a Worker's clock can stand still.
 */
import { type Client, connect } from '../../../packages/client/src/index.ts'
import { EDGES, type Operation } from './protocol.ts'

type Edge = (typeof EDGES)[number]

interface Env extends Readonly<Record<Edge | `${Edge}_HTTP`, Fetcher>> {
  readonly API_KEY: string
  /** The URL of the nearest member of etcd. If it is set, the other bindings are not. */
  readonly ETCD?: string
}

const numberIn = (entry: { text(): string } | null) => Number(entry?.text() ?? 0)

/** Adds 1 to each key, reading them one after the other. Returns the last sum. */
function update(q: Client, keys: readonly string[]): Promise<number> {
  return q.stm(async (tx) => {
    let sum = 0
    for (const key of keys) {
      sum = numberIn(await tx.get(key)) + 1
      tx.put(key, String(sum))
    }
    return sum
  })
}

const put = (q: Client, key: string) => q.put(key, '1').then(() => 1)

/** Each operation returns the number that it read or wrote, or 1 if it has none. */
const OPERATIONS: Record<Operation, (q: Client, key: string, env: Env) => Promise<number>> = {
  put,
  putByHttp: put,
  get: (q, key) => q.get(key).then(numberIn),
  serializableGet: (q, key) => q.get(key, { consistency: 'serializable' }).then(numberIn),
  updateOne: (q, key) => update(q, [key]),
  updateTwo: (q, key) => update(q, [`${key}-other`, key]),
  increment: (q, key, env) => (env.ETCD ? update(q, [key]) : q.increment(key, 1).then(Number)),
  async lock(q, key) {
    await (await q.lock(`${key}-lock`)).release()
    return 1
  },
  /** Loses an update if two callers hold the lock at once. */
  async updateUnderLock(q, key) {
    const lock = await q.lock(`${key}-lock`)
    try {
      const sum = numberIn(await q.get(key)) + 1
      await q.put(key, String(sum))
      return sum
    } finally {
      await lock.release()
    }
  },
  async watch(q, key) {
    for await (const _ of await q.watch(key, { signal: AbortSignal.timeout(15_000) })) return 1
    throw new Error('the watch received no event')
  },
}

let requests = 0

function clientFor(operation: Operation, env: Env): Client {
  if (env.ETCD) return connect({ url: env.ETCD })
  const edge = EDGES[requests++ % EDGES.length] as Edge
  if (operation !== 'putByHttp') return connect(env[edge])
  const fetch = (url: string, init: RequestInit) => env[`${edge}_HTTP`].fetch(url, init)
  return connect({ url: 'https://quorate.example', apiKey: env.API_KEY, fetch })
}

export default {
  async fetch(request, env) {
    const operation = new URL(request.url).pathname.slice(1) as Operation
    const { key } = await request.json<{ key: string }>()
    try {
      return Response.json(await OPERATIONS[operation](clientFor(operation, env), key, env))
    } catch (error) {
      return Response.json(String(error), { status: 500 })
    }
  },
} satisfies ExportedHandler<Env>
