/** Whom the edge polls for a settled write, and whose word it takes. The members are scripted. */
// @module-tag slow
import { expect, test, vi } from 'vitest'
import { MAX_MEMBERS, RETRY_AFTER_MS } from '../../../src/limits.ts'
import { quorate } from '../../../src/proto/generated/member.js'
import type { RoutingScope } from '../../../src/worker/routing/caller.ts'
import { currentMembers, sendToMember } from '../../../src/worker/routing/member-call.ts'
import { SettlePoll } from '../../../src/worker/routing/settle-poll.ts'
import { useJumpingClock } from '../../harness/timers.ts'

vi.mock('../../../src/worker/routing/member-call.ts')
useJumpingClock()

const { Method, SettleGoal, SettleStatus } = quorate.member
type Status = quorate.member.ISettleStatus
type Response = Status | 'lost' | 'overloaded'

const TIMEOUT_MS = 2500
const REGIONS = ['weur', 'oc', 'enam', 'sam']
const member = (id: number) => ({
  id,
  name: `m${id}`,
  object: `o${id}`,
  region: REGIONS[id - 1] ?? '',
})
const members = (...ids: number[]) => ids.map(member)
const REACHED: Status = { cluster: 7, reached: true, members: members(1, 2, 3) }
const BEHIND: Status = { ...REACHED, reached: false }
const TOMBSTONE: Status = { cluster: 7, removed: true, index: 99, members: members(1) }

/**
 * Runs a poll, starting from the members m1 to m3. `respond` gets a member's ID and the number of its
 * earlier polls. m1 admits the caller with `admitted`.
 */
async function poll(
  respond: (id: number, earlier: number) => Response | Promise<Response>,
  { admitted = BEHIND, caller = {} }: { admitted?: Status; caller?: Partial<RoutingScope> } = {},
) {
  const startedAt = Date.now()
  const sent: { id: number; at: number; timeoutMs: number }[] = []
  vi.mocked(currentMembers).mockReturnValue(members(1, 2, 3) as never)
  vi.mocked(sendToMember).mockImplementation(async (call, address) => {
    const id = Number(address.object.slice(1))
    const { name, region } = member(id)
    expect(call).toMatchObject({ method: Method.SETTLE_POLL, requireLeader: false })
    expect(address).toMatchObject({ name, region })
    const earlier = sent.filter((s) => s.id === id).length
    sent.push({ id, at: Date.now() - startedAt, timeoutMs: call.timeoutMs ?? 0 })
    const response = await respond(id, earlier)
    if (typeof response === 'string') return { kind: response }
    const body = SettleStatus.encode({ member: id, ...response }).finish()
    return { kind: 'responded', response: { body } } as never
  })
  const call = { body: SettleGoal.encode({ timeoutMs: TIMEOUT_MS }).finish(), requireLeader: true }
  const running = new SettlePoll(call, {} as never, { env: {}, ...caller } as RoutingScope)
  const { body } = await running.finish({
    body: SettleStatus.encode({ member: 1, ...admitted }).finish(),
  })
  const ms = Date.now() - startedAt
  const status = SettleStatus.decode(body ?? new Uint8Array(0))
  const count = sent.length
  await delay(10_000)
  expect([sent.length, vi.getTimerCount()]).toEqual([count, 0])
  return { status, confirmed: status.confirmed.map(Number), ms, sent, asked: sent.map((s) => s.id) }
}

const delay = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms))

test('ends as soon as every member has confirmed, and asks each one once', async () => {
  const slowly = (id: number) => delay(10 * id).then(() => REACHED)
  expect(await poll(slowly)).toMatchObject({ confirmed: [1, 2, 3], ms: 30, asked: [1, 2, 3] })
})

test('counts the response that admitted the caller', async () => {
  const respond = (id: number) => (id === 1 ? 'lost' : REACHED)
  expect(await poll(respond, { admitted: REACHED })).toMatchObject({ confirmed: [1, 2, 3], ms: 0 })
})

test('keeps asking every member that is missing', async () => {
  const respond = (id: number, earlier: number) => (id > 1 && earlier < 2 ? BEHIND : REACHED)
  const { confirmed, asked } = await poll(respond)
  expect([confirmed, asked.toSorted()]).toEqual([
    [1, 2, 3],
    [1, 2, 2, 2, 3, 3, 3],
  ])
})

test.each<[string, Status, Status]>([
  ['has reached the goal', { ...BEHIND, index: 9 }, { index: 1 }],
  ['has applied more', { ...REACHED, index: 8 }, { index: 9 }],
  ['belongs to a recovered cluster', { ...REACHED, index: 9 }, { generation: 1, index: 1 }],
])('takes the members from the one that %s, whenever it responds', async (_, old, ahead) => {
  for (const aheadMs of [10, 30]) {
    const { status, confirmed, asked } = await poll(async (id) => {
      await delay(id === 2 ? aheadMs : id === 1 ? 20 : 40)
      if (id === 2) return { ...REACHED, ...ahead, members: members(1, 2, 3, 4) }
      return id === 4 ? 'lost' : old
    })
    expect([status.members.length, confirmed.includes(4), asked.includes(4)]).toEqual([
      4,
      false,
      true,
    ])
  }
})

test('a recovered cluster is ahead even if it lacks the revision', async () => {
  const { status, confirmed } = await poll((id) =>
    id === 3 ? { ...BEHIND, generation: 2, cluster: 8 } : { ...REACHED, generation: 1 },
  )
  expect([status.reached, confirmed]).toEqual([false, []])
})

test('does not count another member at the same address', async () => {
  const respond = (id: number) => (id === 3 ? { ...REACHED, member: 9 } : REACHED)
  expect(await poll(respond)).toMatchObject({ confirmed: [1, 2], ms: TIMEOUT_MS })
})

test('a tombstone confirms once, but does not decide who counts', async () => {
  const { status, confirmed, asked } = await poll((id) => (id === 3 ? TOMBSTONE : BEHIND))
  expect([status.members.length, confirmed]).toEqual([3, [3]])
  expect(asked.filter((id) => id === 3)).toEqual([3])
  expect(asked.filter((id) => id === 2).length).toBeGreaterThan(1)
})

test('polls only the most recently removed members, but counts them all', async () => {
  const ids = Array.from({ length: MAX_MEMBERS + 1 }, (_, i) => 10 + i)
  const status = { ...REACHED, departing: members(...ids) }
  const { confirmed, ms } = await poll((id) => (id < 10 ? status : TOMBSTONE))
  expect([confirmed, ms]).toEqual([[1, 2, 3, ...ids.slice(1)], TIMEOUT_MS])
})

test('starts with the farthest member', async () => {
  const cf = { latitude: '48.9', longitude: '2.4' }
  expect((await poll(() => REACHED, { caller: { cf } })).asked).toEqual([2, 3, 1])
})

test('asks again at once after a held poll, and otherwise backs off', async () => {
  vi.spyOn(Math, 'random').mockReturnValue(0.5)
  const { sent } = await poll((id) =>
    id === 1 ? delay(1000).then(() => BEHIND) : id === 2 ? 'overloaded' : 'lost',
  )
  vi.restoreAllMocks()
  const pollsOf = (id: number) => sent.filter((s) => s.id === id)
  expect(pollsOf(1)).toMatchObject([
    { at: 0, timeoutMs: 1000 },
    { at: 1000, timeoutMs: 1000 },
    { at: 2000, timeoutMs: 500 },
  ])
  expect(pollsOf(2).map(({ at }) => at)).toEqual([0, RETRY_AFTER_MS, 2 * RETRY_AFTER_MS])
  expect(pollsOf(3).map(({ at }) => at)).toEqual([0, 25, 125, 525, 1150, 1775, 2400])
})

test.each([0, 100])('stops if the caller disconnects after %i ms', async (ms) => {
  const controller = new AbortController()
  if (ms === 0) controller.abort()
  else setTimeout(() => controller.abort(), ms)
  expect(await poll(() => 'lost', { caller: { signal: controller.signal } })).toMatchObject({ ms })
})
