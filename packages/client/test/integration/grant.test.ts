/** Calls that send a lease grant and a write together: writes with `ttl`, `tryLock` and `lock`. */
import { afterAll, afterEach, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import { type Client, connect, op } from '../../src/index.ts'
import { LeaseGrant, LeaseTimeToLive } from '../../src/rpc.ts'
import { clusters, type Server } from './servers.ts'

/** Intercepts a request. `send` forwards it to the server. */
type Interceptor = (send: () => Promise<Response>) => Promise<Response>
type Kind = 'grant' | 'write' | 'revoke'

const KINDS: Readonly<Record<string, Kind>> = {
  grant: 'grant',
  put: 'write',
  txn: 'write',
  revoke: 'revoke',
}
const HOUR = 3600
const never = (): Promise<never> => new Promise(() => {})

afterEach(() => void vi.restoreAllMocks())

describe.each(clusters)('$name', ({ name, start }) => {
  let server: Server
  let q: Client
  beforeAll(async () => {
    server = await start()
    q = connect({ url: server.url })
  })
  afterAll(() => {
    q.close()
    return server.stop()
  })

  /**
   * Returns a client whose requests reach the server in a fixed order. The `first` kind is held
   * until the other has been sent as well, so a client that sends them in turn would hang.
   */
  function racing(first: 'grant' | 'write', interceptors: { [_ in Kind]?: Interceptor } = {}) {
    const sent: Kind[] = []
    let leaseId = 0n
    const bothSent = Promise.withResolvers<void>()
    const firstApplied = Promise.withResolvers<void>()
    const client = connect({
      url: server.url,
      timeout: 60_000,
      fetch: async (url, init) => {
        const kind = KINDS[url.split('/').at(-1) ?? '']
        if (kind === undefined) return fetch(url, init)
        if (kind === 'grant') leaseId = BigInt(JSON.parse(String(init.body)).ID)
        if (sent.push(kind) === 2) bothSent.resolve()
        await (kind === first ? bothSent : firstApplied).promise
        const send = () => fetch(url, init).finally(firstApplied.resolve)
        return interceptors[kind]?.(send) ?? send()
      },
    })
    onTestFinished(() => client.close())
    const lease = () => q.call(LeaseTimeToLive, { ID: leaseId })
    return { client, sent, lease, hasLease: async () => (await lease()).TTL >= 0n }
  }

  /** Drops the response to the first request. */
  function losingFirstResponse(): Interceptor {
    let count = 0
    return async (send) => {
      const response = await send()
      if (count++ === 0) throw new TypeError('read ECONNRESET')
      return response
    }
  }

  describe.each([
    ['grant', ['grant', 'write']],
    ['write', ['grant', 'write', 'write']],
  ] as const)('if the %s arrives first', (first, requests) => {
    test('put attaches the key to a lease with its TTL, and writes it once', async () => {
      const key = `put-${first}`
      await q.put(key, 'old')
      const { client, sent, lease } = racing(first)
      const { previous } = await client.put(key, 'new', { ttl: HOUR, previous: true })
      const { ID, grantedTTL } = await lease()
      expect([sent, previous?.text(), grantedTTL]).toEqual([requests, 'old', 3600n])
      expect(await q.get(key)).toMatchObject({ lease: ID, version: 2 })
    })

    test('put checks its condition, and revokes the lease before it fails', async () => {
      const key = `if-${first}`
      const options = { ttl: HOUR, if: op.compare(key, 'version', '==', 0) }
      await racing(first).client.put(key, 'ann', options)
      const { client, sent, hasLease } = racing(first)
      await expect(client.put(key, 'bob', options)).rejects.toMatchObject({
        code: 'FAILED_PRECONDITION',
        outcome: 'not done',
      })
      expect([sent, await hasLease()]).toEqual([['grant', 'write', 'revoke'], false])
      expect(await q.get(key).text()).toBe('ann')
    })

    test('txn and stm send one grant for a TTL, together with the write', async () => {
      const keys = [`a-${first}`, `b-${first}`]
      const [txn, stm] = [racing(first), racing(first)]
      await txn.client
        .txn()
        .then(...keys.map((key) => op.put(key, '', { ttl: HOUR })))
        .commit()
      await stm.client.stm((tx) => keys.map((key) => tx.put(key, '', { ttl: HOUR })))
      expect([txn.sent, stm.sent]).toEqual([requests, requests])
    })

    test.each(['tryLock', 'lock'] as const)('%s acquires a free lock', async (method) => {
      const { client, sent } = racing(first)
      await using lock = await client[method](`free-${first}`)
      expect(sent).toEqual(requests)
      expect(await q.get(`free-${first}/${lock?.lease.id.toString(16)}`)).toMatchObject({
        lease: lock?.lease.id,
        createRevision: lock?.fence,
      })
    })

    test('a failed tryLock writes no key, and revokes its lease afterward', async () => {
      await using held = await q.lock(`held-${first}`)
      const returned = Promise.withResolvers<void>()
      const { client, sent, hasLease } = racing(first, {
        grant: (send) => send().finally(() => returned.promise),
      })
      expect(await client.tryLock(`held-${first}`, { ttl: HOUR })).toBeNull()
      expect([sent, client.revision]).toEqual([['grant', 'write'], held.fence])
      await expect.poll(hasLease).toBe(true)
      returned.resolve()
      await expect.poll(hasLease).toBe(false)
    })

    test.runIf(name === 'Quorate')('lost responses do not apply a write twice', async () => {
      const key = `lost-${first}`
      const lossy = () =>
        racing(first, { grant: losingFirstResponse(), write: losingFirstResponse() }).client
      await lossy().put(key, '', { ttl: HOUR })
      expect(await q.get(key)).toMatchObject({ version: 1 })
      await using lock = await lossy().tryLock(key)
      const queue = await q.getAll({ prefix: `${key}/` })
      expect(queue.map(({ revision }) => revision)).toEqual([lock?.fence])
    })
  })

  test('a key with a TTL expires while its client is still open', async () => {
    const { revision } = await q.put('expires', '', { ttl: 2 })
    for await (const _ of await q.watch('expires', { startRevision: revision, only: 'delete' }))
      break
    expect(await q.get('expires')).toBeNull()
  })

  test('a transaction revokes only the lease of the other branch, and does not wait', async () => {
    const returned = Promise.withResolvers<void>()
    const { client, sent, hasLease } = racing('grant', {
      revoke: (send) => returned.promise.then(send),
    })
    const put = (ttl: number) => op.put('branch', 'kept', { ttl })
    await client
      .txn()
      .then(
        client
          .txn()
          .then(put(HOUR))
          .else(put(2 * HOUR)),
      )
      .commit()
    await expect.poll(hasLease).toBe(true)
    returned.resolve()
    await expect.poll(hasLease).toBe(false)
    expect(sent.filter((kind) => kind === 'revoke')).toHaveLength(1)
    expect(await q.get('branch').text()).toBe('kept')
  })

  test('stm grants nothing to keep the expiry of a key that it has read', async () => {
    await q.put('window', '', { ttl: HOUR })
    const fetch = vi.fn(globalThis.fetch)
    await connect({ url: server.url, fetch }).stm(async (tx) => {
      await tx.get('window')
      tx.put('window', '', { ttl: HOUR, keepTTL: true })
    })
    expect(fetch.mock.calls.filter(([url]) => String(url).includes('/lease/'))).toEqual([])
  })

  test('if the lease expires before the write arrives, put grants another', async () => {
    let writes = 0
    const { client, lease } = racing('grant', {
      async write(send) {
        if (writes++ === 0) await expect.poll(async () => (await lease()).grantedTTL).toBe(0n)
        return send()
      },
    })
    const { revision } = await client.put('late', 'written', { ttl: 1 })
    expect(await q.get('late', { revision }).text()).toBe('written')
  })

  test('put reports why the lease was not granted', async () => {
    await expect(q.put('too-long', '', { ttl: 10_000_000_000 })).rejects.toMatchObject({
      code: 'OUT_OF_RANGE',
      outcome: 'not done',
    })
    expect(await q.get('too-long')).toBeNull()
  })

  /** Returns a signal, and an interceptor that aborts it once the request has been applied. */
  function abortingAfterSend() {
    const controller = new AbortController()
    const write: Interceptor = async (send) => {
      await send()
      controller.abort()
      return never()
    }
    return { signal: controller.signal, write }
  }

  test('a put with an unknown outcome keeps its lease, and so its key', async () => {
    const { signal, write } = abortingAfterSend()
    const { client, sent } = racing('grant', { write })
    await expect(client.put('unknown', 'kept', { ttl: HOUR, signal })).rejects.toMatchObject({
      code: 'CANCELLED',
      outcome: 'unknown',
    })
    expect([await q.get('unknown').text(), sent]).toEqual(['kept', ['grant', 'write']])
  })

  test('an aborted lock call does not wait for its grant, but leaves the queue after it', async () => {
    const { signal, write } = abortingAfterSend()
    const returned = Promise.withResolvers<void>()
    const grant: Interceptor = (send) => send().finally(() => returned.promise)
    const { client } = racing('grant', { grant, write })
    await expect(client.lock('aborted', { ttl: HOUR, signal })).rejects.toMatchObject({
      code: 'CANCELLED',
    })
    expect(await q.count({ prefix: 'aborted/' })).toBe(1)
    returned.resolve()
    await expect.poll(() => q.count({ prefix: 'aborted/' })).toBe(0)
  })

  test('a call with an aborted signal sends nothing', async () => {
    const { client, sent } = racing('grant')
    const options = { ttl: HOUR, signal: AbortSignal.abort() }
    const error = { code: 'CANCELLED', outcome: 'not done' }
    await expect(client.put('unsent', '', options)).rejects.toMatchObject(error)
    await expect(client.tryLock('unsent', options)).rejects.toMatchObject(error)
    expect(sent).toEqual([])
  })

  test('if the lease ID is taken, the call fails and leaves that lease alone', async () => {
    const ID = 0x1234n
    await q.call(LeaseGrant, { ID, TTL: 3600n })
    await q.put('theirs/1234', '', { lease: ID })
    const random = crypto.getRandomValues.bind(crypto)
    vi.spyOn(crypto, 'getRandomValues').mockImplementation((array) =>
      array instanceof BigUint64Array ? array.fill(ID << 1n) : random(array),
    )
    const taken = { code: 'FAILED_PRECONDITION', message: 'etcdserver: lease already exists' }
    await expect(q.tryLock('ours')).rejects.toMatchObject(taken)
    await expect(q.lock('theirs')).rejects.toMatchObject(taken)
    expect(await q.tryLock('theirs')).toBeNull()
    const unmet = op.compare('ours', 'version', '>', 0)
    await expect(q.put('ours', '', { ttl: 5, if: unmet })).rejects.toThrow('condition is false')
    const { keys } = await q.call(LeaseTimeToLive, { ID, keys: true })
    expect(keys.map((key) => Buffer.from(key).toString())).toEqual(['theirs/1234'])
    await expect(q.put('ours', '', { ttl: 5 })).rejects.toMatchObject({
      ...taken,
      outcome: 'unknown',
    })
  })
})
