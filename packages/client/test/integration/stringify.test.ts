/** What `JSON.stringify` makes of entries, results and errors. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { type Client, connect, op } from '../../src/index.ts'
import { clusters, type Server } from './servers.ts'

const json = (value: unknown): unknown => JSON.parse(JSON.stringify(value))

/** The JSON of a key that was created at `revision`. */
function created(key: unknown, value: unknown, revision: bigint) {
  const text = String(revision)
  return { key, value, revision: text, createRevision: text, version: 1, lease: '0' }
}

describe.each(clusters)('$name', ({ start }) => {
  let server: Server
  let q: Client
  beforeAll(async () => {
    server = await start()
    q = connect({ url: server.url, prefix: 'app/' })
  })
  afterAll(() => {
    q.close()
    return server.stop()
  })

  test.each([
    ['text', 'grüß', 'grüß'],
    ['empty', '', ''],
    ['byte order mark', '\ufeffa', '\ufeffa'],
    ['lookalike', '{"$base64":"/w=="}', '{"$base64":"/w=="}'],
    ['binary', Uint8Array.of(255), { $base64: '/w==' }],
  ])('an entry’s value is unambiguous: %s', async (key, value, expected) => {
    const { revision } = await q.put(key, value)
    expect(json(await q.get(key))).toEqual(created(key, expected, revision))
    expect(json(await q.getAll({ prefix: key }))).toEqual([created(key, expected, revision)])
  })

  test('the results of writes are serializable, and remain plain objects', async () => {
    const first = await q.put('a', '1')
    const { revision } = first
    expect(first).toStrictEqual({ revision, previous: null })
    expect(structuredClone(first)).toStrictEqual({ revision, previous: null })
    expect(json(first)).toEqual({ revision: String(revision), previous: null })
    const entry = created('a', '1', revision)
    const next = String(revision + 1n)
    const txn = q.txn().then(op.get('a'), op.count('a'), op.delete('a', { previous: true }))
    const result = await txn.commit()
    const deleted = { revision: next, deleted: 1, previous: [entry] }
    expect(json(result)).toEqual({ succeeded: true, revision: next, results: [entry, 1, deleted] })
    expect(json(await q.delete('a'))).toEqual({ revision: next, deleted: 0, previous: [] })
  })

  test('a watch’s batches and changes are serializable, with binary keys', async () => {
    const [bytes, key] = [Uint8Array.of(255), { $base64: '/w==' }]
    const { revision } = await q.put(bytes, '1')
    using watcher = await q.watch(bytes, { startRevision: revision })
    const { value: batch } = await watcher.batches().next()
    const entry = created(key, '1', revision)
    const change = { type: 'put', key, revision: entry.revision, entry, previous: null }
    expect(json(batch.changes)).toEqual([change])
    expect(json(batch)).toMatchObject({
      revision: entry.revision,
      changes: [change],
      header: { cluster_id: String(batch.header.cluster_id) },
    })
  })

  test('a cache’s snapshot is serializable', async () => {
    const { revision } = await q.put('cached/a', '1')
    expect(json(await q.cached('cached/').snapshot())).toEqual({
      entries: [created('cached/a', '1', revision)],
      revision: String(revision),
      stale: false,
    })
  })

  test('a lock and its lease are serializable', async () => {
    await using lock = await q.lock('lock', { ttl: 60 })
    const lease = { id: String(lock.lease.id), ttl: 60 }
    expect(json([lock, lock.lease])).toEqual([{ fence: String(lock.fence), lease }, lease])
  })

  test('an error is serializable, with its message', async () => {
    await q.put('old', '1')
    const { revision } = await q.put('old', '2')
    await q.compact(revision)
    const watcher = await q.watch('old', { startRevision: revision - 1n })
    expect(await watcher.batches().next().catch(json)).toEqual({
      name: 'QuorateError',
      code: 'OUT_OF_RANGE',
      reason: 'compacted',
      message: 'etcdserver: mvcc: required revision has been compacted',
      outcome: 'not done',
      retryable: false,
      compactRevision: String(revision),
    })
  })
})
