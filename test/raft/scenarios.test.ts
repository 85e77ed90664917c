/**
 * Replays scenarios for whole groups, checking every message and Ready. They are ported from
 * etcd-io/raft's interaction tests. Its two tests of asynchronous storage writes are omitted,
 * because a turn here is one synchronous transaction.
 */
import { readFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { Group, type Step } from './group.ts'

const SCENARIOS = {
  campaign: 'three voters elect the node that campaigns',
  'campaign-learner-must-vote':
    'a learner that has not yet seen its promotion casts the deciding vote',
  checkquorum: 'a leader without a quorum steps down, and votes are ignored during the lease',
  'confchange-disable-validation':
    'without validation, a second change can be proposed while one is unapplied',
  'confchange-v1-add-single': 'one voter becomes two in one step',
  'confchange-v1-remove-leader':
    'a leader that removed itself commits the remaining entries and does not step down',
  'confchange-v1-remove-leader-stepdown':
    'a leader that removed itself steps down when it applies the removal',
  'confchange-v2-add-double-auto':
    'two voters are added through an auto-leave joint configuration, then removed',
  'confchange-v2-add-double-implicit':
    'an implicit joint change of one voter is left automatically',
  'confchange-v2-add-single-auto': 'one voter is added without a joint configuration',
  'confchange-v2-add-single-explicit':
    'an explicit joint configuration lasts until it is explicitly left',
  'confchange-v2-replace-leader':
    'a leader is replaced through a joint configuration and a transfer',
  'confchange-v2-replace-leader-stepdown': 'a replaced leader steps down once it is removed',
  'forget-leader': 'a follower that forgets its leader can vote, and other roles ignore the call',
  'forget-leader-prevote-checkquorum':
    'a quorum that forgot its leader grants pre-votes during the lease',
  'forget-leader-read-only-lease-based':
    'a follower does not forget its leader if reads are lease-based',
  'heartbeat-resp-recovers-from-probing':
    'a peer that was reported unreachable recovers with a heartbeat response',
  'lagging-commit':
    'a follower behind a slow link learns of the commit without waiting for a heartbeat',
  prevote: 'a node with a shorter log is denied pre-votes and does not disrupt the group',
  'prevote-checkquorum': 'pre-votes are rejected or ignored while there is a leader',
  'probe-and-replicate': 'a new leader repairs the followers in figure 7 of the paper',
  'replicate-pause': 'a full window pauses appends until an acknowledgment arrives',
  'single-node': 'a single voter elects itself and commits',
  'slow-follower-after-compaction':
    'a follower that is behind the compacted log is sent a snapshot, then entries',
  'snapshot-succeed-via-app-resp': 'an acknowledgment ends the snapshot state',
  'snapshot-succeed-via-app-resp-behind':
    'an acknowledgment of an older snapshot within the log also ends the snapshot state',
}

describe('scenarios', () => {
  for (const [name, description] of Object.entries(SCENARIOS)) {
    test(`${name}: ${description}`, () => {
      const steps = JSON.parse(
        String(readFileSync(new URL(`scenarios/${name}.json`, import.meta.url))),
      ) as Step[]
      const group = new Group()
      steps.forEach((step, i) => {
        const seen = group.run(step.do)
        const at = `step ${i + 1}: ${JSON.stringify(step.do)}`
        if (step.see !== undefined) expect(seen, at).toEqual(step.see)
        else if (seen.some((s) => typeof s === 'string' && s.startsWith('!')))
          throw new Error(`${at}: ${seen}`)
      })
    })
  }
})
