/** Tests that crash a member at successive points of a membership change. */
import { describe, expect, it } from 'vitest'
import { callOutcome } from '../../harness/call-errors.ts'
import { Cluster } from '../../harness/cluster.ts'
import { SEED } from '../../harness/seed.ts'

/**
 * Defines the tests for every `stride`-th crash point. The unit tests take a sample, and
 * test/integration/large/membership.test.ts takes them all.
 */
export function describeCrashPoints(stride: number): void {
  describeLeaderCrash(stride, SEED % stride)
  describeGrowAndShrink(stride, SEED % stride)
}

function describeLeaderCrash(stride: number, offset: number): void {
  describe('the leader crashes', () => {
    const steps = Array.from({ length: 30 }, (_, i) => i * 12).filter(
      (_, i) => i % stride === offset,
    )
    it.each(steps)('%s ms after each of a member add, promote and remove', (ms) => {
      const c = new Cluster({ seed: SEED + ms })
      c.m1.put('a')
      const crashSoon = (): void => {
        c.loop.after(ms, () => {
          c.leaderOrNull?.kill(4000)
        })
      }
      crashSoon()
      const id = c.add('m4', { learner: true })
      c.run(8000)
      const at = c.members.find((m) => m.up && m.name !== 'm4') ?? c.m1
      expect(at.listMembers().filter((m) => m.id === id)).toEqual([
        { id, name: 'm4', learner: true },
      ])
      crashSoon()
      // A retried promotion succeeds if the first attempt was applied. A newly elected leader does
      // not know the learner's progress yet.
      const promoted = callOutcome(() => c.promote(id))
      if (promoted.includes('in sync')) {
        c.run(3000)
        c.promote(id)
      } else expect(promoted).toBe('ok')
      c.run(8000)
      const removedId = c.m1.idOf('m2')
      crashSoon()
      c.remove(removedId, [c.m1, c.m3, c.m4])
      c.run(8000)
      c.m4.put('b')
      const names = c.m4.listMembers().map((m) => m.name)
      expect(names.sort()).toEqual(['m1', 'm3', 'm4'])
      expect(c.m4.has('a')).toBe(true)
    })
  })
}

function describeGrowAndShrink(stride: number, offset: number): void {
  describe('growing from one member to two and back', () => {
    // Crash after each event of the change, which loses whatever is not yet durable.
    it.each([
      ['the first', 'm1', 'm2'],
      ['the first', 'm1', 'm1'],
      ['the second', 'm2', 'm2'],
      ['the second', 'm2', 'm1'],
    ])(
      'keeps acknowledged writes and stays available if %s member crashes at any point (%s crashes, %s is removed)',
      (_, victim, removed) => {
        const gap = victim === 'm1' ? 1 : 2
        for (let step = 1 + offset * gap, more = true; more; step += stride * gap) {
          const c = new Cluster({ size: 1, seed: SEED + step - 1 })
          c.m1.put('a')
          more = crashDuring(c, step, victim, () =>
            expect(
              callOutcome(() => c.add('m2')),
              `added, step ${step}`,
            ).toBe('ok'),
          )
          c.run(4000)
          // A restarted member sleeps, so it takes a call to start the new member.
          c.m1.listMembers()
          c.run(4000)
          expect(
            callOutcome(() => c.m2.put('b')),
            `written, step ${step}`,
          ).toBe('ok')
          const id = c.m1.idOf(removed)
          const survivor = removed === 'm1' ? c.m2 : c.m1
          more =
            crashDuring(c, step, victim, () =>
              expect(
                callOutcome(() => c.remove(id)),
                `removed, step ${step}`,
              ).toBe('ok'),
            ) || more
          c.run(8000)
          expect(
            callOutcome(() => survivor.put('c')),
            `written alone, step ${step}`,
          ).toBe('ok')
          for (const key of ['a', 'b']) expect(survivor.has(key), `${key}, step ${step}`).toBe(true)
          expect(survivor.listMembers()).toHaveLength(1)
          c.dispose()
        }
      },
    )
  })
}

/**
 * Runs `action` and kills `name` for four seconds after `events` events on any member. Returns
 * false if the action finished first.
 */
function crashDuring(c: Cluster, events: number, name: string, action: () => void): boolean {
  let remaining = events
  c.afterEvent = () => {
    if (--remaining === 0)
      c.loop.after(0, () => c.members.findLast((m) => m.name === name)?.kill(4000))
  }
  action()
  c.run(3000)
  c.afterEvent = () => {}
  return remaining <= 0
}
