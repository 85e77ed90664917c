/**
 * Turns an uninitialized object into a member. This happens in one of two ways: the object receives
 * a call to create a cluster (empty or from a previously uploaded snapshot), or the cluster's
 * creator sends it an introduction that assigns its identity. See member/bootstrap/initial-state.ts
 * for the state that is written.
 */

import type { MemberInfo, Membership } from '../../cluster/membership.ts'
import { Code, Errors, EtcdError } from '../../errors/index.ts'
import { INTRODUCE_ATTEMPTS, INTRODUCE_RETRY_MS } from '../../limits.ts'
import type { Ports } from '../../ports.ts'
import { quorate } from '../../proto/generated/member.js'
import { fromU64, toU64 } from '../../proto/int64.ts'
import { decodeMessage } from '../../proto/wire.ts'
import type { MemberId } from '../../types.ts'
import { OLDEST_FORMAT } from '../../version.ts'
import type { Engine } from '../engine/engine.ts'
import type { EngineOptions } from '../engine/options.ts'
import { decodeIntroduction, introduce } from '../membership/introduce.ts'
import {
  type Identity,
  loadInitialMemberStorages,
  loadStorageId,
  saveInitialMemberStorages,
  saveStorageId,
} from '../storage/member-table.ts'
import type { PeerResponse } from '../storage/peer-codec.ts'
import { mintId } from '../turn/ids.ts'
import { type CallResponse, errorResponse, replyOnError } from '../turn/reply.ts'
import {
  checkInitialMembers,
  generateIdentities,
  initRestoredStorage,
  initStorage,
  probeInitialMembers,
} from './initial-state.ts'
import { isStaged, RestoreStaging } from './restore-staging.ts'

/** How long to wait for all self-hosted initial members before proceeding with a majority. */
const INITIAL_MEMBERS_WAIT_MS = 3000

/**
 * The reasons an introduction can fail. Each text follows the member's name in an error message.
 */
const FAILURES = {
  unreachable: 'is unreachable. It will join when it comes back',
  lost: 'has lost its data and must be replaced',
} as const
type IntroductionResult = 'introduced' | keyof typeof FAILURES

/** The part of the object's configuration that bootstrapping needs. */
interface BootstrapConfig extends Partial<Pick<EngineOptions, 'machine'>> {
  /** The name of the Durable Object. */
  readonly object: string
}

/** The parts of the object (member.ts) that bootstrapping depends on. */
export interface BootstrapParent {
  /** Null if the object is uninitialized or has been removed. */
  readonly engine: Engine | null
  /** The error that a removed member returns, or null if the object has not been removed. */
  readonly removalError: EtcdError | null
  turn(fn: () => void): void
  /** Starts the engine. Called once the member's initial state has been written. */
  startEngine(): void
  /** Turns the uninitialized object into the record of the default cluster's jurisdiction. */
  pin(jurisdiction: string): void
}

/** Initializes an object as a member, and introduces the other initial members. */
export class Bootstrap {
  readonly #ports: Ports
  readonly #config: BootstrapConfig
  /** When this incarnation started. */
  readonly #startedAt: number
  /** The highest format that this code supports. */
  readonly #maxFormat: number
  readonly #parent: BootstrapParent
  readonly #staging: RestoreStaging
  readonly #introducing = new Set<MemberId>()
  /** Generated on first use, and 0 until then. */
  #incarnation = 0n
  #creating = false

  constructor(ports: Ports, config: BootstrapConfig, maxFormat: number, parent: BootstrapParent) {
    this.#ports = ports
    this.#maxFormat = maxFormat
    this.#config = config
    this.#startedAt = ports.clock.now()
    this.#parent = parent
    this.#staging = new RestoreStaging(ports, (fn) => parent.turn(fn))
  }

  /** Whether the object is currently creating a cluster. */
  get creating(): boolean {
    return this.#creating
  }

  alarm(): void {
    this.#staging.alarm()
  }

  /** Abandons any work in progress. */
  stop(): void {
    this.#staging.stop()
  }

  /** Handles the call that creates a cluster. Must be called in a turn. */
  create(body: Uint8Array, reply: (response: CallResponse) => void): void {
    replyOnError(reply, () => {
      const request = decodeMessage(quorate.member.CreateRequest, body)
      const { engine } = this.#parent
      if (engine !== null) this.#respondAlreadyCreated(engine, request, reply)
      else this.#startCreation(request, reply)
    })
  }

  /**
   * Responds if the cluster was already created, by an earlier attempt of this call or by another
   * call.
   */
  #respondAlreadyCreated(
    { identity }: Engine,
    request: quorate.member.ICreateRequest,
    reply: (response: CallResponse) => void,
  ): void {
    if (request.pinnedTo) throw Errors.jurisdictionChanged('')
    const id = toU64(request.id)
    if (id !== 0n && id !== identity.origin) {
      throw new EtcdError(
        Code.FailedPrecondition,
        'quorate: the first initial member already belongs to another cluster',
      )
    }
    if (this.#introducing.size === 0) this.#introduceRemaining()
    reply(createdResponse(identity))
  }

  #startCreation(
    request: quorate.member.ICreateRequest,
    reply: (response: CallResponse) => void,
  ): void {
    checkInitialMembers(request, this.#config.object)
    if (this.#creating || (!request.restored && this.#staging.busy)) {
      const action = this.#creating ? 'created' : 'restored'
      throw Errors.uninitialized(`the cluster is being ${action}`)
    }
    this.#creating = true
    probeInitialMembers(this.#ports, request, this.#maxFormat, this.#maxAbsent(request), (format) =>
      this.#parent.turn(() => {
        this.#creating = false
        if (format instanceof EtcdError) reply(errorResponse(format))
        else if (request.pinnedTo) reply(this.#pin(request.pinnedTo))
        else if (this.#parent.engine !== null) reply({})
        else if (request.restored) this.#createCluster(request, format, reply)
        else {
          this.#creating = true
          this.#staging.remove(() => {
            this.#creating = false
            this.#createCluster(request, format, reply)
          })
        }
      }),
    )
  }

  /** Records the default cluster's jurisdiction. The other initial members are uninitialized. */
  #pin(jurisdiction: string): CallResponse {
    if (this.#parent.engine !== null || this.#parent.removalError !== null)
      return errorResponse(Errors.jurisdictionChanged(''))
    this.#parent.pin(jurisdiction)
    return {}
  }

  /**
   * Returns how many initial members may be unreachable. On Cloudflare, all must respond.
   * Self-hosted members are started one by one, so after a grace period a majority is enough, as in
   * etcd.
   */
  #maxAbsent({ initialMembers }: quorate.member.ICreateRequest): number {
    const isLate = this.#ports.clock.now() - this.#startedAt > INITIAL_MEMBERS_WAIT_MS
    return this.#config.machine && isLate ? Math.ceil((initialMembers?.length ?? 1) / 2) - 1 : 0
  }

  /**
   * Creates the cluster. At this point all initial members are uninitialized, and this object holds
   * nothing but the cluster's initial data.
   */
  #createCluster(
    request: quorate.member.ICreateRequest,
    format: number,
    reply: (response: CallResponse) => void,
  ): void {
    const { removalError } = this.#parent
    if (removalError !== null) {
      reply(errorResponse(removalError))
      return
    }
    const initial = generateIdentities(this.#ports, request, format, this.#config.machine?.peerURLs)
    const { restored } = request
    if (restored) {
      try {
        this.#staging.finish(restored)
      } catch (e) {
        if (!(e instanceof EtcdError)) throw e
        reply(errorResponse(e))
        return
      }
      initRestoredStorage(this.#ports, initial, restored.flags ?? {})
    } else initStorage(this.#ports.sql, initial.identity, initial.membership, initial.conf)
    this.#logCreated(initial.identity, initial.membership)
    this.#parent.startEngine()
    this.#introduceRemaining(reply)
  }

  /**
   * Handles one step of restoring a cluster from a snapshot. Only an uninitialized object can be
   * restored, but a retry of the first step still succeeds after the restore has completed.
   */
  restore(body: Uint8Array): CallResponse {
    const { engine } = this.#parent
    if (engine !== null) return this.#respondAlreadyRestored(engine, body)
    if (this.#creating) return errorResponse(Errors.uninitialized('the cluster is being created'))
    return this.#staging.step(body)
  }

  #respondAlreadyRestored({ identity, store }: Engine, body: Uint8Array): CallResponse {
    let step: quorate.member.RestoreStep
    try {
      step = decodeMessage(quorate.member.RestoreStep, body)
    } catch (e) {
      if (!(e instanceof EtcdError)) throw e
      return errorResponse(e)
    }
    const cluster = toU64(step.cluster)
    if (
      !step.start ||
      cluster === 0n ||
      cluster !== identity.origin ||
      !identity.restored ||
      !identity.creator
    )
      return errorResponse(Errors.alreadyCreated())
    const { revision, compactRevision } = store
    const sum = identity.sum ?? new Uint8Array(0)
    const leases = identity.restoredLeases ?? null
    const progress = { created: true, revision, compacted: compactRevision, sum, leases }
    return { body: quorate.member.RestoreProgress.encode(progress).finish() }
  }

  /**
   * Sends introductions to the initial members that have not been contacted yet. It then starts an
   * election so that the first write does not have to wait for one.
   */
  #introduceRemaining(reply?: (response: CallResponse) => void): void {
    const { engine } = this.#parent
    if (engine === null || !engine.identity.creator) return
    const others = engine.roster.unseen
    let failure = ''
    const finish = (): void => {
      if (this.#introducing.size > 0) return
      engine.campaign()
      reply?.(
        failure === ''
          ? createdResponse(engine.identity)
          : { code: Code.Unavailable, message: failure },
      )
    }
    for (const peer of others) {
      this.#introducing.add(peer.id)
      this.#introduce(engine, peer, (outcome) =>
        this.#parent.turn(() => {
          this.#onIntroduced(peer, outcome)
          if (outcome !== 'introduced')
            failure = `quorate: initial member ${peer.name} ${FAILURES[outcome]}`
          finish()
        }),
      )
    }
    if (others.length === 0) finish()
  }

  /**
   * Sends an introduction to an initial member. Retries a limited number of times, and stops early
   * if the member makes contact.
   *
   * Before the introduction can succeed, this method fetches and persists the member's storage ID,
   * and the introduction is valid only for that ID. This matters if a response is lost. Without the
   * ID, a member that never joined would look the same as a member that voted and then lost its
   * data.
   */
  #introduce(
    engine: Engine,
    peer: MemberInfo,
    done: (outcome: IntroductionResult) => void,
    attemptsLeft = INTRODUCE_ATTEMPTS,
  ): void {
    const { sql, clock } = this.#ports
    const { identity, membership, conf, roster } = engine
    const storage = loadInitialMemberStorages(sql).get(peer.id) ?? 0n
    const retry = (): void => {
      if (!roster.unseen.some(({ id }) => id === peer.id)) done('introduced')
      else if (attemptsLeft <= 1 || this.#parent.engine !== engine) done('unreachable')
      else this.#introduce(engine, peer, done, attemptsLeft - 1)
    }
    introduce(this.#ports, identity, membership, conf, peer, { storage }, (response) => {
      const reportedStorage = response?.storage ?? null
      if (response?.rejection === '') done('introduced')
      else if (this.#parent.engine !== engine) done('unreachable')
      else if (reportedStorage === null) clock.setTimer(INTRODUCE_RETRY_MS, retry)
      else if (storage !== 0n || roster.isKnown(peer.id)) done('lost')
      else {
        this.#parent.turn(() =>
          saveInitialMemberStorages(
            sql,
            loadInitialMemberStorages(sql).set(peer.id, toU64(reportedStorage)),
          ),
        )
        this.#introduce(engine, peer, done, attemptsLeft)
      }
    })
  }

  /**
   * Marks a peer as known if it accepted the introduction or might have accepted it. The peer can
   * now vote for other members without ever contacting this one, so it must not be initialized
   * again if it loses its data.
   */
  #onIntroduced(peer: MemberInfo, outcome: IntroductionResult): void {
    this.#introducing.delete(peer.id)
    if (outcome !== 'unreachable') this.#parent.engine?.roster.markKnown(peer.id)
    if (outcome === 'lost') this.onUninitializedPeer(peer, true)
  }

  #logCreated({ id, creator }: Identity, { members }: Membership): void {
    const names = members.map((m) => m.name)
    this.#ports.host.log('info', 'member bootstrapped', {
      id: id.toString(16),
      creator,
      members: names,
    })
  }

  /** Handles an introduction, which tells this object that it is a member of a cluster. */
  onIntroduction(wire: quorate.member.IIntroduce): PeerResponse {
    const format = wire.format ?? 0
    if (format < OLDEST_FORMAT || format > this.#maxFormat)
      return { rejection: 'unsupported format' }
    if (this.#creating) return { rejection: 'is creating a cluster itself' }
    let initial: ReturnType<typeof decodeIntroduction>
    try {
      initial = decodeIntroduction(wire)
    } catch (e) {
      if (!(e instanceof EtcdError)) throw e
      return { rejection: e.message }
    }
    const { identity, membership, conf } = initial
    const { engine } = this.#parent
    if (engine !== null) {
      const same =
        engine.identity.cluster === identity.cluster && engine.identity.id === identity.id
      return same ? {} : { rejection: 'already belongs to a cluster' }
    }
    // An introduction identifies an added member by its incarnation, and an initial member by its
    // storage ID.
    if (identity.incarnation === 0n) {
      const expected = toU64(wire.storage)
      const actual = this.#storageId(expected === 0n)
      if (expected !== actual) return { rejection: 'storage ID mismatch', storage: fromU64(actual) }
    } else if (identity.incarnation !== this.#incarnation)
      return { rejection: 'incarnation mismatch' }
    if (isStaged(this.#ports.sql)) {
      this.#staging.remove(() => {})
      if (isStaged(this.#ports.sql)) return { rejection: 'is cleaning up an incomplete restore' }
    }
    initStorage(this.#ports.sql, identity, membership, conf)
    this.#logCreated(identity, membership)
    this.#parent.startEngine()
    return {}
  }

  /**
   * Returns this uninitialized object's storage ID, which survives restarts. If there is no ID yet,
   * generates one if `create` is true and returns 0 otherwise.
   */
  #storageId(create: boolean): bigint {
    const { sql, random } = this.#ports
    if (create && loadStorageId(sql) === 0n) saveStorageId(sql, mintId(random))
    return loadStorageId(sql)
  }

  /**
   * The ID of this uninitialized object's current incarnation. Another member needs it to address
   * an introduction.
   */
  get incarnation(): bigint {
    if (this.#incarnation === 0n) this.#incarnation = mintId(this.#ports.random)
    return this.#incarnation
  }

  /**
   * Handles a peer that reports being uninitialized. If the peer never joined, the cluster's
   * creator sends it an introduction. If it joined and then lost its data, initializing it again
   * could let it vote twice in a term. In that case this method logs an error, and the peer stays
   * out of the cluster until it is replaced under a new ID.
   */
  onUninitializedPeer(peer: MemberInfo, known: boolean): void {
    const { engine } = this.#parent
    if (engine === null) return
    if (known) {
      engine.counters.lost.add(peer.id)
      this.#ports.host.log('error', 'member lost its data', {
        member: peer.name,
        id: String(peer.id),
      })
      return
    }
    if (!engine.identity.creator || peer.incarnation !== 0n || this.#introducing.has(peer.id))
      return
    this.#introducing.add(peer.id)
    this.#introduce(engine, peer, (outcome) =>
      this.#parent.turn(() => this.#onIntroduced(peer, outcome)),
    )
  }
}

function createdResponse({ restoredLeases }: Identity): CallResponse {
  return restoredLeases ? { body: restoredLeases } : {}
}
