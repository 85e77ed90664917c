/** Checks how far behind a member or an app is when it presents data as fresh. */
import { decodeCachedCopy } from '../../../src/etcd/cache.ts'
import { decode, encode } from '../../../src/etcd/codec.ts'
import { CLOCK_LAG_MS, CLOCK_STEP_MS, FRESH_MS } from '../../../src/limits.ts'
import { quorate } from '../../../src/proto/generated/member.js'
import { bytes } from '../../harness/encoding.ts'
import { type FaultCounts, violated } from '../../harness/faults.ts'
import type { Loop } from '../../harness/loop.ts'
import type { SimNode } from '../../harness/node.ts'
import type { ICall, SimMember } from '../../harness/sim-member.ts'
import { Objects, type ObjectsWorld } from '../deployment/objects.ts'
import { SLOW_CLOCK } from './app.ts'

const { RANGE } = quorate.member.Method

/** A member always notices when its clock is set back this far. */
export const LARGE_STEP_MS = 3_600_000

const REFRESH: ICall = {
  method: RANGE,
  body: encode('RangeRequest', { key: bytes('probe'), serializable: true, quorateCache: {} }),
}

export class FreshnessChecker {
  private readonly loop: Loop
  private readonly faults: FaultCounts
  /** When each revision was first visible at any member, in order. */
  private readonly history: { readonly at: number; readonly revision: number }[] = []
  /** The highest revision that each object has served as fresh. */
  private readonly served = new Map<SimNode, number>()
  /** When each object's clock was last set back by so little that it may not notice. */
  private readonly smallSteps = new Map<SimNode, number>()
  /** The highest revision that has settled. */
  private settled = 0

  constructor(loop: Loop, faults: FaultCounts) {
    this.loop = loop
    this.faults = faults
  }

  get latestRevision(): number {
    return this.history.at(-1)?.revision ?? 0
  }

  /** Returns a deployment's objects, whose refreshes are all checked. */
  watchObjects(world: ObjectsWorld, drawClockRate: () => number): Objects {
    const objects: Objects = new Objects({
      ...world,
      createMember: (ports, object, ...rest) =>
        this.watch(world.createMember(ports, object, ...rest), () => objects.object(object, '')),
      onCreated: (node) => {
        node.clockRate = drawClockRate()
      },
      afterEvent: (node) => this.observe(node),
    })
    return objects
  }

  /** From now on, no member may serve an earlier revision as fresh, even if no app calls it. */
  onSettled(revision: bigint): void {
    this.settled = Math.max(this.settled, Number(revision))
  }

  private observe(node: SimNode): void {
    const { incarnation } = node
    const seen = incarnation?.member?.inspect()
    if (!incarnation || seen === undefined || seen.uninitialized || seen.restoring) return
    const { revision } = seen
    if (revision <= this.latestRevision) return
    // With one-round commits, a follower applies an entry in the turn that stores it. If it crashes
    // before that turn is durable, the entry was never committed, and nobody has seen it.
    node.whenDurable(incarnation, () => {
      if (revision > this.latestRevision) this.history.push({ at: this.loop.now, revision })
    })
  }

  /** Sets a clock back by up to CLOCK_STEP_MS, unless an earlier step still counts. */
  stepBack(node: SimNode, fraction: number): void {
    if (this.hasSmallStep(node)) return
    this.smallSteps.set(node, this.loop.now)
    node.jump(-fraction * CLOCK_STEP_MS)
    this.faults.hit('clock jump backward')
  }

  private hasSmallStep(node: SimNode): boolean {
    const at = this.smallSteps.get(node) ?? Number.NEGATIVE_INFINITY
    return this.loop.now - at < 2 * (FRESH_MS + CLOCK_STEP_MS)
  }

  /** Wraps a member, to check each refresh that it serves as fresh. */
  private watch(member: SimMember, nodeOf: () => SimNode): SimMember {
    const calls: SimMember['calls'] = (batch, reply) => {
      const node = nodeOf()
      const boundMs = FRESH_MS + (this.hasSmallStep(node) ? CLOCK_STEP_MS : 0)
      // One millisecond is lost to rounding.
      const due = this.revisionAt(this.loop.now - (boundMs + 1) / node.clockRate)
      const served = this.served.get(node) ?? 0
      const { settled } = this
      member.calls(batch, (i, response) => {
        reply(i, response)
        const { method, body } = batch[i] ?? {}
        if (method !== RANGE || !body || decodeCachedCopy(body) === null || !response.body) return
        if (response.stale) return this.faults.hit('stale refresh')
        const revision = Number(decode('RangeResponse', response.body).header?.revision)
        if (revision < due)
          violated(`${node.object} served revision ${revision} as fresh, long after ${due}`)
        if (revision < settled)
          violated(`${node.object} served revision ${revision} as fresh after ${settled} settled`)
        if (revision < served)
          violated(`${node.object} served revision ${revision} as fresh after ${served}`)
        this.served.set(node, Math.max(revision, this.served.get(node) ?? 0))
      })
    }
    return { ...member, calls }
  }

  /** Sends a refresh directly to an object, whether or not the edge would choose it. */
  probe(node: SimNode, onResponse = (_isFresh: boolean): void => {}): void {
    node.call([REFRESH], (_, response) =>
      onResponse(response !== null && !response.code && !response.stale),
    )
  }

  /** Sends a refresh that the edge has sent to another member first. */
  hedge(node: SimNode): void {
    node.call([{ ...REFRESH, hedge: true }], () => {})
  }

  /** Reports whether an object has served the latest revision as fresh. */
  isUpToDate(node: SimNode): boolean {
    return this.served.get(node) === this.latestRevision
  }

  /** Checks a read that an app did not mark as stale. No copy outlives `lifetimeMs`. */
  checkRead(reader: string, startedAt: number, revision: bigint, lifetimeMs: number): void {
    const due = this.revisionAt(
      startedAt - (FRESH_MS + CLOCK_STEP_MS + lifetimeMs + CLOCK_LAG_MS + 2) / SLOW_CLOCK,
    )
    if (revision < due) violated(`${reader} read revision ${revision} as fresh, long after ${due}`)
  }

  private revisionAt(time: number): number {
    return this.history.findLast(({ at }) => at <= time)?.revision ?? 0
  }
}
