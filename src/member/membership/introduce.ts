/**
 * An introduction is the message that gives an uninitialized object its member identity. Initial
 * members receive it from the cluster's creator. Members that are added later receive it from the
 * leader.
 */
import type { MemberInfo, Membership } from '../../cluster/membership.ts'
import { membershipFromWire, membershipToWire } from '../../cluster/membership.ts'
import { invalidArgument } from '../../errors/index.ts'
import { PIPELINE_TIMEOUT_MS } from '../../limits.ts'
import type { Ports } from '../../ports.ts'
import type { quorate } from '../../proto/generated/member.js'
import { toNumber, toU64 } from '../../proto/int64.ts'
import type { ConfState } from '../../raft/index.ts'
import { clusterId, type MemberId, memberId } from '../../types.ts'
import type { Identity } from '../storage/member-table.ts'
import {
  confFromWire,
  confToWire,
  decodePeerResponse,
  idToWire,
  PeerBatch,
  type PeerResponse,
  WIRE_VERSION,
} from '../storage/peer-codec.ts'

/** The identity and membership that a new member starts with. */
export interface NewIdentity {
  readonly identity: Identity
  readonly membership: Membership
  readonly conf: ConfState
}

/**
 * Identifies the only object that may accept an introduction. An added member is identified by its
 * incarnation, and an initial member by its storage ID.
 */
type Recipient = { readonly incarnation: bigint } | { readonly storage: bigint }

/**
 * Sends an introduction to an uninitialized member. `done` receives the response, or null if there
 * was none.
 */
export function introduce(
  ports: Ports,
  from: Identity,
  membership: Membership,
  conf: ConfState,
  to: MemberInfo,
  recipient: Recipient,
  done: (response: PeerResponse | null) => void,
): void {
  const introduction = {
    clusterName: from.clusterName,
    id: idToWire(to.id),
    membership: { ...membershipToWire(membership), conf: confToWire(conf) },
    // A member that joins after membership changes cannot replay them, so it needs a snapshot.
    restored: from.restored || membership.version > 0,
    ...('storage' in recipient
      ? { storage: idToWire(recipient.storage) }
      : { incarnation: idToWire(recipient.incarnation) }),
    generation: from.generation,
    origin: idToWire(from.origin),
    format: from.format,
  }
  const body = PeerBatch.encode({
    version: WIRE_VERSION,
    cluster: idToWire(from.cluster),
    from: idToWire(from.id),
    to: idToWire(to.id),
    introduce: introduction,
  }).finish()
  ports.transport.request(to, body, PIPELINE_TIMEOUT_MS, (result) =>
    done(result.ok ? decodePeerResponse(result.body) : null),
  )
}

/** Decodes and validates an introduction. */
export function decodeIntroduction(wire: quorate.member.IIntroduce): NewIdentity {
  const membership = membershipFromWire(wire.membership ?? {})
  const id: MemberId = memberId(toU64(wire.id))
  if (!membership.members.some((m) => m.id === id)) {
    throw invalidArgument('the introduced member is not in the membership')
  }
  const identity = {
    clusterName: wire.clusterName ?? '',
    cluster: membership.cluster,
    origin: clusterId(toU64(wire.origin)),
    generation: toNumber(wire.generation),
    id,
    creator: false,
    restored: Boolean(wire.restored),
    format: wire.format ?? 0,
    incarnation: toU64(wire.incarnation),
    formerClusters: [],
  }
  return { identity, membership, conf: confFromWire(wire.membership?.conf) }
}
