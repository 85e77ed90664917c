/**
 * Normally a leader must not directly commit an entry from an earlier term. This file tests the
 * only exception: a removed member has reported that exact entry as committed.
 */
import { expect, test } from 'vitest'
import { quorate } from '../../../src/proto/generated/member.js'
import type { SimNode } from '../../harness/node.ts'
import type { Inspection } from '../../harness/sim-member.ts'
import { StepChecker } from './steps.ts'

const FOLLOWER = 0
const LEADER = 2
const OLD_TERM = 5
const EMPTY = new Uint8Array(0)

/** Creates one member of a group of three, with a fully durable log. */
function newNode(id: bigint): { readonly node: SimNode; show(commit: number, role: number): void } {
  const disk = { issued: 0, durable: 0 }
  let seen: Inspection
  const node = {
    object: `m${id}`,
    incarnationCount: 1,
    wiped: false,
    removed: false,
    disk,
    incarnation: { member: { inspect: () => seen } },
  }
  const show = (commit: number, role: number): void => {
    disk.issued = ++disk.durable
    seen = {
      uninitialized: false,
      cluster: 1n,
      restoredFrom: null,
      id,
      term: role === LEADER ? OLD_TERM + 1 : OLD_TERM,
      vote: 0n,
      role,
      leader: 0n,
      commit,
      applied: 1,
      written: 0,
      firstIndex: 1,
      lastIndex: 4,
      revision: 1,
      compactRevision: 0,
      firstFormat: 2,
      restoring: false,
      conf: { voters: [1n, 2n, 3n], learners: [] },
      membership: { version: 1, ids: [1n, 2n, 3n], text: 'three' },
      removedMember: false,
      termOf: (i) => (i === 0 ? 0 : OLD_TERM),
      entryAt: () => ({ type: 0, data: EMPTY }),
      appended: () => null,
      hashKV: () => null,
      history: () => [],
      flush: () => {},
      longWork: null,
      checkingCorruption: false,
      shortLeases: 0,
      dataBytes: () => null,
      isWarm: false,
      alarms: [],
      safeModeIndex: null,
      watchesSynced: true,
      holdsMessages: false,
    }
  }
  return { node: node as unknown as SimNode, show }
}

test.each([
  ['that entry', 'm1', 3, OLD_TERM, true],
  ['no entry', '', 0, 0, false],
  ['the previous entry', 'm1', 2, OLD_TERM, false],
  ['the next entry', 'm1', 4, OLD_TERM, false],
  ['a different entry at that index', 'm1', 3, OLD_TERM - 1, false],
  ['that entry to another member', 'm2', 3, OLD_TERM, false],
])(
  'checks the commit of an earlier term’s entry after a removed member reports %s',
  (_, recipient, index, term, isAllowed) => {
    const checker = new StepChecker()
    const nodes = [1n, 2n, 3n].map(newNode)
    for (const { node, show } of nodes) {
      show(1, FOLLOWER)
      checker.afterEvent(node)
      checker.afterDurable(node)
    }
    const [leader] = nodes
    const removed = { ...newNode(4n).node, removed: true } as SimNode
    if (leader === undefined) return
    leader.show(1, LEADER)
    checker.afterEvent(leader.node)
    if (recipient !== '')
      checker.onSend(
        removed,
        recipient,
        quorate.member.PeerResponse.encode({ removedMember: { index, term } }).finish(),
        'response',
      )
    leader.show(3, LEADER)
    const commit = () => checker.afterEvent(leader.node)
    if (isAllowed) expect(commit).not.toThrow()
    else expect(commit).toThrow(/committed entry 3 of term 5 by counting/)
  },
)
