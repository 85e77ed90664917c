/**
 * Fills a small storage quota, and recovers as the owner would: delete, compact, disarm. Meanwhile a
 * model decides for each write whether its member must admit it.
 */
import { Errors } from '../../src/errors/index.ts'
import { AlarmType } from '../../src/etcd/maintenance.ts'
import { QUOTA_REFRESH_BYTES, QUOTA_REFRESH_MS } from '../../src/limits.ts'
import { estimateCost } from '../../src/member/apply/cost.ts'
import { Quota } from '../../src/member/proposal/quota.ts'
import { violated } from '../harness/faults.ts'
import type { SimNode } from '../harness/node.ts'
import type { Prng } from '../harness/prng.ts'
import type { Alarms } from './alarms.ts'
import { Client, type ClientWorld } from './client.ts'
import { formatOp, type Op } from './history.ts'
import type { ModelOp } from './model.ts'

/** The log counts toward the quota, so it must be much smaller. */
export const QUOTA_LIMITS = { quotaBytes: 400_000, logTailBytes: 20_000 }
const VALUE_BYTES = 30_000
/** The database may exceed the quota by one page. */
const PAGE_BYTES = 4096
/** A client ID that no other part of a run uses. */
const CLIENT = 88
const TIMEOUT_MS = 3000
/** Long enough for an abandoned snapshot to release the compacted rows, in milliseconds. */
const RECOVERY_TIMEOUT_MS = 180_000
const NO_SPACE = Errors.noSpace().message

let current: SmallQuota | null = null

const { rejectIfFull } = Quota.prototype
Quota.prototype.rejectIfFull = function (this: Quota, request, reply) {
  const isRejected = rejectIfFull.call(this, request, reply)
  current?.checkAdmission(this, estimateCost(request), isRejected)
  return isRejected
}

/** The size that an incarnation last measured, and the cost of the writes it has admitted since. */
interface Usage {
  readonly size: number
  readonly measuredAt: number
  admitted: number
}

const isNoSpace = ({ response }: Op): boolean =>
  response?.kind === 'rejected' && response.message === NO_SPACE

export class SmallQuota {
  private readonly world: ClientWorld
  private readonly alarms: Alarms
  private readonly prng: Prng
  private readonly client: Client
  private readonly usage = new WeakMap<Quota, Usage>()
  private isStopped = false

  constructor(world: ClientWorld, alarms: Alarms, prng: Prng) {
    this.world = world
    this.alarms = alarms
    this.prng = prng
    this.client = new Client(CLIENT, world)
    current = this
  }

  checkAdmission(quota: Quota, cost: number, isRejected: boolean): void {
    const node = this.world.nodes.find(({ running }) => running)
    if (node === undefined) return
    if (isRejected !== (cost > 0 && !this.admit(node, quota, cost)))
      violated(
        `${node.object} ${isRejected ? 'rejected' : 'admitted'} ${cost} bytes at ${JSON.stringify(this.usage.get(quota))}`,
      )
  }

  private admit(node: SimNode, quota: Quota, cost: number): boolean {
    let usage = this.usage.get(quota) ?? { size: 0, measuredAt: 0, admitted: 0 }
    const age = node.now() - usage.measuredAt
    const isOld = age < 0 || age >= QUOTA_REFRESH_MS || usage.admitted >= QUOTA_REFRESH_BYTES
    const size = isOld ? (node.incarnation?.member?.inspect().dataBytes() ?? null) : null
    if (size !== null) usage = { size: size - PAGE_BYTES, measuredAt: node.now(), admitted: 0 }
    this.usage.set(quota, usage)
    if (usage.size + usage.admitted + cost >= QUOTA_LIMITS.quotaBytes) return false
    usage.admitted += cost
    return true
  }

  /** Fills and frees the quota in turn, under faults, until `stop` is called. */
  start(): void {
    this.world.loop.after(this.prng.exponential(100), () =>
      this.send(this.put(), (op) => (isNoSpace(op) ? this.free() : this.start())),
    )
  }

  stop(): void {
    this.isStopped = true
  }

  private free(): void {
    this.send({ kind: 'delete', key: 'q', end: 'r', prevKv: false }, ({ revision }) =>
      this.send({ kind: 'compact', revision: Math.max(revision, 1), physical: true }, () => {
        if (!this.isStopped) this.alarms.requestDisarm()
        this.start()
      }),
    )
  }

  private put(): ModelOp {
    const key = `q${this.world.order}`
    return { kind: 'put', key, value: key.padEnd(VALUE_BYTES, '.'), lease: '0', prevKv: false }
  }

  private send(request: ModelOp, done: (op: Op) => void): void {
    if (this.isStopped) return
    const node = this.prng.pick(this.world.nodes.filter(({ usable }) => usable))
    this.client.invoke({ request, serializable: false, minRevision: 0 }, node, 2, TIMEOUT_MS, done)
  }

  /** Fills the healed cluster, which must raise NOSPACE, and accept writes after the recovery. */
  fillAndRecover(members: readonly SimNode[]): void {
    const { faults } = this.world
    const node = this.prng.pick(members)
    this.repeatUntil(node, () => this.put(), isNoSpace)
    const isAlarmed = (member: SimNode) =>
      member.incarnation?.member?.inspect().alarms.some((a) => a.endsWith(`:${AlarmType.NoSpace}`))
    if (!isAlarmed(node)) violated(`${node.object} exceeded its quota without raising NOSPACE`)
    faults.hit('quota raised NOSPACE')

    const isOk = ({ outcome }: Op): boolean => outcome === 'ok'
    const deleteAll = { kind: 'delete', key: '\0', end: '\0', prevKv: false } as const
    const { revision } = this.repeatUntil(node, () => deleteAll, isOk)
    const isCompacted = (member: SimNode): boolean => {
      const seen = member.incarnation?.member?.inspect()
      return seen !== undefined && seen.compactRevision >= revision && seen.longWork === null
    }
    const compact = { kind: 'compact', revision, physical: true } as const
    this.repeatUntil(
      node,
      () => compact,
      () => members.every(isCompacted),
    )
    this.alarms.disarmAll()
    const last = this.call(node, this.put())
    if (!isOk(last)) violated(`a write failed after the recovery from NOSPACE\n  ${formatOp(last)}`)
    faults.hit('recovered from the quota')
  }

  private repeatUntil(node: SimNode, draw: () => ModelOp, isDone: (op: Op) => boolean): Op {
    const { loop } = this.world
    const deadline = loop.now + RECOVERY_TIMEOUT_MS
    for (;;) {
      const op = this.call(node, draw())
      if (isDone(op)) return op
      if (loop.now > deadline) violated(`no progress with a full quota\n  ${formatOp(op)}`)
      if (op.outcome !== 'ok') loop.run(loop.now + 10_000, () => isDone(op))
    }
  }

  private call(node: SimNode, request: ModelOp): Op {
    const { loop } = this.world
    let result: Op | undefined
    this.client.invoke(
      { request, serializable: false, minRevision: 0 },
      node,
      1,
      TIMEOUT_MS,
      (op) => {
        result = op
      },
    )
    loop.run(loop.now + 2 * TIMEOUT_MS, () => result !== undefined)
    return result ?? violated('a call never finished')
  }
}
