import { expect, test } from 'vitest'
import { connect } from '../src/index.ts'

test('only a read that uses the count asks for it', async () => {
  const asked: boolean[] = []
  const fetch = async (_: unknown, init?: RequestInit) => {
    const { quorate_no_count } = JSON.parse(String(init?.body))
    asked.push(!quorate_no_count)
    const count = quorate_no_count ? '-1' : '7'
    return Response.json({ header: { revision: '2' }, kvs: [{ key: 'YQ==' }], count })
  }
  const q = connect({ url: 'http://etcd.test', fetch })
  const counts = []
  for (const options of [{}, { limit: 1 }, { limit: 1, count: true }])
    counts.push((await q.getAll({ prefix: 'a' }, options)).count)
  for await (const page of q.list({ prefix: 'a' }).pages()) counts.push(page.count)
  expect(asked).toEqual([false, false, true, false])
  expect(counts).toEqual([1, undefined, 7, undefined])
})
