import { expect, test } from 'vitest'
import { RESTORE_BLOCKS_REMOVED } from '../../../src/limits.ts'
import { quorate } from '../../../src/proto/generated/member.js'
import { callOutcome } from '../../harness/call-errors.ts'
import { Cluster } from '../../harness/cluster.ts'

const { Method, RestoreProgress, RestoreStep } = quorate.member
const SUPERSEDED = /^10 quorate: this restore was abandoned or superseded by another restore/

test('a superseded restore cannot start again, however late its call arrives', () => {
  const { m1 } = new Cluster({ created: false })
  const step = (id: number, fields: quorate.member.IRestoreStep): boolean => {
    const body = RestoreStep.encode({ ...fields, id: new Uint8Array(16).fill(id) }).finish()
    const response = m1.call({ method: Method.RESTORE, body })
    return RestoreProgress.decode(response.body ?? new Uint8Array(0)).more
  }
  const start = (id: number): boolean => step(id, { start: true })
  expect(start(1)).toBe(false)
  for (let write = 0; write <= RESTORE_BLOCKS_REMOVED; write++)
    step(1, { write, data: new Uint8Array(8) })
  // Deleting the first restore's blocks takes two slices, and its late call arrives in between.
  expect(start(2)).toBe(true)
  expect(callOutcome(() => start(1))).toMatch(SUPERSEDED)
  expect(start(2)).toBe(false)
  m1.evict()
  expect(callOutcome(() => start(1))).toMatch(SUPERSEDED)
  expect(callOutcome(() => step(1, { read: 0 }))).toMatch(SUPERSEDED)
  step(2, { write: 0, data: new Uint8Array(8) })
  expect(start(2)).toBe(false)
  expect(start(3)).toBe(false)
  for (const former of [1, 2]) expect(callOutcome(() => start(former))).toMatch(SUPERSEDED)
})
