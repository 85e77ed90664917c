/**
 * The initial state of a cluster. On a create call, the first initial member checks that all the
 * others are uninitialized. It then writes the initial membership and introduces them. After that,
 * configuration changes have no effect on the membership.
 */

import type { MemberInfo, Membership } from '../../cluster/membership.ts'
import { Code, EtcdError, invalidArgument } from '../../errors/index.ts'
import { countOverdueKeys } from '../../lease/index.ts'
import { MAX_INITIAL_MEMBERS, PIPELINE_TIMEOUT_MS } from '../../limits.ts'
import { openStore } from '../../mvcc/index.ts'
import type { Ports, Sql } from '../../ports.ts'
import { quorate } from '../../proto/generated/member.js'
import { toNumber, toU64 } from '../../proto/int64.ts'
import type { ConfState } from '../../raft/index.ts'
import { type ClusterId, clusterId, logIndex, memberId, NO_MEMBER, term } from '../../types.ts'
import { OLDEST_FORMAT } from '../../version.ts'
import type { NewIdentity } from '../membership/introduce.ts'
import { createLog } from '../storage/log-slots.ts'
import {
  createMemberTable,
  type Identity,
  STORAGE_FORMAT,
  saveFlags,
  saveHardState,
} from '../storage/member-table.ts'
import { decodePeerResponse, PeerBatch, WIRE_VERSION } from '../storage/peer-codec.ts'
import { mintId } from '../turn/ids.ts'
import { RESTORED_INDEX } from './restore-staging.ts'

type CreateRequest = quorate.member.ICreateRequest

/**
 * Creates a new member's tables in the caller's transaction. In a restored cluster, every member
 * except the creator must receive a snapshot before it takes part. It cannot become leader while it
 * is waiting for that snapshot.
 */
export function initStorage(
  sql: Sql,
  identity: Identity,
  membership: Membership,
  conf: ConfState,
): void {
  createMemberTable(sql, identity, membership, conf)
  createLog(sql)
  saveFlags(sql, { version: STORAGE_FORMAT, format: identity.format })
  const store = openStore(sql)
  if (identity.incarnation !== 0n || (identity.restored && !identity.creator)) store.awaitSnapshot()
}

/**
 * Creates the tables for the creator of a restored cluster, whose store is already populated. The
 * log starts after a single entry that represents the restored state.
 */
export function initRestoredStorage(
  ports: Ports,
  initial: NewIdentity,
  flags: quorate.member.IFlags,
): void {
  const { sql, clock } = ports
  const overdueKeys = countOverdueKeys(sql, clock.now())
  const restoredLeases = quorate.member.RestoredLeases.encode({ overdueKeys }).finish()
  createMemberTable(sql, { ...initial.identity, restoredLeases }, initial.membership, initial.conf)
  createLog(sql, RESTORED_INDEX, RESTORED_TERM)
  saveHardState(sql, {
    term: RESTORED_TERM,
    vote: NO_MEMBER,
    commit: logIndex(0),
    lastLeader: NO_MEMBER,
  })
  saveFlags(sql, { ...flags, version: STORAGE_FORMAT, format: initial.identity.format })
}

const RESTORED_TERM = term(1)

/** @throws EtcdError if the request does not describe a valid cluster */
export function checkInitialMembers(request: CreateRequest, self: string): void {
  const initialMembers = request.initialMembers ?? []
  const objects = new Set(initialMembers.map((member) => member.object ?? ''))
  const names = new Set(initialMembers.map((member) => member.name ?? ''))
  if (
    !request.cluster ||
    initialMembers.length === 0 ||
    initialMembers.length > MAX_INITIAL_MEMBERS ||
    objects.has('') ||
    names.has('')
  ) {
    throw invalidArgument(
      'a cluster needs a name and one to nine initial members, each with a name and an object',
    )
  }
  if (objects.size !== initialMembers.length || names.size !== initialMembers.length) {
    throw invalidArgument('initial members must have unique names')
  }
  if (initialMembers[0]?.object !== self) {
    throw invalidArgument('a cluster must be created by its first initial member')
  }
}

/**
 * Checks that every other initial member is uninitialized and collects their maximum formats.
 * `done` receives either the error that prevents creation or the cluster's initial format, which is
 * the lowest of those formats, `maxFormat` and the request's limit, but at least OLDEST_FORMAT. Up
 * to `maxAbsent` members may be unreachable. They are introduced when they come up.
 */
export function probeInitialMembers(
  ports: Ports,
  request: CreateRequest,
  maxFormat: number,
  maxAbsent: number,
  done: (result: number | EtcdError) => void,
): void {
  const others = (request.initialMembers ?? []).slice(1)
  let waiting = others.length
  let unreachable = 0
  let error: EtcdError | null = null
  let format = Math.min(maxFormat, request.maxFormat || maxFormat)
  const finish = (): void => done(error ?? Math.max(format, OLDEST_FORMAT))
  if (waiting === 0) {
    finish()
    return
  }
  const body = PeerBatch.encode({ version: WIRE_VERSION, uninitialized: {} }).finish()
  for (const initialMember of others) {
    const address = { object: initialMember.object ?? '', region: initialMember.region ?? '' }
    ports.transport.request(address, body, PIPELINE_TIMEOUT_MS, (result) => {
      if (!result.ok) {
        if (++unreachable > maxAbsent)
          error ??= new EtcdError(
            Code.Unavailable,
            `quorate: initial member ${initialMember.name} is unreachable: ${result.reason}`,
          )
      } else {
        const response = decodePeerResponse(result.body)
        format = Math.min(format, response?.maxFormat ?? 0)
        if (!response?.uninitialized) {
          const message = `quorate: initial member ${initialMember.name} already belongs to a cluster`
          error = new EtcdError(Code.FailedPrecondition, message)
        }
      }
      if (--waiting === 0) finish()
    })
  }
}

/**
 * Generates the permanent IDs of a cluster and its members. The log starts in `format`. `urls`
 * holds the peer URLs of self-hosted members, by name.
 */
export function generateIdentities(
  ports: Ports,
  request: CreateRequest,
  format: number,
  urls: Readonly<Record<string, readonly string[]>> = {},
): NewIdentity {
  const random = (): bigint => mintId(ports.random)
  const cluster: ClusterId = clusterId(toU64(request.id) || random())
  const generation = toNumber(request.generation)
  const ids = new Set<bigint>()
  const members: MemberInfo[] = (request.initialMembers ?? []).map((member) => {
    let id = random()
    while (ids.has(id)) id = random()
    ids.add(id)
    const name = member.name ?? ''
    const region = member.region ?? ''
    // A member could be named "constructor".
    const own = Object.hasOwn(urls, name) ? urls[name] : undefined
    return {
      id: memberId(id),
      name,
      object: member.object ?? '',
      region,
      peerURLs: own ?? [`http://${name}.${region || 'auto'}:2380`],
      clientURLs: member.clientUrl ? [member.clientUrl] : [],
      learner: false,
      joining: false,
      incarnation: 0n,
    }
  })
  const first = members[0]
  if (first === undefined) throw invalidArgument('a cluster needs at least one initial member')
  const sorted = [...members].sort((a, b) => (a.id < b.id ? -1 : 1))
  const conf = {
    voters: sorted.map((m) => m.id),
    learners: [],
  }
  const clusterName = request.cluster ?? ''
  const restored = Boolean(request.restored)
  const own = { clusterName, cluster, origin: cluster, generation, id: first.id }
  const sum = request.restored?.sum
  const identity = {
    ...own,
    creator: true,
    restored,
    format,
    incarnation: 0n,
    formerClusters: [],
    ...(sum?.length ? { sum: new Uint8Array(sum) } : {}),
  }
  return {
    identity,
    membership: {
      cluster,
      members: sorted,
      removed: [],
      version: logIndex(0),
      generation: 0,
      voidUpTo: logIndex(0),
    },
    conf,
  }
}
