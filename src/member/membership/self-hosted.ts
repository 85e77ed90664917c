/**
 * Behavior specific to a self-hosted member (cluster/machine.ts). Like etcd, the member publishes
 * its name and client URLs at startup, because they are configured locally. It also stays awake by
 * default, because its time is not billed and etcd clients expect a leader to exist before their
 * first request.
 */
import type { Machine } from '../../cluster/machine.ts'
import type { MemberInfo, Membership } from '../../cluster/membership.ts'
import { MAX_LEARNERS, PROPOSAL_TIMEOUT_MS } from '../../limits.ts'
import type { Random } from '../../ports.ts'
import { type MemberId, NO_MEMBER } from '../../types.ts'
import type { WakeReason } from '../turn/awake-reason.ts'
import { mintRequestId } from '../turn/ids.ts'
import type { ConfChanges } from './conf-changes.ts'

/** The delay between two members' announcements when a cluster starts. */
const STAGGER_TICKS = 2

/** The parts of the member that self-hosting depends on. */
export interface SelfHostedHost {
  readonly self: MemberInfo | undefined
  readonly membership: Membership
  readonly leader: MemberId
  readonly changes: ConfChanges
}

/** Keeps this member's name and client URLs up to date in the membership. */
export class SelfHosted {
  readonly #host: SelfHostedHost
  readonly #random: Random
  readonly #machine: Machine | null
  /** Ticks since a leader became known. */
  #ticks = 0

  constructor(host: SelfHostedHost, random: Random, machine: Machine | null) {
    this.#host = host
    this.#random = random
    this.#machine = machine
  }

  /** Whether the member is self-hosted. */
  get enabled(): boolean {
    return this.#machine !== null
  }

  /** The learner limit for the members that are added through this one. */
  get maxLearners(): number {
    return this.#machine?.maxLearners ?? MAX_LEARNERS
  }

  /** Whether the membership has this member's current name and client URLs. */
  get isPublished(): boolean {
    const { self } = this.#host
    if (this.#machine === null || self === undefined || self.joining) return false
    const { name, clientURLs } = this.#machine
    return self.label === name && self.clientURLs.join() === clientURLs.join()
  }

  wakeReason(): WakeReason | null {
    return this.#machine === null || this.#machine.sleeps ? null : 'selfHosted'
  }

  tick(now: number): void {
    const { self, membership, leader, changes } = this.#host
    if (this.#machine === null || self === undefined || self.joining || this.isPublished) return
    this.#ticks = leader === NO_MEMBER ? 0 : this.#ticks + 1
    // Stagger the announcements. The leader accepts one change at a time and drops the others, and
    // a dropped change is not retried for a long time.
    const delayTicks = STAGGER_TICKS * membership.members.indexOf(self) + 1
    if (this.#ticks < delayTicks || changes.has('describe')) return
    const { name, clientURLs } = this.#machine
    changes.addOwn({
      id: mintRequestId(this.#random),
      change: { kind: 'describe', id: self.id, label: name, clientURLs },
      deadline: now + PROPOSAL_TIMEOUT_MS,
    })
  }
}
