import { expect, onTestFinished, test, vi } from 'vitest'
import { connect } from '../src/index.ts'
import { connectPassive } from '../src/internal/index.ts'

/** Returns the options for a fake server, and whether its last call of each path was passive. */
function server() {
  const passive: Record<string, boolean> = {}
  const kvs = [{ key: 'YQ==', create_revision: '2' }]
  const fetch = async (url: unknown, init?: RequestInit) => {
    const { quorate_passive = false, ID } = JSON.parse(String(init?.body))
    passive[String(url).split('/').at(-1) ?? ''] = quorate_passive
    const txn = { succeeded: true, responses: [{ response_range: { kvs } }] }
    const body = { header: { revision: '2' }, kvs, ID, TTL: '30', ...txn }
    return Response.json(String(url).endsWith('keepalive') ? { result: body } : body)
  }
  return { passive, options: { url: 'http://etcd.test', fetch } }
}

test.each([
  ['an app', false, connect],
  ['a tool', true, connectPassive],
])('the store calls of %s are passive: %s', async (_, expected, create) => {
  const { passive, options } = server()
  const q = create(options)
  await Promise.all([q.get('a'), q.put('a', '1'), q.delete('a'), q.tryLock('l')])
  q.close()
  const { range, put, deleterange, txn, grant } = passive
  expect([range, put, deleterange, txn, grant]).toEqual([...Array(4).fill(expected), false])
})

test("a lock holder's check of its key is passive", async () => {
  vi.useFakeTimers()
  onTestFinished(() => void vi.useRealTimers())
  const { passive, options } = server()
  const q = connect(options)
  await q.tryLock('l')
  await vi.advanceTimersByTimeAsync(15_000)
  q.close()
  expect(passive).toMatchObject({ txn: false, range: true })
})
