/** Checks automatic compaction: what each one retains, and that an idle cluster has done them all. */
import type { Retention } from '../../src/member/index.ts'
import { PendingWrites } from '../../src/member/proposal/pending-writes.ts'
import { violated } from '../harness/faults.ts'
import type { SimNode } from '../harness/node.ts'
import type { WitnessedWrite } from './check/linear.ts'
import type { ClientWorld } from './client.ts'
import { INTERNAL_OP } from './history.ts'

/** How long an idle cluster may take to finish compacting, in milliseconds. */
const TIMEOUT_MS = 60_000

let current: AutoCompactions | null = null

const { addInternal } = PendingWrites.prototype
PendingWrites.prototype.addInternal = function (this: PendingWrites, write) {
  const { id, request, deadline } = write
  // A client's compaction has a deadline.
  if (request.kind === 'compaction' && deadline === Number.POSITIVE_INFINITY)
    current?.onProposed(id, request.revision)
  addInternal.call(this, write)
}

/** A member's revision, and the time on its own clock. */
interface Sample {
  readonly revision: number
  readonly time: number
}

export class AutoCompactions {
  private readonly world: ClientWorld
  private readonly retention: Retention | null
  private readonly samples = new Map<SimNode, Sample[]>()
  /** The request IDs of the compactions that members have proposed. */
  private readonly proposed = new Set<string>()

  constructor(world: ClientWorld, retention: Retention | null) {
    this.world = world
    this.retention = retention
    current = this
  }

  afterEvent(node: SimNode): void {
    if (this.retention?.mode !== 'periodic') return
    const seen = node.incarnation?.member?.inspect()
    if (seen === undefined || seen.restoring) return
    const samples = this.samples.get(node) ?? []
    this.samples.set(node, samples)
    const last = samples.at(-1)
    if (last?.revision !== seen.revision || node.now() < last.time)
      samples.push({ revision: seen.revision, time: node.now() })
  }

  /** Adds the compaction to the history, so that the checkers treat it like a client's. */
  onProposed(requestId: string, revision: number): void {
    const { world } = this
    const node = world.nodes.find(({ running }) => running)
    if (node === undefined) return
    if (!this.isDue(node, revision))
      violated(`${node.object} compacts at ${revision} despite ${JSON.stringify(this.retention)}`)
    const request = { kind: 'compact', revision, physical: false } as const
    world.history.push({ ...INTERNAL_OP, request, requestId, invoked: ++world.order })
    this.proposed.add(requestId)
  }

  private isDue(node: SimNode, revision: number): boolean {
    const { retention } = this
    if (retention === null) return false
    if (retention.mode === 'revision')
      return revision + retention.count === node.incarnation?.member?.inspect().revision
    const samples = this.samples.get(node) ?? []
    return samples.some((s) => s.revision >= revision && s.time <= node.now() - retention.ms)
  }

  /** Counts the automatic compactions in the log. */
  count(witness: readonly WitnessedWrite[]): void {
    const { length } = witness.filter((w) => w.error === null && this.proposed.has(w.requestId))
    const isPeriodic = this.retention?.mode === 'periodic'
    this.world.faults.hit(isPeriodic ? 'compacted periodically' : 'compacted by revision', length)
  }

  /** Waits until the members of an idle cluster have only the history that they must retain. */
  waitUntilDone(members: readonly SimNode[]): void {
    const { retention } = this
    const { loop } = this.world
    if (retention === null) return
    const retained = retention.mode === 'revision' ? retention.count : 0
    const isDone = (node: SimNode): boolean => {
      const seen = node.incarnation?.member?.inspect()
      return seen !== undefined && Math.max(seen.compactRevision, 0) >= seen.revision - retained
    }
    if (members.every(isDone)) return
    loop.run(loop.now + TIMEOUT_MS, () => members.every(isDone))
    const late = members.find((node) => !isDone(node))
    if (late !== undefined)
      violated(`${late.object} has not compacted after ${TIMEOUT_MS / 1000} idle seconds`)
  }
}
