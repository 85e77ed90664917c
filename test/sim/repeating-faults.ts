/**
 * Faults that a restart does not clear: a full database, and a bug in apply. Either one hits a
 * single member or all of them, and lasts until the owner provides space or deploys a fix.
 */
import { SafeMode } from '../../src/member/apply/safe-mode.ts'
import { noCrashes } from '../../src/ports.ts'
import { InjectedThrow } from '../harness/disk.ts'
import { violated } from '../harness/faults.ts'
import type { SimNode } from '../harness/node.ts'
import type { Prng } from '../harness/prng.ts'
import type { Backups } from './backups.ts'
import type { StepChecker } from './check/steps.ts'
import type { ClientWorld } from './client.ts'
import type { VirtualTime } from './deployment/virtual-time.ts'
import type { Limits } from './limits.ts'

/** How long a member may take to enter safe mode once the other faults have ended. */
const SAFE_MODE_TIMEOUT_MS = 60_000
/** Far more than safe mode allows, because other faults may reset a member's own count. */
const MAX_CRASHES = 20

interface ApplyBug {
  readonly index: number
  readonly victims: readonly SimNode[]
  /** How often it has crashed each member. */
  readonly crashes: Map<SimNode, number>
}

let applyBug: ApplyBug | null = null

// Throw from the code that a member runs before it applies an entry. Earlier entries of the same
// batch have already changed the store by then.
const { admit } = SafeMode.prototype
SafeMode.prototype.admit = function (this: SafeMode, entry) {
  const isAdmitted = admit.call(this, entry)
  if (!isAdmitted || entry.index !== applyBug?.index) return isAdmitted
  const node = applyBug.victims.find(({ running }) => running)
  if (node === undefined) return true
  const crashes = (applyBug.crashes.get(node) ?? 0) + 1
  if (crashes > MAX_CRASHES) violated(`${node.object} keeps crashing at entry ${entry.index}`)
  applyBug.crashes.set(node, crashes)
  node.disk.threw = true
  throw new InjectedThrow('injected bug in apply')
}

const safeModeIndex = (node: SimNode): number | null =>
  node.incarnation?.member?.inspect().safeModeIndex ?? null

/** Injects the run's repeating fault, if it has one, and later removes its cause. */
export class RepeatingFaults {
  private readonly world: ClientWorld
  private readonly checker: StepChecker
  private readonly kind: Limits['repeatingFault']
  private readonly prng: Prng

  constructor(world: ClientWorld, checker: StepChecker, limits: Limits, prng: Prng) {
    this.world = world
    this.checker = checker
    this.kind = limits.repeatingFault
    this.prng = prng
    applyBug = null
    if (this.kind !== null) for (const node of world.nodes) node.crashes = noCrashes()
  }

  /** Schedules the fault within the first part of a fault phase of `seconds`. */
  start(seconds: number): void {
    if (this.kind === null) return
    const { world, prng, checker } = this
    const { loop, nodes } = world
    const victims = prng.chance(0.5) ? nodes : [prng.pick(nodes)]
    loop.after((0.1 + 0.4 * prng.float()) * seconds * 1000, () => {
      if (this.kind === 'full database') {
        for (const { disk } of victims) disk.maxBytes = disk.size + prng.pick([0, 4096, 16_384])
        return
      }
      const last = Math.max(...nodes.map((node) => checker.last(node).lastIndex))
      applyBug = { index: last + prng.between(1, 20), victims, crashes: new Map() }
    })
  }

  /** Follows the runbook, under load. Call it after the other faults have ended. */
  async recover(time: VirtualTime, backups: Backups): Promise<void> {
    if (this.kind === null) return
    const { nodes, faults } = this.world
    if (applyBug?.crashes.size) await this.saveSnapshot(applyBug, time, backups)
    if (nodes.some((node) => (node.crashes?.full ?? 0) > 0 || this.hasRaisedNoSpace(node)))
      faults.hit('database full')
    applyBug = null
    if (this.kind === 'full database') this.provideSpace()
    // Only a restart ends safe mode.
    for (const node of nodes.filter(({ crashes }) => crashes?.apply)) {
      node.terminate('crash')
      node.crashes = noCrashes()
    }
  }

  private hasRaisedNoSpace(node: SimNode): boolean {
    const seen = node.incarnation?.member?.inspect()
    return seen?.alarms.includes(`${seen.id}:1`) ?? false
  }

  private provideSpace(): void {
    for (const { disk } of this.world.nodes) disk.maxBytes = Number.POSITIVE_INFINITY
  }

  /** Checks that a member stops at the entry, and that its snapshot has everything before it. */
  private async saveSnapshot(bug: ApplyBug, time: VirtualTime, backups: Backups): Promise<void> {
    const { loop, faults } = this.world
    const { index, victims } = bug
    const deadline = loop.now + SAFE_MODE_TIMEOUT_MS
    // A Raft snapshot may take a member past the entry.
    const isStuck = (node: SimNode) => node.usable && this.checker.last(node).applied < index
    while (victims.some(isStuck)) {
      const stopped = victims.find((node) => safeModeIndex(node) === index)
      if (stopped !== undefined) {
        faults.hit('safe mode')
        const snapshot = await backups.takeInSafeMode(stopped, time)
        if (snapshot.index !== index - 1)
          violated(
            `${stopped.object} stopped at entry ${index}, but its snapshot ends at ${snapshot.index}`,
          )
        return
      }
      if (loop.now > deadline)
        violated(
          `no member entered safe mode at entry ${index} within ${SAFE_MODE_TIMEOUT_MS / 1000} s of healing`,
        )
      await time.run(100)
    }
  }
}
