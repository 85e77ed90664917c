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
export function course(size: number, seed: bigint): void {
  const c = new Cluster({ size, seed })
  const prng = new Prng(seed, 'membership')
  c.m1.put('a')
  const leaders = new Map<number, string>()
  c.afterEvent = ({ object, inspection: seen }) => {
    if (seen === null || seen.uninitialized || seen.role !== Role.Leader) return
    const other = leaders.get(seen.term) ?? object
    if (other !== object)
      throw new Error(`${other} and ${object} are both leader in term ${seen.term}`)
    leaders.set(seen.term, object)
  }
  const puts: { readonly key: string; readonly pending: PendingResponse }[] = []
  let names = size
  let wipes = 1
  const anyone = (): ClusterMember => {
    const up = c.members.filter((m) => m.up)
    return prng.pick(up.length > 0 ? up : c.members)
  }
  const begin = (call: ICall): PendingResponse => anyone().send({ timeoutMs: 7000, ...call })
  const ids = (): bigint[] =>
    [...new Set(c.members.map((m) => m.id))].filter((id) => id !== 0n).concat(77n)
  for (let step = 0; step < 60; step++) {
    const dice = prng.int(20)
    if (dice < 8) {
      const key = `k${puts.length + 1}`
      puts.push({ key, pending: begin(put(key)) })
    } else if (dice < 11) {
      const peerURL = `http://m${++names}.weur:2380`
      const learner = prng.chance(0.4)
      begin(memberAdd(peerURL, learner))
    } else if (dice === 11) begin(memberPromote(prng.pick(ids())))
    else if (dice < 14) begin(memberRemove(prng.pick(ids())))
    else if (dice < 17) (dice === 14 ? (c.leaderOrNull ?? anyone()) : anyone()).kill(prng.int(3000))
    else if (dice === 17) {
      const cut = anyone()
      const others = c.membersExcept(cut)
      cut.partition(others)
      c.loop.after(prng.int(4000), () => cut.heal(others))
    } else if (dice === 18 && wipes > 0) {
      const shown = c.members.slice(size).find((m) => m.inspection?.restoring)
      if (shown !== undefined) {
        wipes--
        shown.wipe()
      }
    } else anyone().evict()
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
