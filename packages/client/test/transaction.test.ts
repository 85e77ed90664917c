import { expect, test } from 'vitest'
import { connect, op } from '../src/index.ts'

test('a nested transaction has the revision of the outermost one', async () => {
  const nested = (...responses: object[]) => ({
    response_txn: { header: {}, succeeded: true, responses },
  })
  const fetch = async () =>
    Response.json({ header: { revision: '3' }, succeeded: true, responses: [nested(nested())] })
  const q = connect({ url: 'http://etcd.test', fetch })
  const result = await q.txn().then(q.txn().then(q.txn())).commit()
  expect(result.results).toMatchObject([{ revision: 3n, results: [{ revision: 3n }] }])
})

/** Returns a client whose transactions get `body` as their response. Other calls are denied. */
function receiving(body: object, status = 200) {
  const fetch = async (url: string) =>
    url.endsWith('/kv/txn')
      ? Response.json({ header: { revision: '3' }, succeeded: true, ...body }, { status })
      : Response.json({ code: 7, message: 'etcdserver: permission denied' }, { status: 403 })
  return connect({ url: 'http://etcd.test', fetch })
}

test.each([[[]], [[{ response_put: {} }]]])('the results %j are not a count', async (responses) => {
  const counting = receiving({ responses }).increment('k')
  await expect(counting).rejects.toMatchObject({ code: 'INTERNAL', outcome: 'unknown' })
})

test('a count that a number cannot hold is not rounded', async () => {
  const q = receiving({ responses: [{ quorate_increment: { value: '9007199254740993' } }] })
  const error = { outcome: 'done', message: expect.stringContaining('9007199254740993') }
  await expect(q.increment('k', -1)).rejects.toMatchObject(error)
})

test('an increment that cannot be settled reports its value', async () => {
  const q = receiving({ responses: [{ quorate_increment: { value: '7' } }] })
  const error = { name: 'SettleError', outcome: 'done', revision: 3n, result: 7 }
  await expect(q.increment('k', 1, { settle: true })).rejects.toMatchObject(error)
})

test('a missing key beside an increment is not mistaken for etcd', async () => {
  const q = receiving({ code: 3, message: 'etcdserver: key not found' }, 400)
  const txn = q.txn().then(op.increment('k'), op.put('a', '', { keepTTL: true }))
  await expect(txn.commit()).rejects.toMatchObject({ reason: 'keyNotFound' })
})
