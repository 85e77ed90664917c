/**
 * What the client promises on every transport. Each case returns what it saw as JSON, so that it
 * can also run inside a Worker. promises.test.ts runs them.
 */
import { prefixEnd, toBytes } from '../../src/base/keys.ts'
import { sleep } from '../../src/base/time.ts'
import { type Client, type Mirror, op, type QuorateError, type Watcher } from '../../src/index.ts'
import {
  LeaseKeepAlive,
  LeaseRevoke,
  LeaseTimeToLive,
  RoleGrantPermission,
  RoleRevokePermission,
} from '../../src/rpc.ts'
import type { ErrorPage, Network } from './network.ts'

interface World {
  /** The client under test. Its user has the role `app`, which may use the keys under `app/`. */
  readonly q: Client
  /** The faults of `q`. */
  readonly network: Network
  /** A client of root, without faults. */
  readonly other: Client
  /** The prefix of both clients. */
  readonly prefix: string
}

export interface Case {
  readonly run: (world: World) => Promise<unknown>
  readonly expected: unknown
  /** Set if the case compacts or changes permissions, which would disturb other cases. */
  readonly runsAlone?: true
  /** The first part of the prefix. Default: `app`. */
  readonly folder?: string
  /** Why the case does not apply to etcd. */
  readonly notOnEtcd?: string
}

/** In seconds. A lease is lost if a busy machine stalls for about half of this. */
const TTL = 18
const ALL = { prefix: '' }
const BAD_GATEWAY = { status: 502, body: 'Bad gateway' }
const ERROR_PAGES: readonly ErrorPage[] = [
  { status: 404, body: '<h1>Not found</h1>' },
  { status: 200, body: '{"result":{}}' },
  { status: 403, body: '{"code":7,"message":"Blocked"}' },
]

async function until(condition: () => unknown): Promise<void> {
  for (let polls = 0; !(await condition()); polls++) {
    if (polls > 2000) throw new Error(`never true: ${condition}`)
    await sleep(25)
  }
}

/** Returns the values that a watch delivers, up to and including `last`. */
async function valuesUntil(watcher: Watcher, last: string): Promise<(string | null)[]> {
  const values: (string | null)[] = []
  for await (const { entry } of watcher) {
    values.push(entry?.text() ?? null)
    if (values.at(-1) === last) break
  }
  return values
}

/** Returns a field of the error that `work` throws. */
async function thrown(field: keyof QuorateError, work: () => unknown): Promise<unknown> {
  try {
    await work()
    return 'no error'
  } catch (error) {
    return (error as QuorateError)[field]
  }
}

/** Serves `page` until two requests have received it. */
async function outage(network: Network, page: ErrorPage): Promise<void> {
  const { failures } = network
  network.fail(page)
  await until(() => network.failures >= failures + 2)
  network.recover()
}

const numbers = (length: number) => Array.from({ length }, (_, i) => String(i))

const WATCHES: Record<string, Case> = {
  'a slow watch delivers the next write of any client, and no earlier one of its own': {
    async run({ q, network, other }) {
      await q.put('k', 'old')
      network.streamDelay = 300
      const watcher = await q.watch('k')
      await other.put('k', 'theirs')
      await q.delete('k')
      await q.put('k', 'mine')
      return valuesUntil(watcher, 'mine')
    },
    expected: ['theirs', null, 'mine'],
  },
  'a watch without await throws': {
    run: ({ q }) => thrown('message', () => valuesUntil(q.watch('k') as never, '')),
    expected: 'watch: missing await. Use for await (const change of await q.watch(key))',
  },
  'a second loop over a watch throws, and the first misses nothing': {
    async run({ q }) {
      const watcher = await q.watch('k')
      const first = valuesUntil(watcher, '2')
      const second = await thrown('name', () => watcher.batches().next())
      for (const value of numbers(3)) await q.put('k', value)
      return [second, await first, await thrown('name', () => valuesUntil(watcher, ''))]
    },
    expected: ['TypeError', numbers(3), 'TypeError'],
  },
  'a watch replays from a revision, with a filter and the previous entry': {
    async run({ q }) {
      const { revision: startRevision } = await q.put('a', '1')
      const { revision } = await q.delete('a')
      await q.put('b', '2')
      const puts = await valuesUntil(await q.watch(ALL, { startRevision, only: 'put' }), '2')
      for await (const c of await q.watch(ALL, { startRevision, only: 'delete', previous: true }))
        return [puts, c.type, c.key, c.entry, c.previous?.text(), c.revision === revision]
    },
    expected: [['1', '2'], 'delete', 'a', null, '1', true],
  },
  'a watch ends without an error when its signal aborts, also before it has started': {
    async run({ q }) {
      const controller = new AbortController()
      const { signal } = controller
      const running = valuesUntil(await q.watch('k', { signal }), '')
      controller.abort()
      return [await running, await valuesUntil(await q.watch('k', { signal }), '')]
    },
    expected: [[], []],
  },
  'a watch neither skips nor repeats a change if its connections keep breaking': {
    async run({ q, network, other }) {
      const [watcher] = await Promise.all([q.watch('k'), outage(network, BAD_GATEWAY)])
      const values = valuesUntil(watcher, '29')
      for (const value of numbers(30)) {
        if (Number(value) % 7 === 0) network.cut()
        await other.put('k', value)
      }
      return values
    },
    expected: numbers(30),
  },
  'a quiet watch survives a compaction and a reconnect': {
    runsAlone: true,
    notOnEtcd: 'it sends no progress at a compaction',
    async run({ q, network, other }) {
      const watcher = await q.watch('k')
      for (const value of numbers(3)) await other.put('elsewhere', value)
      await other.compact(other.revision)
      for await (const { changes } of watcher.batches()) {
        if (changes.length > 0) return changes.map(({ entry }) => entry?.text())
        network.cut()
        await other.put('k', 'after')
      }
    },
    expected: ['after'],
  },
  'if missed changes were compacted, a watch throws and a mirror reloads': {
    runsAlone: true,
    async run({ q, network, other }) {
      await other.put('a', '1')
      const mirror = await q.mirror('')
      const watcher = await q.watch(ALL)
      network.fail(BAD_GATEWAY)
      await other.delete('a')
      await other.put('b', '1')
      const { revision } = await other.put('b', '2')
      await other.compact(revision)
      network.recover()
      const oldest = await thrown('compactRevision', () => valuesUntil(watcher, '2'))
      await until(() => mirror.get('b'))
      await other.put('c', '3')
      await until(() => mirror.get('c'))
      return [oldest === revision, [...mirror].map((entry) => `${entry.key}=${entry.text()}`)]
    },
    expected: [true, ['b=2', 'c=3']],
  },
  'a mirror follows changes, and throws on reads once it is closed': {
    async run({ q }) {
      await q.put('a', '1')
      const changed: string[] = []
      const mirror = await q.mirror('', { onChange: (keys) => changed.push(...keys) })
      await q.delete('a')
      const { revision } = await q.put('b', '2')
      await until(() => mirror.revision >= revision)
      const reads = [() => mirror.get('b')?.text(), () => mirror.size, () => [...mirror].length]
      const before = reads.map((read) => read())
      mirror.close()
      return [changed, before, await Promise.all(reads.map((read) => thrown('code', read)))]
    },
    expected: [['a', 'a', 'b'], ['2', 1, 1], Array(3).fill('CANCELLED')],
  },
  "a mirror's onChange runs only while it can read the mirror": {
    async run({ q }) {
      await q.put('a', '1')
      const seen: unknown[] = []
      const closed = await q.mirror('', { onChange: () => seen.push('closed') })
      closed.close()
      let mirror: Mirror | undefined
      mirror = await q.mirror('', { onChange: () => seen.push(mirror?.size) })
      await until(() => seen.length)
      return seen
    },
    expected: [1],
  },
  'a watch of an empty range is rejected': {
    run: ({ other }) => thrown('code', () => other.watch({ from: 'b', to: 'a' })),
    expected: 'INVALID_ARGUMENT',
  },
  'a revoked permission ends a watch, a mirror, an observer and a waiter with an error': {
    runsAlone: true,
    folder: 'revocable',
    async run({ q, network, other, prefix }) {
      const range = { key: toBytes(prefix), range_end: prefixEnd(toBytes(prefix)) }
      const perm = { ...range, permType: 'READWRITE' } as const
      await other.call(RoleGrantPermission, { name: 'app', perm })
      await using _ = await other.lock('l')
      const [watcher, mirror] = [await q.watch('k'), await q.mirror('k')]
      const leaders = q.election('e').observe()
      await leaders.next()
      const waits = [() => valuesUntil(watcher, ''), () => leaders.next(), () => q.lock('l')]
      const codes = Promise.all(waits.map((wait) => thrown('code', wait)))
      await until(async () => (await other.count({ prefix: 'l/' })) === 2)
      await other.call(RoleRevokePermission, { role: 'app', ...range })
      // etcd checks a permission only when it creates a watch.
      network.cut()
      await until(() => mirror.ended.aborted)
      return [...(await codes), await thrown('code', () => mirror.get('k'))]
    },
    expected: Array(4).fill('PERMISSION_DENIED'),
  },
}

const LOCKS: Record<string, Case> = {
  'concurrent calls of one client hold a lock one at a time, and cannot share a lease': {
    async run({ q }) {
      const add = async () => {
        await using lock = await q.lock('l')
        const sum = Number(await q.get('sum').text())
        await q.put('sum', String(sum + 1), { if: lock.guard() })
      }
      await Promise.all(numbers(5).map(add))
      await using lease = await q.lease()
      const shared = await thrown('name', () => q.lock('l', { lease } as never))
      return [await q.get('sum').text(), shared]
    },
    expected: ['5', 'TypeError'],
  },
  'a holder learns that its key was deleted, even if it was written again': {
    async run({ q, other }) {
      const leader = await q.election('e').campaign('me', { ttl: TTL })
      const lock = await q.lock('l', { ttl: TTL })
      const { lease } = lock
      await other.delete(ALL, { all: true })
      await other.put(`l/${lease.id.toString(16)}`, '', { lease })
      await until(() => leader.lost.aborted && lock.lost.aborted)
      const write = await thrown('reason', () => q.put('k', '', { if: lock.guard() }))
      return [leader.lost.reason.reason, lock.lost.reason.reason, write]
    },
    expected: ['lockLost', 'lockLost', 'conditionFailed'],
  },
  'a lease that another client revoked is reported lost': {
    async run({ q, other }) {
      const { id, lost } = await q.lease(TTL)
      await other.call(LeaseRevoke, { ID: id })
      await until(() => lost.aborted)
      return lost.reason.reason
    },
    expected: 'leaseNotFound',
  },
  'a call is retried through an error page, and applied once': {
    notOnEtcd: 'it has no idempotency keys',
    async run({ q, network }) {
      await q.get('k')
      const failing = outage(network, { status: 200, body: '<h1>Back soon</h1>' })
      await q.put('k', '', { if: op.compare('k', 'version', '==', 0) })
      await failing
      return (await q.get('k'))?.version
    },
    expected: 1,
  },
}

/** Returns the TTL that each key's lease was granted with, or 0 if the key is permanent. */
async function grantedTTLs(q: Client): Promise<Record<string, number>> {
  const ttls: Record<string, number> = {}
  for (const { key, lease: ID } of await q.getAll(ALL))
    ttls[key] = Number(ID && (await q.call(LeaseTimeToLive, { ID })).grantedTTL)
  return ttls
}

const TTLS: Record<string, Case> = {
  'a keepalive does not extend the lease of a ttl, but does extend the others': {
    notOnEtcd: 'it has no fixed leases',
    async run({ q }) {
      const ttl = 600
      await q.put('a', '', { ttl })
      await q
        .txn()
        .then(op.put('b', '', { ttl }))
        .commit()
      await q.stm((tx) => tx.put('c', '', { ttl }))
      await q.put('d', '', { lease: await q.lease(ttl) })
      await q.election('e').campaign('', { ttl })
      await q.lock('f', { ttl })
      await sleep(2000)
      const renewals = (await q.getAll(ALL)).map(({ lease }) =>
        q.call(LeaseKeepAlive, { ID: lease }),
      )
      return (await Promise.all(renewals)).map(({ TTL }) => TTL === 600n)
    },
    expected: [false, false, false, true, true, true],
  },
  'a write with a ttl and several conditions needs all of them': {
    async run({ q }) {
      const isAbsent = (key: string) => op.compare(key, 'version', '==', 0)
      const hold = (seat: string) => {
        const options = { ttl: 600, if: [`held/${seat}`, `sold/${seat}`].map(isAbsent) }
        return thrown('reason', () => q.put(`held/${seat}`, '', options))
      }
      await q.put('sold/2', '')
      return [await hold('1'), await hold('1'), await hold('2'), await grantedTTLs(q)]
    },
    expected: ['no error', 'conditionFailed', 'conditionFailed', { 'held/1': 600, 'sold/2': 0 }],
  },
  'ttl works in both branches of nested transactions': {
    async run({ q }) {
      const put = (key: string, ttl?: number) => op.put(key, '', { ttl })
      const failing = q.txn().if(op.compare('none', 'version', '>', 0))
      const first = failing.then(put('x', 700)).else(put('b', 800))
      const second = q.txn().then(put('c', 700), put('d')).else(put('y', 900))
      await failing.then(put('z', 500)).else(put('a', 600), first, second).commit()
      return grantedTTLs(q)
    },
    expected: { a: 600, b: 800, c: 700, d: 0 },
  },
  'keepTTL keeps an expiry, and never creates a permanent key': {
    async run({ q }) {
      const keepTTL = true
      await q.put('a', '1', { ttl: 600, keepTTL })
      await q.put('a', '2', { keepTTL })
      const { previous, revision } = await q.put('a', '3', { ttl: 700, keepTTL, previous: true })
      const isLatest = revision === (await q.get('a'))?.revision
      await q.put('b', '')
      await q.put('b', '', { ttl: 800, keepTTL, if: op.compare('b', 'version', '==', 1) })
      const missing = await thrown('reason', () => q.put('c', '', { keepTTL }))
      return [previous?.text(), isLatest, missing, await grantedTTLs(q)]
    },
    expected: ['2', true, 'keyNotFound', { a: 600, b: 800 }],
  },
  'a counter in stm keeps its window, and starts a new one if it expires before the commit': {
    async run({ q, other }) {
      const count = async (ttl: number, expires = false) => {
        await q.stm(async (tx) => {
          const entry = await tx.get('k')
          if (entry && expires) await other.call(LeaseRevoke, { ID: entry.lease })
          tx.put('k', String(Number(entry?.text() ?? 0) + 1), { ttl, keepTTL: true })
        })
        return `${await q.get('k').text()} in ${Object.values(await grantedTTLs(q))}`
      }
      return [await count(600), await count(700), await count(800, true)]
    },
    expected: ['1 in 600', '2 in 600', '1 in 800'],
  },
  'keepTTL in stm follows the earlier writes of its attempt': {
    async run({ q }) {
      await q.stm((tx) => [...'abcd'].map((key) => tx.put(key, '', { ttl: 600 })))
      await q.stm((tx) => {
        tx.put('b', '', { ttl: 700 })
        tx.put('c', '')
        tx.delete('d')
        for (const key of 'abcde') tx.put(key, '', { ttl: 800, keepTTL: true })
      })
      return grantedTTLs(q)
    },
    expected: { a: 600, b: 700, c: 800, d: 800, e: 800 },
  },
  'stm reports a ttl that is too long, and does not retry': {
    run: ({ q }) => thrown('code', () => q.stm((tx) => tx.put('k', '', { ttl: 1e10 }))),
    expected: 'OUT_OF_RANGE',
  },
}

const notOnEtcd = 'it has no increment'

const COUNTERS: Record<string, Case> = {
  '100 simultaneous increments each get their own value': {
    notOnEtcd,
    async run({ q, other }) {
      const values = await Promise.all(numbers(100).map(() => q.increment('k')))
      return [values.sort((a, b) => a - b), await other.get('k').text()]
    },
    expected: [numbers(101).slice(1).map(Number), '100'],
  },
  'a rate limiter keeps its window, and starts a new one after it has ended': {
    notOnEtcd,
    async run({ q, other }) {
      const attempt = (ttl: number) =>
        q.increment('k', 1, { max: 3, ttl }).catch((error: QuorateError) => error.reason)
      await attempt(600)
      const first = [(await Promise.all([700, 700, 700].map(attempt))).sort(), await grantedTTLs(q)]
      await other.call(LeaseRevoke, { ID: (await q.get('k'))?.lease })
      return [first, await attempt(800), await grantedTTLs(q)]
    },
    expected: [[[2, 3, 'counterOutOfBounds'], { k: 600 }], 1, { k: 800 }],
  },
  'a counter is never rounded, and a rejected increment does not count': {
    notOnEtcd,
    async run({ q }) {
      const add = async (start: string, by: number | bigint) => {
        await q.put('k', start)
        const result = await q.increment('k', by as bigint).then(
          (value) => `${typeof value} ${value}`,
          ({ reason, outcome }: QuorateError) => `${reason}, ${outcome}`,
        )
        return [result, await q.get('k').text()]
      }
      return [
        await add('9007199254740990', 1),
        await add('9007199254740991', 2),
        await add('-9007199254740991', -2),
        await add('-9007199254740991', -2n),
        await add('9223372036854775807', 1n),
        await add('1.5', 1),
      ]
    },
    expected: [
      ['number 9007199254740991', '9007199254740991'],
      ['counterOutOfBounds, not done', '9007199254740991'],
      ['counterOutOfBounds, not done', '-9007199254740991'],
      ['bigint -9007199254740993', '-9007199254740993'],
      ['counterOverflow, not done', '9223372036854775807'],
      ['notAnInteger, not done', '1.5'],
    ],
  },
  'a transaction or a condition decides whether an increment counts': {
    notOnEtcd,
    async run({ q }) {
      const take = op.increment('stock', -1, { min: 0 })
      const buy = (name: string) =>
        q
          .txn()
          .then(op.put(name, '', { ttl: 600 }), take)
          .commit()
      const fill = () => q.increment('stock', 1, { if: [op.compare('stock', 'version', '==', 0)] })
      const filled = [await fill(), await thrown('reason', fill)]
      const left: number | undefined = (await buy('ann')).results[1]
      return [filled, left, await thrown('reason', () => buy('bob')), await grantedTTLs(q)]
    },
    expected: [[1, 'conditionFailed'], 0, 'counterOutOfBounds', { ann: 600, stock: 0 }],
  },
  "an increment shows in its client's cache, in a watch and in the history": {
    notOnEtcd,
    async run({ q }) {
      const [cache, watcher] = [q.cached('k', { maxStale: 600_000 }), await q.watch('k')]
      await cache.get('k')
      await q.increment('k', 5, { message: 'why' })
      const cached = await cache.get('k').text()
      return [cached, await valuesUntil(watcher, '5'), (await q.history('k')).revisions[0]?.message]
    },
    expected: ['5', ['5'], 'why'],
  },
}

function outageCases(page: ErrorPage): Record<string, Case> {
  const name = `${page.status} ${page.body}`
  return {
    [`a watch, a mirror, an observer, a waiter and a cache outlast ${name}`]: {
      async run({ q, network, other }) {
        const first = await other.election('e').campaign('first')
        const [watcher, mirror] = [await q.watch('k'), await q.mirror('k')]
        const leaders = q.election('e').observe()
        await leaders.next()
        const results = Promise.all([
          valuesUntil(watcher, 'new'),
          leaders.next().then(({ value }) => value?.text()),
          q
            .election('e')
            .campaign('second', { ttl: 90 })
            .then(({ lost }) => lost.aborted),
        ])
        results.catch(() => {})
        await until(async () => (await q.count({ prefix: 'e/' })) === 2)
        const cache = q.cached('k', { fallback: {}, onError: () => {} })
        network.fail(page)
        const { stale } = await cache.snapshot()
        await other.put('k', 'new')
        await first.release()
        await until(() => network.failures >= 12)
        network.recover()
        await until(async () => mirror.get('k') && (await cache.get('k')))
        return [stale, ...(await results)]
      },
      expected: [true, ['new'], 'second', false],
    },
    [`the renewals of a held lock outlast ${name}`]: {
      async run({ q, network }) {
        await using lock = await q.lock('l', { ttl: TTL })
        network.fail(page)
        await until(() => network.failures >= 4 || lock.lost.aborted)
        network.recover()
        await q.put('k', '', { if: lock.guard() })
        return lock.lost.aborted
      },
      expected: false,
    },
  }
}

export const CASES: Record<string, Case> = Object.assign(
  { ...WATCHES, ...LOCKS, ...TTLS, ...COUNTERS },
  ...ERROR_PAGES.map(outageCases),
)

/** Runs a case under a new prefix, and closes the clients. */
export async function runCase(name: string, q: Client, network: Network, other: Client) {
  const { run, folder = 'app' } = CASES[name] as Case
  const prefix = `${folder}/${crypto.randomUUID()}/`
  try {
    return await run({ q: q.namespace(prefix), network, other: other.namespace(prefix), prefix })
  } finally {
    q.close()
    other.close()
  }
}
