/** The round trips of `stm` and of locks, and what they do if the nearest member lags. */
// @module-tag slow
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import {
  connect,
  QuorateError,
  type TransactionContext,
} from '../../../packages/client/src/index.ts'
import { BlockedWebSocket, delay, silence } from '../../../packages/client/test/scripted.ts'
import { Errors } from '../../../src/errors/index.ts'
import { decode } from '../../../src/etcd/codec.ts'
import { type ClientCall, Method } from '../../../src/worker/context/contract.ts'
import { forgetLocation } from '../../../src/worker/routing/cluster-locations.ts'
import { b64 } from '../../harness/encoding.ts'
import { useJumpingClock } from '../../harness/timers.ts'
import { Deployment, REMOTE_ORIGIN } from '../deployment.ts'

useJumpingClock()

/** Describes a key-value call. Only those that start with `nearby` need no quorum. */
function summarize({ method, body, minRevision }: ClientCall): string[] {
  if (method !== Method.RANGE && method !== Method.TXN) return []
  const range =
    method === Method.RANGE
      ? decode('RangeRequest', body)
      : decode('TxnRequest', body).success[0]?.requestRange
  if (range === undefined) return ['write']
  const kind = range.serializable || minRevision ? `nearby ${minRevision}+` : 'quorum'
  return [range.revision ? `${kind} at ${range.revision}` : kind]
}

/** Returns a client in Sydney, whose nearest voter is `m3`. `a` is `old` as of revision 2. */
function setUp(env = {}) {
  const d = new Deployment({ QUORATE_OPEN: 'true', ...env }, REMOTE_ORIGIN)
  d.cf = { latitude: '-33.9', longitude: '151.2' }
  const { m1, m3 } = d.cluster
  m1.put('a', 'old')
  m3.get('a')
  const q = connect({
    url: REMOTE_ORIGIN,
    WebSocket: BlockedWebSocket,
    fetch: (url, init) => d.fetch(url, init),
  })
  onTestFinished(() => {
    q.close()
    d.cluster.dispose()
    forgetLocation('default', null)
  })
  return { d, q, m1, m3, takeCalls: () => d.calls.splice(0).flatMap(summarize) }
}

/** Like `setUp`, but `m3` has missed that `a` is `new` as of revision 3. */
function setUpLagging() {
  const context = setUp()
  context.m3.partition()
  context.m1.put('a', 'new')
  return context
}

const read = async (tx: TransactionContext, key = 'a') => (await tx.get(key))?.text()
const join = async (tx: TransactionContext) =>
  tx.put('c', `${await read(tx)} ${await read(tx, 'b')}`)

describe('stm', () => {
  test('needs one quorum round, and starts at the revision of its client', async () => {
    const { q, takeCalls } = setUp()
    await q.stm(join)
    expect(takeCalls()).toEqual(['nearby 0+', 'nearby 2+ at 2', 'write'])
    expect(await q.stm(read)).toBe('old')
    expect(takeCalls()).toEqual(['nearby 3+', 'quorum'])
  })

  test('reads again after a conflict and its backoff', async () => {
    const { d, q, m3 } = setUp()
    d.intercept = async (call, route) => {
      if (call.method !== Method.TXN) return route()
      d.intercept = (_, next) => next()
      m3.put('a', 'conflict')
      return route().finally(() => m3.put('a', 'latest'))
    }
    const seen: unknown[] = []
    await q.stm(async (tx) => tx.put('a', String(seen.push(await read(tx)))))
    expect(seen).toEqual(['old', 'latest'])
  })

  test.each([
    ['returns', () => {}],
    ['throws', () => Promise.reject(new Error('sold out'))],
    ['throws a retryable error', () => Promise.reject(new QuorateError('UNAVAILABLE', 'closed'))],
    ['writes', (tx: TransactionContext) => tx.put('b', '')],
  ])('runs a function again that %s because of old data', async (name, onOld) => {
    const { q, takeCalls } = setUpLagging()
    expect(await q.stm(async (tx) => ((await read(tx)) === 'old' ? onOld(tx) : 'ok'))).toBe('ok')
    expect(takeCalls()).toEqual(['nearby 0+', name === 'writes' ? 'write' : 'quorum', 'nearby 3+'])
  })

  test('does not report a rejected write that only old data caused', async () => {
    const { q, takeCalls } = setUpLagging()
    await q.stm(async (tx) => (await read(tx)) === 'old' && tx.put('b', 'x'.repeat(1_600_000)))
    expect(takeCalls()).toEqual(['nearby 0+', 'quorum', 'nearby 3+'])
  })

  test('throws the error of a function whose reads were current', async () => {
    const { q, takeCalls } = setUp()
    const error = new Error('sold out')
    await expect(q.stm((tx) => join(tx).then(() => Promise.reject(error)))).rejects.toBe(error)
    expect(takeCalls()).toEqual(['nearby 0+', 'nearby 2+ at 2', 'quorum'])
  })

  test('returns nothing that it cannot validate', async () => {
    const { d, q } = setUp()
    d.intercept = (call, route) => (call.method === Method.TXN ? silence() : route())
    await expect(q.stm(read)).rejects.toMatchObject({ retryable: true, outcome: 'not done' })
  })

  test('does not add a validation to a read that has timed out', async () => {
    const { d, q, takeCalls } = setUp()
    d.intercept = (_, route) => (d.calls.length > 1 ? silence() : route())
    await expect(q.stm(join)).rejects.toMatchObject({ retryable: true })
    expect(takeCalls().at(-1)).toBe('quorum at 2')
  })

  test('does not fail other reads with the rejection of the first', async () => {
    const { q, takeCalls } = setUp()
    const tryRead = (tx: TransactionContext, key: string) => read(tx, key).catch(() => 'failed')
    const values = await q.stm((tx) => Promise.all(['', 'a', 'b'].map((key) => tryRead(tx, key))))
    expect(values).toEqual(['failed', 'old', undefined])
    expect(takeCalls().slice(-3)).toEqual(['nearby 0+', 'nearby 2+ at 2', 'quorum'])
  })

  test('validates a key that a lagging replica lacks', async () => {
    const { d, q, m1 } = setUp({ QUORATE_REPLICAS: 'oc' })
    d.cluster.addReplica('oc').partition()
    m1.put('b', 'new')
    const seen: unknown[] = []
    await q.stm(async (tx) => seen.push(await read(tx, 'b')))
    expect(seen).toEqual([undefined, 'new'])
  })

  test('validates more reads than fit in a transaction', async () => {
    const { q } = setUpLagging()
    const keys = [...Array.from({ length: 128 }, (_, i) => `k${i}`), 'a']
    const values = await q.stm((tx) => Promise.all(keys.map((key) => read(tx, key))))
    expect(values.at(-1)).toBe('new')
  })

  test('runs a read-only function at most twice, however often its key changes', async () => {
    const { q, m3 } = setUp()
    const work = (tx: TransactionContext) => read(tx).then((a) => m3.put('a', `${a}+`) && a)
    expect(await q.stm(work)).toBe('old+')
  })

  test.each([
    ['stalls', silence],
    ['lacks a permission', async () => Errors.permissionDenied().fields],
  ])('tries a nearby member that %s only once', async (_, respond) => {
    const { d, q, takeCalls } = setUp()
    await q.put('b', '')
    d.intercept = (call, route) => (call.minRevision ? respond() : route())
    await q.stm(join)
    expect(takeCalls()).toEqual(['nearby 3+', 'quorum', 'quorum at 3', 'write'])
  })

  test('starts over after a compaction, even if the function catches the error', async () => {
    const { q, m3 } = setUp()
    const result = await q.stm(async (tx) => {
      await read(tx)
      if (m3.revision === 2) m3.compact(m3.put('b', 'new'))
      return read(tx, 'b').catch(() => 'failed')
    })
    expect(result).toBe('new')
  })
})

describe('a lock', () => {
  test('passes to the next client without a quorum round', async () => {
    const { q, takeCalls } = setUp()
    const first = await q.lock('l')
    const waiting = q.lock('l')
    await delay(500)
    expect(takeCalls()).toEqual(['write', 'write', 'nearby 4+'])
    await first.release()
    await waiting
    expect(takeCalls()).toEqual(['nearby 5+'])
  })

  test('does not pass to a paused waiter whose expiry the nearest member has missed', async () => {
    const { d, q, m1, m3 } = setUp()
    const first = await q.lock('l')
    const result = q.lock('l').catch((error: unknown) => error)
    await delay(500)
    d.intercept = (call, route) => {
      if (call.minRevision) {
        m3.partition()
        m1.del('l/', { rangeEnd: 'l0' })
        vi.setSystemTime(Date.now() + 30_000)
      }
      return route()
    }
    await first.release()
    expect(await result).toMatchObject({ reason: 'lockLost' })
  })

  test.each([
    ['lock/lock', false, ['nearby 5+']],
    ['election/campaign', false, ['nearby 5+']],
    ['lock/lock', true, ['nearby 5+', 'quorum']],
  ])('%s needs a quorum only if its nearby read fails: %s', async (path, fails, expected) => {
    const { d, q, takeCalls } = setUp()
    const first = await q.lock('l')
    const waiting = d.ok(`/v3/${path}`, { name: b64('l') })
    await delay(500)
    expect(takeCalls()).toEqual(['write', 'write', 'nearby 4+'])
    d.intercept = async (call, route) =>
      fails && call.minRevision ? Errors.timeout().fields : route()
    await first.release()
    await waiting
    expect(takeCalls()).toEqual(expected)
  })
})
