/** Messages, history and rollback, over each transport to Quorate. */
import { afterAll, expect, test } from 'vitest'
import { sharedCluster } from '../../../../test/harness/shared-deployment.ts'
import { op } from '../../src/index.ts'
import { connectVia } from '../connect-via.ts'
import { rejection } from './rejection.ts'

const { url } = await sharedCluster()
const clients = [false, true].map((session) => ({
  session,
  q: connectVia({ url, session, prefix: `${session}/` }),
}))
afterAll(() => {
  for (const { q } of clients) q.close()
})

test.each(clients)('lists and undoes changes (session: $session)', async ({ q }) => {
  const all = { prefix: '' }
  const { revision } = await q.put('a', '1', { message: 'put' })
  await q.put('a', '2', { message: 'conditional', if: op.compare('a', 'value', '==', '1') })
  await q.txn().then(op.put('b', '3'), op.put('c', '4')).commit({ message: 'txn' })
  await q.delete('c', { message: 'delete' })

  const preview = await q.rollback(all, revision, { dryRun: true })
  expect(JSON.parse(JSON.stringify(preview)).changes).toMatchObject([
    { type: 'put', key: 'a', entry: { value: '1' }, previous: { value: '2' } },
    { type: 'delete', key: 'b', entry: null, previous: { value: '3' } },
  ])
  const outdated = q.rollback(all, revision, { ifUnchangedSince: revision + 1n })
  expect(await rejection(outdated)).toMatchObject({
    reason: 'rollbackConflict',
    outcome: 'not done',
  })
  const ifUnchangedSince = preview.revision
  const done = await q.rollback(all, revision, { ifUnchangedSince, message: 'undo' })
  expect(done).toEqual({ revision: revision + 4n, changed: true, changes: [], skipped: [] })
  expect((await q.getAll(all)).map((entry) => [entry.key, entry.text()])).toEqual([['a', '1']])

  const first = await q.history(all, { limit: 2 })
  const second = await q.history(all, { maxRevision: first.next ?? undefined })
  expect([...first.revisions, ...second.revisions].map(({ message }) => message)).toEqual([
    'undo',
    'delete',
    'txn',
    'conditional',
    'put',
  ])
  expect(second.next).toBe(null)
  expect(JSON.parse(JSON.stringify(first)).revisions[0]).toMatchObject({
    revision: String(done.revision),
    time: expect.any(Number),
    user: null,
    cause: 'rollback',
    restoredRevision: String(revision),
    changes: [{ key: 'a', previous: { value: '2' } }, { key: 'b' }],
  })
  const tooLong = await rejection(q.put('a', '', { message: 'x'.repeat(1025) }))
  expect(tooLong).toMatchObject({ reason: 'invalidMessage', outcome: 'not done' })
})
