/**
 * Plays the deployment's owner, who finalizes an upgrade once every member runs the new code. This
 * changes the format in the middle of a run, under load and faults.
 */

import { decodeTxn } from '../../src/etcd/convert.ts'
import type { Member } from '../../src/member/member.ts'
import { incrementsOf } from '../../src/mvcc/index.ts'
import { quorate } from '../../src/proto/generated/member.js'
import type { SimMember } from '../harness/sim-member.ts'
import { NEXT_FORMAT } from './limits.ts'

/** Treats increments as a feature of the next format, as an edge of that release would. */
function withMinFormat(call: quorate.member.ICall): quorate.member.ICall {
  if (call.method !== quorate.member.Method.TXN || !call.body) return call
  return incrementsOf(decodeTxn(call.body)).length > 0 ? { ...call, minFormat: NEXT_FORMAT } : call
}

/**
 * Wraps a member so that it raises the format once `isUpgraded` returns true. The admin API's call
 * joins a batch from a client, which adds no events to the simulation.
 */
export function withFinalize(sim: SimMember, member: Member, isUpgraded: () => boolean): SimMember {
  let isPending = false
  const calls: SimMember['calls'] = (incoming, reply) => {
    const batch = incoming.map(withMinFormat)
    const flags = member.engine?.flags
    if (flags === undefined || flags.format >= flags.maxFormat || isPending || !isUpgraded())
      return sim.calls(batch, reply)
    isPending = true
    const body = quorate.member.FormatChange.encode({ format: flags.maxFormat }).finish()
    const raise = { method: quorate.member.Method.RAISE_FORMAT, body, timeoutMs: 3000 }
    sim.calls([...batch, raise], (i, response) => {
      if (i < batch.length) reply(i, response)
      else isPending = false
    })
  }
  return { ...sim, calls }
}
