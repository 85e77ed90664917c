/**
 * How an object becomes a member. A call asks it to make a cluster, from nothing or from a state
 * that was brought to it first; or the creator of a cluster introduces it.
 * member/bootstrap/founding.ts has what is written then.
 */

import type { MemberInfo, Membership } from '../../cluster/membership.ts'
import { Code, Errors, EtcdError } from '../../errors.ts'
import { INTRODUCE_RETRY_MS, INTRODUCE_TRIES } from '../../limits.ts'
import type { Ports } from '../../ports.ts'
import { quorate } from '../../proto/generated/member.js'
import { fromU64, toU64 } from '../../proto/int64.ts'
import { decodeMessage } from '../../proto/wire.ts'
import type { MemberId } from '../../types.ts'
import { decodeIntroduction, introduce } from '../membership/introduce.ts'
import type { ReplicaOptions } from '../replica/options.ts'
import type { Replica } from '../replica/replica.ts'
import {
  type Identity,
  loadInitialMemberStorages,
  loadStorageId,
  saveInitialMemberStorages,
  saveStorageId,
} from '../storage/member-table.ts'
import type { PeerResponse } from '../storage/peer-codec.ts'
import { type CallResponse, refusing, rejection } from '../turn/answer.ts'
import { mintId } from '../turn/ids.ts'
import {
  askUninitialized,
  checkInitialMembers,
  drawIdentities,
  initRestoredStorage,
  initStorage,
} from './founding.ts'
import { isStaged, Staging } from './restore-staging.ts'

/** How long machines that are to make a cluster are waited for, if most are there. */
const INITIAL_MEMBERS_WAIT_MS = 3000

/** Why a founder was not introduced, in the words that follow its name. */
const FAILURES = {
  unreachable: "can't be reached; it is introduced once it is back",
  lost: 'has lost its data: replace it',
} as const
type Outcome = 'introduced' | keyof typeof FAILURES

/** Of the object's configuration, what its cluster begins with. */
interface FoundingConfig extends Partial<Pick<ReplicaOptions, 'machine'>> {
  /** Name of the object. */
  readonly object: string
}

/** What it needs of the object (member.ts). */
export interface BootstrapOwner {
  /** Null: the object is blank, or no member any more. */
  readonly replica: Replica | null
  /** What a removed member answers; null: the object is no removed member. */
  readonly removedMember: EtcdError | null
  turn(fn: () => void): void
  /** Called when all is written that a member begins with: the member lives from here on. */
  live(): void
}

/** Guards what is to become of a blank object, and which other founders are being introduced. */
export class Bootstrap {
  readonly #ports: Ports
  readonly #config: FoundingConfig
  /** When this life began. */
  readonly #since: number
  /** The highest format that this code knows. */
  readonly #knows: number
  readonly #owner: BootstrapOwner
  readonly #staging: Staging
  readonly #introducing = new Set<MemberId>()
  /** 0: nobody has asked for it. */
  #incarnation = 0n
  #creating = false

  constructor(ports: Ports, config: FoundingConfig, knows: number, owner: BootstrapOwner) {
    this.#ports = ports
    this.#knows = knows
    this.#config = config
    this.#since = ports.clock.now()
    this.#owner = owner
    this.#staging = new Staging(ports, (fn) => owner.turn(fn))
  }

  /** The object is making a cluster. */
  get creating(): boolean {
    return this.#creating
  }

  alarm(): void {
    this.#staging.alarm()
  }

  /** Stops what is under way: nothing will come of it. */
  stop(): void {
    this.#staging.stop()
  }

  /** The call that makes a cluster, in a turn. */
  create(body: Uint8Array, reply: (response: CallResponse) => void): void {
    refusing(reply, () => {
      const request = decodeMessage(quorate.member.CreateRequest, body)
      const { replica } = this.#owner
      if (replica !== null) this.#createdBefore(replica, request, reply)
      else this.#make(request, reply)
    })
  }

  /** Answers the call if this call's first try, or another call, has made a cluster here. */
  #createdBefore(
    { identity }: Replica,
    request: quorate.member.ICreateRequest,
    reply: (response: CallResponse) => void,
  ): void {
    const id = toU64(request.id)
    if (id !== 0n && id !== identity.origin) {
      throw new EtcdError(
        Code.FailedPrecondition,
        'quorate: the first founder belongs to another cluster',
      )
    }
    if (this.#introducing.size === 0) this.#introduceRest()
    reply({})
  }

  #make(request: quorate.member.ICreateRequest, reply: (response: CallResponse) => void): void {
    checkInitialMembers(request, this.#config.object)
    if (this.#creating || (!request.restored && this.#staging.busy)) {
      const what = this.#creating ? 'made' : 'restored'
      throw Errors.uninitialized(`the cluster is being ${what}`)
    }
    this.#creating = true
    askUninitialized(this.#ports, request, this.#knows, this.#mayBeAway(request), (format) =>
      this.#owner.turn(() => {
        this.#creating = false
        if (format instanceof EtcdError) reply(rejection(format))
        else if (this.#owner.replica !== null) reply({})
        else if (request.restored) this.#found(request, format, reply)
        else {
          this.#creating = true
          this.#staging.remove(() => {
            this.#creating = false
            this.#found(request, format, reply)
          })
        }
      }),
    )
  }

  /**
   * How many founders need not be there yet. On Cloudflare all are, at once. Machines are started
   * one by one: they are waited for, but after a while a majority is enough, as for an etcd.
   */
  #mayBeAway({ initialMembers }: quorate.member.ICreateRequest): number {
    const isLate = this.#ports.clock.now() - this.#since > INITIAL_MEMBERS_WAIT_MS
    return this.#config.machine && isLate ? Math.ceil((initialMembers?.length ?? 1) / 2) - 1 : 0
  }

  /**
   * Makes the cluster: all founders are blank, and this one holds only what the cluster begins
   * with.
   */
  #found(
    request: quorate.member.ICreateRequest,
    format: number,
    reply: (response: CallResponse) => void,
  ): void {
    const { removedMember } = this.#owner
    if (removedMember !== null) {
      reply(rejection(removedMember))
      return
    }
    const made = drawIdentities(this.#ports, request, format, this.#config.machine?.peerURLs)
    const { restored } = request
    if (restored) {
      try {
        this.#staging.finish(restored)
      } catch (e) {
        if (!(e instanceof EtcdError)) throw e
        reply(rejection(e))
        return
      }
      initRestoredStorage(this.#ports, made, restored.flags ?? {})
    } else initStorage(this.#ports.sql, made.identity, made.membership, made.conf)
    this.#logCreated(made.identity, made.membership)
    this.#owner.live()
    this.#introduceRest(reply)
  }

  /**
   * Takes a step of a restore, on the way to a cluster with a state. Only a blank object can be
   * restored; but after the end the call that begins a restore is answered again.
   */
  restore(body: Uint8Array): CallResponse {
    const { replica } = this.#owner
    if (replica !== null) return this.#restoredBefore(replica, body)
    if (this.#creating) return rejection(Errors.uninitialized('the cluster is being made'))
    return this.#staging.step(body)
  }

  #restoredBefore({ identity, store }: Replica, body: Uint8Array): CallResponse {
    let step: quorate.member.RestoreStep
    try {
      step = decodeMessage(quorate.member.RestoreStep, body)
    } catch (e) {
      if (!(e instanceof EtcdError)) throw e
      return rejection(e)
    }
    const cluster = toU64(step.cluster)
    if (
      !step.start ||
      cluster === 0n ||
      cluster !== identity.origin ||
      !identity.restored ||
      !identity.creator
    ) {
      const why = 'quorate: the cluster is there already: what is restored is a new one'
      return rejection(new EtcdError(Code.FailedPrecondition, why, 'clusterExists'))
    }
    const { revision, compactRevision } = store
    const sum = identity.sum ?? new Uint8Array(0)
    const progress = { created: true, revision, compacted: compactRevision, sum }
    return { body: quorate.member.RestoreProgress.encode(progress).finish() }
  }

  /**
   * Introduces the founders that this member has not heard of yet; then campaigns, so that the
   * first write needs no election.
   */
  #introduceRest(reply?: (response: CallResponse) => void): void {
    const { replica } = this.#owner
    if (replica === null || !replica.identity.creator) return
    const others = replica.roster.unmet
    let failure = ''
    const finish = (): void => {
      if (this.#introducing.size > 0) return
      replica.campaign()
      reply?.(failure === '' ? {} : { code: Code.Unavailable, message: failure })
    }
    for (const peer of others) {
      this.#introducing.add(peer.id)
      this.#introduce(replica, peer, (outcome) =>
        this.#owner.turn(() => {
          this.#onIntroduced(peer, outcome)
          if (outcome !== 'introduced')
            failure = `quorate: founder ${peer.name} ${FAILURES[outcome]}`
          finish()
        }),
      )
    }
    if (others.length === 0) finish()
  }

  /**
   * Introduces a founder with one storage only, whose id is asked for and written down first: an
   * answer can be lost, and then nothing else tells a founder that never was a member from one that
   * has voted and lost its data. Tries for a while, but not once the founder has been heard of.
   */
  #introduce(
    replica: Replica,
    peer: MemberInfo,
    done: (outcome: Outcome) => void,
    tries = INTRODUCE_TRIES,
  ): void {
    const { sql, clock } = this.#ports
    const { identity, membership, conf, roster } = replica
    const storage = loadInitialMemberStorages(sql).get(peer.id) ?? 0n
    const again = (): void => {
      if (!roster.unmet.some(({ id }) => id === peer.id)) done('introduced')
      else if (tries <= 1 || this.#owner.replica !== replica) done('unreachable')
      else this.#introduce(replica, peer, done, tries - 1)
    }
    introduce(this.#ports, identity, membership, conf, peer, { storage }, (response) => {
      const found = response?.storage ?? null
      if (response?.rejection === '') done('introduced')
      else if (this.#owner.replica !== replica) done('unreachable')
      else if (found === null) clock.setTimer(INTRODUCE_RETRY_MS, again)
      else if (storage !== 0n || roster.isKnown(peer.id)) done('lost')
      else {
        this.#owner.turn(() =>
          saveInitialMemberStorages(sql, loadInitialMemberStorages(sql).set(peer.id, toU64(found))),
        )
        this.#introduce(replica, peer, done, tries)
      }
    })
  }

  /**
   * Who has taken its introduction, or may have, counts as heard of: it may vote for others without
   * a word to this member, and must not begin anew if it ever loses its data.
   */
  #onIntroduced(peer: MemberInfo, outcome: Outcome): void {
    this.#introducing.delete(peer.id)
    if (outcome !== 'unreachable') this.#owner.replica?.roster.onHeard(peer.id)
    if (outcome === 'lost') this.uninitializedPeer(peer, true)
  }

  #logCreated({ id, creator }: Identity, { members }: Membership): void {
    const names = members.map((m) => m.name)
    this.#ports.host.log('info', 'birth', { id: id.toString(16), maker: creator, members: names })
  }

  /** The creator of a cluster says that this object is in it. */
  onIntroduction(wire: quorate.member.IIntroduce): PeerResponse {
    if ((wire.format ?? 1) > this.#knows) return { rejection: 'of a newer format' }
    if (this.#creating) return { rejection: 'makes a cluster itself' }
    let made: ReturnType<typeof decodeIntroduction>
    try {
      made = decodeIntroduction(wire)
    } catch (e) {
      if (!(e instanceof EtcdError)) throw e
      return { rejection: e.message }
    }
    const { identity, membership, conf } = made
    const { replica } = this.#owner
    if (replica !== null) {
      const same =
        replica.identity.cluster === identity.cluster && replica.identity.id === identity.id
      return same ? {} : { rejection: 'already belongs to a cluster' }
    }
    // An added member is addressed by its incarnation, an initial member by its storage.
    if (identity.incarnation === 0n) {
      const named = toU64(wire.storage)
      const own = this.#storageId(named === 0n)
      if (named !== own) return { rejection: 'another storage', storage: fromU64(own) }
    } else if (identity.incarnation !== this.#incarnation) return { rejection: 'another life' }
    if (isStaged(this.#ports.sql)) {
      this.#staging.remove(() => {})
      if (isStaged(this.#ports.sql)) return { rejection: 'removes what a restore left' }
    }
    initStorage(this.#ports.sql, identity, membership, conf)
    this.#logCreated(identity, membership)
    this.#owner.live()
    return {}
  }

  /** Names this blank object's storage, through all its lives; 0: nobody has asked for that. */
  #storageId(isAsked: boolean): bigint {
    const { sql, random } = this.#ports
    if (isAsked && loadStorageId(sql) === 0n) saveStorageId(sql, mintId(random))
    return loadStorageId(sql)
  }

  /** Names this life while the object is blank, for the member that introduces it. */
  get incarnation(): bigint {
    if (this.#incarnation === 0n) this.#incarnation = mintId(this.#ports.random)
    return this.#incarnation
  }

  /**
   * A peer is blank. If it never was a member, the cluster's creator introduces it. If it was one
   * and has lost its data, an error is logged: it could vote twice in a term. It stays out until it
   * is replaced under a new id.
   */
  uninitializedPeer(peer: MemberInfo, known: boolean): void {
    const { replica } = this.#owner
    if (replica === null) return
    if (known) {
      replica.counters.lost.add(peer.id)
      this.#ports.host.log('error', 'member lost its data', {
        member: peer.name,
        id: String(peer.id),
      })
      return
    }
    if (!replica.identity.creator || peer.incarnation !== 0n || this.#introducing.has(peer.id))
      return
    this.#introducing.add(peer.id)
    this.#introduce(replica, peer, (outcome) =>
      this.#owner.turn(() => this.#onIntroduced(peer, outcome)),
    )
  }
}
