/** The membership of a cluster: the initial configuration plus the changes applied from the log. */
import type { quorate } from '../proto/generated/member.js'
import { fromU64, toNumber, toU64 } from '../proto/int64.ts'
import {
  type ClusterId,
  clusterId,
  type LogIndex,
  logIndex,
  type MemberId,
  memberId,
} from '../types.ts'
import { jurisdictionOf } from './names.ts'

export interface MemberInfo {
  readonly id: MemberId
  readonly name: string
  /** The name of its Durable Object. Object names are never reused. */
  readonly object: string
  /** The location hint passed with the first call to the object. */
  readonly region: string
  readonly peerURLs: readonly string[]
  readonly clientURLs: readonly string[]
  readonly learner: boolean
  /**
   * True if the member was added but has not yet confirmed that it has caught up. Until it does, it
   * receives no vote requests, and the leader may initialize it again if it loses its storage.
   */
  readonly joining: boolean
  /**
   * Identifies the incarnation of the Durable Object that holds this member's state and is allowed
   * to vote. Always 0 for an initial member.
   */
  readonly incarnation: bigint
  /** The display name, if it differs from `name`. See cluster/machine.ts. */
  readonly label?: string
  /** True if the member is a learner that was added as a read replica. See cluster/replicas.ts. */
  readonly replica?: true
}

export interface Membership {
  readonly cluster: ClusterId
  /** Sorted by ID, ascending. */
  readonly members: readonly MemberInfo[]
  /** The IDs of removed members. They can never rejoin. */
  readonly removed: readonly MemberId[]
  /** The index of the entry that produced this membership, or 0 for the initial membership. */
  readonly version: LogIndex
  /** How many times the cluster has been recovered from a single member's data. */
  readonly generation: number
  /** Membership changes up to this index predate the last recovery and are ignored. */
  readonly voidUpTo: LogIndex
}

/** An upper bound on the number of log entries in a cluster's lifetime. */
const GENERATION_STRIDE = 2 ** 44

/** Returns a number that orders memberships, for callers that only track member addresses. */
export function membersVersion(m: Membership): number {
  return m.generation * GENERATION_STRIDE + m.version
}

/** Returns the jurisdiction that all members share, or an empty string if there is none. */
export function clusterJurisdiction({ members }: Membership): string {
  return jurisdictionOf(members[0]?.object ?? '')
}

/** Returns the member as a voter, which is no longer a read replica. */
export function asVoter({ replica: _, ...member }: MemberInfo): MemberInfo {
  return { ...member, learner: false }
}

export function membershipToWire(m: Membership): quorate.member.IMembership {
  return {
    cluster: fromU64(m.cluster),
    members: m.members.map(memberToWire),
    removed: m.removed.map((id) => fromU64(id)),
    version: m.version,
    generation: m.generation,
    voidUpTo: m.voidUpTo,
  }
}

export function membershipFromWire(wire: quorate.member.IMembership): Membership {
  const members = (wire.members ?? []).map(memberFromWire)
  members.sort((a, b) => (a.id < b.id ? -1 : a.id > b.id ? 1 : 0))
  return {
    cluster: clusterId(toU64(wire.cluster)),
    members,
    removed: (wire.removed ?? []).map((id) => memberId(toU64(id))),
    version: logIndex(toNumber(wire.version)),
    generation: toNumber(wire.generation),
    voidUpTo: logIndex(toNumber(wire.voidUpTo)),
  }
}

export function memberToWire(m: MemberInfo): quorate.member.IMember {
  return {
    id: fromU64(m.id),
    name: m.name,
    object: m.object,
    region: m.region,
    peerUrls: [...m.peerURLs],
    clientUrls: [...m.clientURLs],
    learner: m.learner,
    joining: m.joining,
    incarnation: fromU64(m.incarnation),
    ...labelField(m.label),
    ...(m.replica && { replica: true }),
  }
}

/** Strips the fields that may be large and are not needed to contact the member. */
export function contactInfo(member: MemberInfo): MemberInfo {
  return { ...member, peerURLs: [], clientURLs: [], label: '' }
}

function labelField(label: string | null | undefined): { readonly label?: string } {
  return label ? { label } : {}
}

export function memberFromWire(wire: quorate.member.IMember): MemberInfo {
  return {
    id: memberId(toU64(wire.id)),
    name: wire.name ?? '',
    object: wire.object ?? '',
    region: wire.region ?? '',
    peerURLs: wire.peerUrls ?? [],
    clientURLs: wire.clientUrls ?? [],
    learner: wire.learner ?? false,
    joining: wire.joining ?? false,
    incarnation: toU64(wire.incarnation),
    ...labelField(wire.label),
    ...(wire.replica && { replica: true }),
  }
}

/** How one member differs between two memberships. */
export interface MembershipChange {
  readonly change: 'added' | 'removed' | 'promoted' | 'updated'
  readonly member: MemberInfo
}

export function membershipChanges(
  before: readonly MemberInfo[],
  after: readonly MemberInfo[],
): MembershipChange[] {
  const beforeById = new Map(before.map((m) => [m.id, m]))
  const afterIds = new Set(after.map((m) => m.id))
  const changes: MembershipChange[] = before
    .filter((m) => !afterIds.has(m.id))
    .map((member) => ({ change: 'removed', member }))
  for (const member of after) {
    const change = classifyChange(beforeById.get(member.id), member)
    if (change !== null) changes.push({ change, member })
  }
  return changes
}

function classifyChange(
  old: MemberInfo | undefined,
  member: MemberInfo,
): MembershipChange['change'] | null {
  if (old === undefined) return 'added'
  if (old.learner && !member.learner) return 'promoted'
  const fingerprint = ({ name, label, peerURLs, clientURLs }: MemberInfo): string =>
    [label ?? name, ...peerURLs, '', ...clientURLs].join(' ')
  return fingerprint(old) === fingerprint(member) ? null : 'updated'
}

/** Returns the member addresses, optionally excluding a member that has left. */
export function memberAddresses(
  membership: Membership,
  without: MemberId | null = null,
): quorate.member.IMemberAddresses {
  const members = membership.members.filter((m) => m.id !== without)
  return { version: membersVersion(membership), members: members.map(memberToWire) }
}
