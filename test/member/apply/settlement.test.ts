import { expect, test } from 'vitest'
import { memberFromWire } from '../../../src/cluster/membership.ts'
import {
  applySettlement,
  departingMembers,
  type Settlement,
  settlementFromWire,
  settlementToWire,
} from '../../../src/member/apply/settlement.ts'
import { memberId } from '../../../src/types.ts'

const INITIAL = settlementFromWire({})
const REMOVED = { ...INITIAL, unconfirmed: [1, 2, 3].map((id) => memberFromWire({ id })) }

const expire = (state: Settlement, id: bigint) =>
  applySettlement(state, { kind: 'expireRemoval', member: memberId(id) })
const confirm = (state: Settlement, id: bigint) =>
  applySettlement(state, { kind: 'confirmRemoval', member: memberId(id) })
const ids = (members: Settlement['unconfirmed']) => members.map(({ id }) => id)

test('an entry about one removed member affects no other', () => {
  const expired = expire(expire(REMOVED, 1n), 2n)
  expect([ids(expired.unconfirmed), ids(departingMembers(expired))]).toEqual([[1n, 2n, 3n], [3n]])
  const confirmed = confirm(expired, 1n)
  expect([ids(confirmed.unconfirmed), confirmed.expired]).toEqual([[2n, 3n], [2n]])
})

test('a repeated or late entry changes nothing', () => {
  const state = confirm(expire(REMOVED, 1n), 2n)
  for (const next of [expire(state, 1n), expire(state, 2n), confirm(state, 2n)])
    expect(next).toBe(state)
})

test('the state survives encoding', () => {
  const state = applySettlement(expire(REMOVED, 2n), { kind: 'setCacheLifetime', lifetimeMs: 0 })
  expect(settlementFromWire(settlementToWire(state))).toEqual(state)
  expect(settlementFromWire(settlementToWire(INITIAL))).toEqual(INITIAL)
})
