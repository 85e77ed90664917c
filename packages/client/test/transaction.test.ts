import { expect, test } from 'vitest'
import { connect } from '../src/index.ts'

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
