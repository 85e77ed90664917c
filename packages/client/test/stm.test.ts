/** `stm` against the real edge and a real member, with a second client that interferes. */
import { expect, test } from 'vitest'
import { Deployment, LOCAL_ORIGIN } from '../../../test/worker/deployment.ts'
import { connect } from '../src/index.ts'

function setUp() {
  const deployment = Deployment.single()
  const fetch = (url: unknown, init?: RequestInit) => deployment.fetch(String(url), init)
  return { q: connect({ url: LOCAL_ORIGIN, fetch }), other: connect({ url: LOCAL_ORIGIN, fetch }) }
}

test.each([
  { change: 'changed', before: 'a', after: 'b' },
  { change: 'created', before: undefined, after: 'b' },
  { change: 'deleted', before: 'a', after: undefined },
])('runs again if a key is $change after it was read', async ({ before, after }) => {
  const { q, other } = setUp()
  if (before) await q.put('source', before)
  const seen: (string | undefined)[] = []
  await q.stm(async (tx) => {
    const value = (await tx.get('source'))?.text()
    if (seen.length === 0) await (after ? other.put('source', after) : other.delete('source'))
    seen.push(value)
    tx.put('copy', value ?? 'none')
  })
  expect(seen).toEqual([before, after])
  const copy = await other.get('copy')
  expect([copy?.text(), Number(copy?.version)]).toEqual([after ?? 'none', 1])
})

test('each attempt reads at one revision, and the result is current', async () => {
  const { q, other } = setUp()
  await q.put('a', 'old')
  await q.put('b', 'old')
  const seen: string[] = []
  const result = await q.stm(async (tx) => {
    const a = await tx.get('a')
    if (seen.length === 0) await Promise.all([other.put('a', 'new'), other.put('b', 'new')])
    const b = await tx.get('b')
    seen.push(`${a?.text()} ${b?.text()}`)
    return seen.at(-1)
  })
  expect([seen, result]).toEqual([['old old', 'new new'], 'new new'])
})

test('a function sees its own writes, and commits none if it throws', async () => {
  const { q } = setUp()
  const call = q.stm(async (tx) => {
    tx.put('a', 'buffered')
    throw new Error((await tx.get('a'))?.text())
  })
  await expect(call).rejects.toThrow(new Error('buffered'))
  expect(await q.get('a')).toBeNull()
})
