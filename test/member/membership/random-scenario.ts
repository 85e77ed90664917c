/**
 * A randomized scenario in which members join and leave during writes, crashes, partitions and data
 * loss.
 */
import { expect } from 'vitest'
import { toU64 } from '../../../src/proto/int64.ts'
import { Role } from '../../../src/raft/index.ts'
import { callOutcome, requireOk } from '../../harness/call-errors.ts'
import { Cluster } from '../../harness/cluster.ts'
import type { ClusterMember, PendingResponse } from '../../harness/member.ts'
import { Prng } from '../../harness/prng.ts'
import {
  linearizable,
  memberAdd,
  memberList,
  memberPromote,
  memberRemove,
  put,
} from '../../harness/requests.ts'
import type { ICall } from '../../harness/sim-member.ts'
import { etcd } from '../../proto/generated/etcd.js'

/**
 * Runs the scenario. Fails if a term has two leaders, an acknowledged write is lost, or the members
 * disagree at the end.
 */
export function runMembershipScenario(size: number, seed: bigint): void {
  const c = new Cluster({ size, seed })
  const prng = new Prng(seed, 'membership')
  c.m1.put('a')
  const leaders = new Map<number, string>()
  c.afterEvent = ({ object, inspection: state }) => {
    if (state === null || state.uninitialized || state.role !== Role.Leader) return
    const other = leaders.get(state.term) ?? object
    if (other !== object)
      throw new Error(`${other} and ${object} are both leader in term ${state.term}`)
    leaders.set(state.term, object)
  }
  const puts: { readonly key: string; readonly pending: PendingResponse }[] = []
  let names = size
  let wipes = 1
  const randomMember = (): ClusterMember => {
    const up = c.members.filter((m) => m.up)
    return prng.pick(up.length > 0 ? up : c.members)
  }
  const send = (call: ICall): PendingResponse => randomMember().send({ timeoutMs: 7000, ...call })
  const ids = (): bigint[] =>
    [...new Set(c.members.map((m) => m.id))].filter((id) => id !== 0n).concat(77n)
  for (let step = 0; step < 60; step++) {
    const roll = prng.int(20)
    if (roll < 8) {
      const key = `k${puts.length + 1}`
      puts.push({ key, pending: send(put(key)) })
    } else if (roll < 11) {
      const peerURL = `http://m${++names}.weur:2380`
      const learner = prng.chance(0.4)
      send(memberAdd(peerURL, learner))
    } else if (roll === 11) send(memberPromote(prng.pick(ids())))
    else if (roll < 14) send(memberRemove(prng.pick(ids())))
    else if (roll < 17)
      (roll === 14 ? (c.leaderOrNull ?? randomMember()) : randomMember()).kill(prng.int(3000))
    else if (roll === 17) {
      const isolated = randomMember()
      const others = c.membersExcept(isolated)
      isolated.partition(others)
      c.loop.after(prng.int(4000), () => isolated.heal(others))
    } else if (roll === 18 && wipes > 0) {
      const restoring = c.members.slice(size).find((m) => m.inspection?.restoring)
      if (restoring !== undefined) {
        wipes--
        restoring.wipe()
      }
    } else randomMember().evict()
    c.run(prng.pick([1, 20, 150, 800, 3000]))
  }
  c.net.blocked.clear()
  for (const m of c.members) m.start()
  c.run(15_000)
  const list = requireOk(c.callWithFailover(memberList()))
  const { members } = etcd.MemberListResponse.decode(list.body ?? new Uint8Array(0))
  const present = c.members.filter((m) => members.some(({ ID }) => toU64(ID) === m.inspection?.id))
  expect(present.length).toBeGreaterThan(0)
  requireOk(c.callWithFailover(put('end')))
  // A read makes members that slept through the changes catch up.
  for (const m of present) m.tryCall({ ...linearizable, timeoutMs: 5000 })
  c.run(5000)
  const acknowledged = puts.filter(
    ({ pending: { response } }) => callOutcome(() => requireOk(response ?? null)) === 'ok',
  )
  const missing = present.flatMap((m) =>
    acknowledged.filter(({ key }) => !m.has(key)).map(({ key }) => `${key} at ${m.object}`),
  )
  expect(missing).toEqual([])
  expect(new Set(present.map((m) => m.inspection?.conf.voters.join())).size).toBe(1)
}
