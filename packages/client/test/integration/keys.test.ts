/** Reads and writes against each kind of server. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { type Client, connect, op } from '../../src/index.ts'
import { MemberList } from '../../src/rpc.ts'
import { connectVia } from '../connect-via.ts'
import { rejection } from './rejection.ts'
import { type Server, targets } from './servers.ts'

describe.each(targets)('$name via $transport', ({ start, options }) => {
  let server: Server
  let q: Client
  let namespaceCount = 0

  /** Returns a fresh namespace for one test. */
  const namespace = () => q.namespace(`test-${++namespaceCount}/`)

  beforeAll(async () => {
    server = await start()
    q = connectVia({ url: server.url, ...options })
  })
  afterAll(() => {
    q.close()
    return server.stop()
  })

  test('get returns a key that was put, and null for a missing key', async () => {
    const s = namespace()
    const { revision } = await s.put('flags/dark', 'on')
    const flag = await s.get('flags/dark')
    expect(flag?.key).toBe('flags/dark')
    expect(flag?.text()).toBe('on')
    expect([flag?.revision, flag?.createRevision, flag?.version, flag?.lease]).toEqual([
      revision,
      revision,
      1,
      0n,
    ])
    expect(await s.get('flags/light')).toBeNull()
    expect(s.revision).toBeGreaterThanOrEqual(revision)
  })

  test('get can decode a value as text or JSON', async () => {
    const s = namespace()
    await s.put('limits', '{"cpu":2}')
    expect(await s.get('limits').json<{ cpu: number }>()).toEqual({ cpu: 2 })
    expect(await s.get('limits').text()).toBe('{"cpu":2}')
    expect(await s.get('nothing').text()).toBeNull()
    expect(await s.get('nothing').json()).toBeNull()
  })

  test('keys and values can be binary, large or empty', async () => {
    const s = namespace()
    const value = Uint8Array.from({ length: 300_000 }, (_, i) => (i * 7) & 255)
    await s.put(Uint8Array.of(0, 255, 128), value)
    const found = await s.get(Buffer.of(0, 255, 128))
    expect(Buffer.compare(found?.value ?? Buffer.of(), value)).toBe(0)
    expect([...(found?.keyBytes ?? [])]).toEqual([0, 255, 128])
    await s.put('empty', '')
    expect(await s.get('empty').text()).toBe('')
  })

  test('reads ranges in one response or in pages, limited to the namespace', async () => {
    const s = namespace()
    await q.put('zzz-outside', 'x')
    const names = Array.from({ length: 25 }, (_, i) => `k${String(i).padStart(2, '0')}`)
    await Promise.all(names.map((name) => s.put(name, name)))
    const all = await s.getAll({ prefix: '' })
    expect(all.map(({ key }) => key)).toEqual(names)
    expect(all.count).toBe(25)
    expect(all.revision).toBe(s.revision)
    const limited = await s.getAll({ prefix: 'k1' }, { limit: 3, sort: 'key', descending: true })
    expect([limited.map(({ key }) => key), limited.more]).toEqual([['k19', 'k18', 'k17'], true])
    expect([limited.count, all.more]).toEqual([undefined, false])
    expect((await s.getAll({ prefix: 'k1' }, { limit: 3, count: true })).count).toBe(10)
    expect((await s.getAll({ from: 'k20', to: 'k23' })).map(({ key }) => key)).toEqual([
      'k20',
      'k21',
      'k22',
    ])
    expect((await s.getAll({ from: 'k23' })).map(({ key }) => key)).toEqual(['k23', 'k24'])
    expect((await s.getAll({ prefix: 'k0' }, { keysOnly: true })).map((e) => e.text())).toEqual(
      Array.from({ length: 10 }, () => ''),
    )
    expect(await s.count({ prefix: 'k2' })).toBe(5)

    const pages: number[] = []
    const listed: string[] = []
    for await (const page of s.list({ prefix: 'k' }, { pageSize: 10 }).pages()) {
      pages.push(page.length)
      listed.push(...page.map(({ key }) => key))
      // The list omits this key because all pages are read at the same revision.
      await s.put('k24x', 'late')
    }
    expect(pages).toEqual([10, 10, 5])
    expect(listed).toEqual(names)
    let listedCount = 0
    for await (const _ of s.list({ prefix: '' })) listedCount++
    expect(listedCount).toBe(26)
  })

  test('an empty prefix or start key selects the whole key space', async () => {
    expect((await q.getAll({ prefix: '' }, { limit: 1, count: true })).count).toBeGreaterThan(0)
    expect(await q.count({ prefix: '' })).toBe(await q.count({ from: '' }))
  })

  test('deletes a key, a prefix or all keys', async () => {
    const s = namespace()
    for (const key of ['a', 'b/1', 'b/2', 'c/1']) await s.put(key, key)
    expect((await s.delete('a')).deleted).toBe(1)
    expect((await s.delete('a')).deleted).toBe(0)
    const { previous } = await s.delete({ prefix: 'b/' }, { previous: true })
    expect(previous.map((entry) => entry.text())).toEqual(['b/1', 'b/2'])
    expect((await s.delete({ prefix: '' }, { all: true })).deleted).toBe(1)
    expect(await s.count({ prefix: '' })).toBe(0)
  })

  test('put returns the previous value, and an old revision is readable until it is compacted', async () => {
    const s = namespace()
    const { revision } = await s.put('k', '1')
    expect((await s.put('k', '2', { previous: true })).previous?.text()).toBe('1')
    expect(await s.get('k', { revision }).text()).toBe('1')
    await s.compact(s.revision)
    const error = await rejection(s.get('k', { revision }))
    expect([error.code, error.retryable, error.outcome]).toEqual([
      'OUT_OF_RANGE',
      false,
      'not done',
    ])
  })

  test('a transaction runs one of its branches and returns typed results', async () => {
    const s = namespace()
    const claim = (name: string) =>
      s
        .txn()
        .if(op.compare('room', 'version', '==', 0))
        .then(op.put('room', name), op.count({ prefix: '' }))
        .else(op.get('room'))
        .commit()
    const first = await claim('ann')
    expect(first.succeeded && first.results[1]).toBe(1)
    const second = await claim('bob')
    expect(!second.succeeded && second.results[0]?.text()).toBe('ann')
    expect(second.revision).toBe(first.revision)
    await s.put('a', '1')
    const both = await s
      .txn()
      .then(
        op.put('b', '1'),
        op.delete('room'),
        s
          .txn()
          .if(op.compare('a', 'value', '==', '1'))
          .if(op.compare('a', 'lease', '==', 0n))
          .then(op.getAll({ prefix: 'a' })),
      )
      .commit()
    if (!both.succeeded) throw new Error('a transaction without conditions must succeed')
    const [put, deleted, inner] = both.results
    expect(put.revision).toBe(deleted.revision)
    expect(deleted.deleted).toBe(1)
    expect(inner.succeeded && inner.results[0].map((entry) => entry.text())).toEqual(['1'])
  })

  test('a transaction throws if it is awaited without commit() or given a promise', async () => {
    await expect(async () => await (q.txn() as unknown as Promise<void>)).rejects.toThrow(/commit/)
    const done = q.get('a') as never
    expect(() => q.txn().then(done)).toThrow(/op\.put/)
  })

  test('a conditional write is applied only if its condition holds', async () => {
    const s = namespace()
    const isNew = op.compare('once', 'create', '==', 0)
    const { revision } = await s.put('once', '1', { if: isNew })
    const error = await rejection(s.put('once', '2', { if: isNew }))
    expect([error.code, error.outcome]).toEqual(['FAILED_PRECONDITION', 'not done'])
    await s.delete('once', { if: op.compare('once', 'mod', '==', revision) })
    expect(await s.get('once')).toBeNull()
  })

  test('reads honor the consistency level and minRevision', async () => {
    const s = namespace()
    await s.put('k', '1')
    for (const consistency of ['linearizable', 'sequential'] as const)
      expect(await s.get('k', { consistency }).text()).toBe('1')
    await s.get('k', { consistency: 'serializable' })
    const other = connectVia({ url: server.url, ...options }).namespace('test-/')
    expect(await other.get('k', { minRevision: s.revision })).toBeNull()
    expect(other.revision).toBeGreaterThanOrEqual(s.revision)
  })

  test('errors have etcd’s code and message', async () => {
    const error = await rejection(q.put('k', 'v', { lease: 12345n }))
    expect(error).toMatchObject({
      code: 'NOT_FOUND',
      message: 'etcdserver: requested lease not found',
      outcome: 'not done',
      retryable: false,
    })
    expect((await rejection(q.put('', 'v'))).code).toBe('INVALID_ARGUMENT')
  })

  test('rejects an oversized request without retrying', async () => {
    const large = new Uint8Array(3_000_000)
    const error = await rejection(q.put('k', large, { timeout: 30_000 }))
    expect(error).toMatchObject({ code: 'RESOURCE_EXHAUSTED', retryable: false })
    expect(error.message).toContain('larger than max')
  })

  test('an undefined prefix throws instead of matching every key', async () => {
    const s = namespace()
    await s.put('k', 'v')
    const prefix = undefined as unknown as string
    await expect(s.delete({ prefix })).rejects.toThrow(TypeError)
    await expect(s.delete({ from: 'a', to: prefix })).rejects.toThrow(TypeError)
    expect(await s.get('k').text()).toBe('v')
  })

  test('a call fails when its signal aborts or its deadline passes', async () => {
    const reason = new Error('enough')
    const error = await rejection(q.get('k', { signal: AbortSignal.abort(reason) }))
    expect([error.code, error.cause]).toEqual(['CANCELLED', reason])
    const hanging = connect({ url: server.url, fetch: () => new Promise(() => {}) })
    expect((await rejection(hanging.get('k', { timeout: 300 }))).code).toBe('DEADLINE_EXCEEDED')
  })

  test('call() invokes a raw etcd RPC', async () => {
    const { members, header } = await q.call(MemberList, {})
    expect(members.length).toBeGreaterThan(0)
    expect(typeof members[0]?.ID).toBe('bigint')
    expect(header?.cluster_id).toBeGreaterThan(0n)
  })
})
