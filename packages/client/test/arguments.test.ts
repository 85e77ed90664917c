/** Every public function rejects invalid arguments with a TypeError before it sends anything. */
import { runInNewContext } from 'node:vm'
import { describe, expect, test, vi } from 'vitest'
import { connect, op } from '../src/index.ts'
import { DeleteRange, Put, Range, Snapshot, Txn } from '../src/rpc.ts'
import { TestCluster, testCluster, testWorker } from '../src/testing/index.ts'

const url = 'http://cluster.test'
const binding = { call: vi.fn(), fetch: vi.fn() }
const key = Uint8Array.of(97)

/** Bypasses the compiler, as JavaScript and parsed JSON do. */
const untyped = (value: unknown) => value as never

/** Creates a client of a fake server that accepts everything and records the request bodies. */
function client(prefix = '') {
  const sent: unknown[] = []
  const fetch = async (_: string, { body }: RequestInit) => {
    sent.push(JSON.parse(String(body)))
    return Response.json({
      header: { revision: '2' },
      ID: '7',
      TTL: '600',
      succeeded: true,
      responses: [{ response_put: {} }, { response_range: { kvs: [{ create_revision: '2' }] } }],
    })
  }
  return { q: connect({ url, prefix, fetch }), sent }
}

async function expectInvalid(call: () => unknown, subject: unknown = call): Promise<void> {
  const error = await (async () => call())().catch((thrown: unknown) => thrown)
  const label = typeof subject === 'function' ? String(subject) : JSON.stringify(subject, bigints)
  expect(error, label).toBeInstanceOf(TypeError)
  expect(error, label).toHaveProperty('code', 'INVALID_ARGUMENT')
}

const bigints = (_: string, value: unknown) => (typeof value === 'bigint' ? `${value}n` : value)

class Prefixed {
  prefix = 'a'
}

const NEITHER_KEY_NOR_RANGE = [
  ...[undefined, null, 5, true, 5n, [], ['a', 'b'], {}, new Date(0), new Map(), new Set(['a'])],
  ...[Promise.resolve('a'), new URL(url), new Prefixed(), new ArrayBuffer(1), new Uint16Array(1)],
  ...[() => 'a', Object.create({ prefix: 'a' }), JSON.parse('{"__proto__":{"prefix":"a"}}')],
  ...[{ key: 'a' }, { prefx: 'a' }, { prefix: undefined }, { prefix: null }, { prefix: ['a'] }],
  ...[
    { prefix: 'a', from: 'a' },
    { prefix: 'a', start: 'a' },
    { prefix: '', all: true },
  ],
  ...[{ to: 'b' }, { from: undefined }, { from: 'a', to: undefined }, { from: 'a', to: '' }],
].map(untyped)

test('a value that is neither a key nor a range is rejected everywhere', async () => {
  const { q, sent } = client()
  for (const bad of NEITHER_KEY_NOR_RANGE)
    for (const call of [
      ...[() => q.get(bad), () => q.getAll(bad), () => q.list(bad), () => q.count(bad)],
      ...[() => q.put(bad, 'v'), () => q.put('k', bad)],
      ...[() => q.delete(bad), () => q.delete(bad, { all: true })],
      ...[() => q.increment(bad), () => op.increment(bad)],
      ...[() => q.watch(bad), () => q.mirror(bad)],
      ...[() => q.cached(bad, { maxStale: 1 }), () => q.cached('', { maxStale: 1 }).get(bad)],
      ...[() => q.lock(bad), () => q.tryLock(bad), () => q.election(bad), () => q.namespace(bad)],
      ...[() => q.election('e').campaign(bad), () => op.compare(bad, 'version', '==', 0)],
      ...[() => op.get(bad), () => op.getAll(bad), () => op.count(bad), () => op.delete(bad)],
      ...[() => op.put('k', bad), () => op.compare('k', 'value', '==', bad)],
      ...[() => q.stm((tx) => tx.get(bad)), () => q.stm((tx) => tx.delete(bad))],
      ...[() => q.stm((tx) => tx.put('k', bad)), () => connect({ url, prefix: bad })],
      () => connect(binding, { prefix: bad }),
    ])
      await expectInvalid(call)
  expect(sent).toEqual([])
})

describe.each(['', 'tenant/'])('with the client prefix %j', (prefix) => {
  const ALL = [
    ...[{ prefix: '' }, { prefix: new Uint8Array(0) }, { from: '' }, { from: '\0' }],
    ...[{ from: '\x01' }, { from: '\0', to: '\0' }, { from: '', to: '\uffff' }],
    { from: ' ', to: '~' },
  ]

  test('deleting all keys requires the option `all`', async () => {
    const { q, sent } = client(prefix)
    for (const range of ALL) {
      await expectInvalid(() => q.delete(range), range)
      await expectInvalid(() => q.delete(range, { all: false }), range)
      await expectInvalid(() => q.namespace('n/').delete(range), range)
      await expectInvalid(() => op.delete(range), range)
      await expectInvalid(() => q.stm((tx) => tx.delete(untyped(range))), range)
    }
    expect(sent).toEqual([])
    for (const range of ALL) await q.delete(range, { all: true })
    for (const range of [{ prefix: 'a' }, { from: 'm' }, { from: '', to: 'm' }])
      await q.delete(range)
    expect(sent).toHaveLength(ALL.length + 3)
  })
})

test('changing a range after it was validated has no effect', async () => {
  const { q, sent } = client()
  const range = { prefix: 'a' }
  const txn = q.txn().then(op.delete(range))
  range.prefix = ''
  await txn.commit().catch(() => {})
  expect(sent).toMatchObject([{ success: [{ request_delete_range: { key: btoa('a') } }] }])
})

test('every method rejects unknown options and options that are not an object', async () => {
  const { q, sent } = client()
  const lock = await q.lock('l')
  const mirror = await q.mirror('m')
  mirror.close()
  const cached = q.cached('c', { maxStale: 1 })
  const election = q.election('e')
  const range = { prefix: 'a' }
  sent.length = 0
  const options: unknown[] = [
    { ttll: 1 },
    { constructor: 1 },
    null,
    'b',
    5,
    [],
    new AbortController().signal,
  ]
  for (const bad of [...options, { timeout: '5' }, { signal: {} }].map(untyped))
    for (const call of [
      ...[() => q.get('k', bad), () => q.getAll(range, bad)],
      ...[() => q.list(range, bad), () => q.count(range, bad), () => q.put('k', 'v', bad)],
      ...[() => q.delete('k', bad), () => q.txn().commit(bad)],
      ...[() => q.increment('k', 1, bad), () => op.increment('k', 1, bad)],
      ...[() => q.watch('k', bad), () => q.mirror('k', bad), () => q.cached('k', bad)],
      ...[
        () => cached.get('k', bad),
        () => cached.getAll(bad),
        () => cached.snapshot(bad),
        () => q.lease(5, bad),
      ],
      ...[() => q.lock('k', bad), () => q.tryLock('k', bad), () => election.campaign('v', bad)],
      ...[() => election.leader(bad), () => election.observe(bad), () => lock.release(bad)],
      ...[() => lock.proclaim('v', bad), () => lock.lease.revoke(bad), () => q.compact(1n, bad)],
      ...[() => q.stm(() => {}, bad), () => q.stm((tx) => tx.put('k', 'v', bad))],
      ...[() => op.get('k', bad), () => op.getAll(range, bad), () => op.count(range, bad)],
      ...[() => op.put('k', 'v', bad), () => op.delete('k', bad), () => q.call(Range, {}, bad)],
      ...[() => connect(binding, bad), () => testCluster(bad), () => testWorker(bad)],
    ])
      await expectInvalid(call)
  await expectInvalid(() => mirror.get(untyped(key)))
  await expectInvalid(() => q.put('k', 'v', { if: untyped(lock.guard) }))
  expect(sent).toEqual([])
  q.close()
})

test('numbers must have the right type and range', async () => {
  const { q, sent } = client()
  const range = { prefix: 'a' }
  for (const bad of [Number.NaN, -1, 1.5, Infinity, '5', null, -1n, 2n ** 63n].map(untyped))
    for (const call of [
      ...[() => q.get('k', { revision: bad }), () => q.get('k', { minRevision: bad })],
      ...[() => q.getAll(range, { limit: bad }), () => q.list(range, { pageSize: bad })],
      ...[() => q.watch('k', { startRevision: bad }), () => q.compact(bad), () => q.lease(bad)],
      ...[() => q.lock('k', { ttl: bad }), () => op.compare('k', 'mod', '==', bad)],
      ...[() => q.put('k', 'v', { ttl: bad }), () => testCluster({ members: bad })],
    ])
      await expectInvalid(call)
  for (const bad of [Number.NaN, -1, '5', null, 5n].map(untyped))
    for (const call of [
      ...[() => q.get('k', { timeout: bad }), () => q.cached('k', { maxStale: bad })],
      ...[() => connect({ url, timeout: bad }), () => connect({ url, heartbeat: bad })],
    ])
      await expectInvalid(call)
  expect(sent).toEqual([])
})

test('the amount and bounds of an increment must be exact integers', async () => {
  const { q, sent } = client()
  for (const bad of [Number.NaN, 1.5, 2 ** 53, '5', null, 2n ** 63n, { ttl: 5 }].map(untyped)) {
    await expectInvalid(() => q.increment('k', bad))
    for (const name of ['min', 'max', 'ttl'])
      await expectInvalid(() => q.increment('k', 1n, { [name]: bad }))
  }
  for (const bad of [{ max: 2n ** 60n }, { min: 1, max: 0 }, { ttl: 0 }].map(untyped))
    await expectInvalid(() => q.increment('k', 1, bad))
  expect(sent).toEqual([])
})

test('conditions, operations and other settings are validated', async () => {
  const { q, sent } = client()
  const loose = q as unknown as Record<'txn' | 'put', (...args: unknown[]) => unknown>
  const txn = q.txn()
  const condition = op.compare('k', 'mod', '==', 1)
  const signal = new AbortController().signal
  for (const call of [
    ...['>=', '<=', '=', 'constructor'].map(
      (value) => () => op.compare('k', 'mod', untyped(value), 1),
    ),
    ...[
      () => op.compare('k', untyped('revision'), '==', 1),
      () => op.compare('k', 'value', '==', 1),
    ],
    ...[[], [condition, condition]].map((args) => () => Reflect.apply(txn.if, txn, args)),
    ...[true, null, {}, () => true].map((value) => () => q.put('k', 'v', { if: untyped(value) })),
    ...[[], Array(1), [condition, undefined], [condition, false], [[condition]]]
      .map(untyped)
      .flatMap((bad) => [() => q.delete('k', { if: bad }), () => void txn.if(bad)]),
    ...[null, 'a', [op.get('a')]].map((value) => () => q.txn().then(untyped(value))),
    ...[() => q.txn().else(untyped(undefined)), () => loose.txn(op.put('k', 'v'))],
    ...[5, '5', null, {}].map((value) => () => q.put('k', 'v', { lease: untyped(value) })),
    ...[() => q.put('k', 'v', { ttl: 5, lease: 7n }), () => loose.put('k', 'v', {}, {})],
    ...[() => q.put('k', 'v', { ttl: 0 }), () => op.put('k', 'v', { ttl: 0 })],
    ...[{ ttl: '5' }, { keepTTL: 1 }, { keepTTL: true, lease: 7n }, { ttl: 5, lease: 0n }].flatMap(
      (bad) => [
        () => op.put('k', 'v', untyped(bad)),
        () => q.stm((tx) => tx.put('k', 'v', untyped(bad))),
      ],
    ),
    () => q.stm((tx) => [tx.delete('k'), tx.put('k', 'v', { keepTTL: true })]),
    () => q.stm((tx) => Array.from({ length: 129 }, (_, i) => tx.put(`${i}`, '', { ttl: i + 1 }))),
    ...[() => op.put('k', 'v', untyped({ if: condition })), () => q.get(untyped({ prefix: 'a' }))],
    ...[() => q.get('k', { consistency: untyped('strong') }), () => q.stm(untyped(undefined))],
    ...[() => q.getAll(untyped('flags/')), () => op.getAll('k', { sort: untyped('name') })],
    ...[() => q.watch('k', { only: untyped('PUT') }), () => q.lock('k', untyped({ lease: 7n }))],
    ...[
      () => q.cached('k', { maxStale: 1, fallback: {} }),
      () => q.cached('k', { fallback: untyped([]) }),
    ],
    () => q.cached('k', { onError: untyped('yes') }),
    ...[() => q.delete({ prefix: '' }, { all: untyped('false') }), () => q.lease(0)],
    ...[() => q.call(untyped('Put'), {}), () => q.call(Put, untyped(undefined))],
    ...[() => q.call(Put, { key: untyped('k') }), () => q.call(Put, { key, lease: untyped(5) })],
    () => q.call(DeleteRange, untyped({ key, rangeEnd: key })),
    () => q.call(Txn, { compare: [{ key, result: untyped('>=') }] }),
    () => q.call(Txn, { success: [{ request_txn: { success: untyped({}) } }] }),
    () => q.open(Snapshot, {}, signal, untyped({})),
  ])
    await expectInvalid(call)
  expect(sent).toEqual([])
})

test.each([
  ["q.put('k')", 'put: missing value. Use put(key, value)'],
  ["q.put('k').value('v')", 'put: missing value. Use put(key, value)'],
  ['q.delete()', 'delete: missing key. Use delete(key) or delete({ prefix })'],
  ['q.delete().all()', 'delete: missing key. Use delete(key) or delete({ prefix })'],
  ["q.getAll().prefix('a')", 'getAll: missing range. Use getAll({ prefix })'],
  ["q.watch().prefix('a')", 'watch: keys must be a key or a range, got undefined'],
  ["q.txn().if('k', 'version', '==', 0)", 'if: condition must be the result of op.compare()'],
])('%s throws at once and sends nothing', async (code, message) => {
  const { q, sent } = client()
  expect(() => runInNewContext(code, { q })).toThrow(message)
  await q.get('later')
  expect(sent).toEqual([{ key: btoa('later'), revision: '0' }])
})

test('a second then() or else() does not replace the first', async () => {
  const { q } = client()
  const [a, b] = [op.put('a', '1'), op.put('b', '2')]
  await expectInvalid(() => void q.txn().then(a).then(b))
  await expectInvalid(() => void q.txn().else(a).then(a).else(b))
})

test('minRevision does not weaken a read that is explicitly linearizable', async () => {
  const { q, sent } = client()
  await q.get('k', { consistency: 'linearizable', minRevision: 1n })
  await q.get('k', { minRevision: 1n })
  const request = { key: btoa('k'), revision: '0' }
  expect(sent).toEqual([request, { ...request, serializable: true }])
})

test('the error says what is wrong with a lease and with cached', async () => {
  const q = connect({ url: 'http://127.0.0.1:1' })
  await expect(q.put('a', 'b', untyped({ lease: 10 }))).rejects.toThrow('q.lease(seconds)')
  expect(() => q.cached('a/', { maxStale: 1, fallback: {} })).toThrow('cannot be combined')
})

test('connect explains what is wrong with its target', async () => {
  expect(() => connect(untyped(undefined))).toThrow(/\{ url \} or a binding .*got undefined/)
  expect(() => connect(untyped(url))).toThrow(/\{ url \} or a binding/)
  expect(() => connect(untyped({ url, user: 'a' }))).toThrow(/unknown field "user".*username/)
  for (const options of [
    ...[{}, [], { url: 'localhost:2379' }, { url: new URL(url) }, { urls: url }, { urls: [] }],
    ...[
      { url, urls: [url] },
      { url, cluster: '../a' },
      { url, cluster: '' },
      { url, token: 5 },
    ],
    ...[
      { url, password: 'p' },
      { url, username: 'u', token: 't' },
      { url, session: true },
    ],
  ])
    await expectInvalid(() => connect(untyped(options)), options)
  await expectInvalid(() => connect(binding, untyped({ cluster: 'other' })))
  await expectInvalid(() => connect(untyped({ url }), { prefix: 'a' }))
})

test('a test cluster validates its arguments', async () => {
  const run = vi.fn()
  const cluster = new TestCluster(run, undefined, url, ['m1'])
  await expectInvalid(() => cluster.cutOff(untyped(['m1'])))
  await expectInvalid(() => cluster.advance(untyped('5')))
  await expectInvalid(() => cluster.connect(untyped({ url })))
  await expectInvalid(() => cluster.connect(untyped({ prefx: 'a' })))
  await expectInvalid(() => testCluster({ binding: untyped({}) }))
  expect(run).not.toHaveBeenCalled()
})

test('an undefined setting counts as absent, and objects may come from another realm', async () => {
  const { q, sent } = client()
  await q.put('k', 'v')
  await q.put('k', 'v', { lease: undefined, if: undefined, timeout: undefined })
  await q.put('k', 'v', Object.create(null))
  await q.put('k', 'v', undefined)
  expect(sent).toEqual(Array(4).fill(sent[0]))
  await q.delete(runInNewContext('({ prefix: "a" })'))
  connect({ url, urls: undefined, cluster: undefined, username: undefined, password: undefined })
})

test('json() names the key whose value is not JSON', async () => {
  const kvs = [{ key: btoa('limits'), value: btoa('{') }]
  const fetch = async () => Response.json({ header: { revision: '1' }, kvs })
  const reading = connect({ url, fetch }).get('limits').json()
  await expect(reading).rejects.toThrow(SyntaxError)
  await expect(reading).rejects.toThrow('key "limits"')
})
