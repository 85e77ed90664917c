/** A mirror's `onChange` in a Worker, without a cluster. */
// @module-tag slow
import { expect, test, vi } from 'vitest'
import { b64, bytes } from '../../../test/harness/encoding.ts'
import { connect } from '../src/index.ts'
import { BlockedWebSocket, useVirtualTime } from './scripted.ts'

vi.mock('../src/transport/caller.ts', async (original) => ({
  ...(await original<object>()),
  isWorker: true,
}))
useVirtualTime()

test('reports an empty prefix, and can be read for a change that follows a stall', async () => {
  const { readable, writable } = new TransformStream()
  const writer = writable.getWriter()
  const send = (result: object) => void writer.write(bytes(`${JSON.stringify({ result })}\n`))
  const fetch = async (url: string) =>
    url.endsWith('/watch') ? new Response(readable) : Response.json({ header: { revision: 1 } })
  const q = connect({ url: 'http://etcd.test', WebSocket: BlockedWebSocket, fetch })
  const sizes: number[] = []
  const mirror = await q.mirror('a', { onChange: () => sizes.push(mirror.size) })
  send({ header: { revision: 1 }, created: true })
  await vi.advanceTimersByTimeAsync(100)
  expect(sizes).toEqual([0])

  // The change arrives before the mirror's overdue timer has run.
  vi.setSystemTime(Date.now() + 11_000)
  send({ header: { revision: 2 }, events: [{ kv: { key: b64('a'), mod_revision: 2 } }] })
  await vi.advanceTimersByTimeAsync(100)
  expect(sizes).toEqual([0, 1])
  q.close()
})
