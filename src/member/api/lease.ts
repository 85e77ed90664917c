/** Handles the Lease calls that do not write, and prepares lease grants for the log. */

import { concat, EMPTY } from '../../base/bytes.ts'
import { assertNever } from '../../base/invariant.ts'
import { rowCost } from '../../base/sql.ts'
import { Errors, type EtcdError } from '../../errors/index.ts'
import { accountOf } from '../../etcd/call-account.ts'
import { encode } from '../../etcd/codec.ts'
import * as convert from '../../etcd/convert.ts'
import type { MethodOf } from '../../etcd/methods.ts'
import { MAX_LEASE_TTL, MIN_LEASE_TTL } from '../../limits.ts'
import type { Job } from '../../mvcc/index.ts'
import type { Clock, Memory } from '../../ports.ts'
import { quorate } from '../../proto/generated/member.js'
import { decodeMessage } from '../../proto/wire.ts'
import { type LeaseId, leaseId, revision } from '../../types.ts'
import type { Engine } from '../engine/engine.ts'
import type { LeaseResponse } from '../lease/requests.ts'
import { type CallResponse, errorResponse, type Reply, replyOnError } from '../turn/reply.ts'
import { reserveLeaseRequests } from './admission.ts'
import type { IncomingCall } from './call-meter.ts'
import type { HandlerContext } from './context.ts'

const Method = quorate.member.Method
/** The memory used by a lease ID, and the overhead of a key. */
const ID_BYTES = 40
/** The number of leases or keys that one turn lists. A longer list is not a single snapshot. */
const PAGE_ROWS = 500
/** The cost of listing a lease, in rows. Checking the permission for its keys takes a query. */
const LEASE_ROWS = 4

/** Keys are encoded at once, because many small buffers make garbage collection slow. */
interface KeyPage {
  readonly encoded: Uint8Array
  readonly last: Uint8Array | undefined
}

/** A list that is being read, with its size and its cost as in `Job`. */
interface Listing<Item> {
  readonly items: Item[]
  bytes: number
  cost: number
}

/**
 * Fills in the parts of a grant that must be known before it is proposed: the TTL, and the lease ID
 * if the client did not choose one. The ID is derived from the request ID, so that every attempt on
 * any member requests the same lease.
 */
export function prepareGrant(body: Uint8Array, call: Pick<IncomingCall, 'requestId'>): Uint8Array {
  const request = convert.decodeLeaseGrant(body)
  if (request.ttl > MAX_LEASE_TTL) throw Errors.leaseTTLTooLarge()
  let { id } = request
  for (let at = 0; id === 0n && at <= 8; at += 8) {
    const bytes = (call.requestId ?? EMPTY).subarray(at, at + 8)
    if (bytes.length < 8) break // The write will be rejected for its invalid request ID.
    id = leaseId(
      new DataView(bytes.buffer, bytes.byteOffset).getBigUint64(0) & 0x7fff_ffff_ffff_ffffn,
    )
  }
  return convert.encodeLeaseGrantRequest({
    kind: 'leaseGrant',
    id,
    ttl: Math.max(request.ttl, MIN_LEASE_TTL),
    fixed: request.fixed === true,
  })
}

export class LeaseCalls {
  readonly #engine: Engine
  readonly #clock: Clock
  readonly #memory: Memory
  readonly #context: Pick<HandlerContext, 'header' | 'deadline' | 'requireState' | 'read'>

  constructor(
    engine: Engine,
    { clock, memory }: { readonly clock: Clock; readonly memory: Memory },
    context: Pick<HandlerContext, 'header' | 'deadline' | 'requireState' | 'read'>,
  ) {
    this.#engine = engine
    this.#clock = clock
    this.#memory = memory
    this.#context = context
  }

  /** Handles one call within a turn. Errors are either thrown or passed to `reply`. */
  handle(call: IncomingCall, method: MethodOf<'lease'>, body: Uint8Array, reply: Reply): void {
    const { access } = this.#engine
    switch (method) {
      case Method.LEASE_TIME_TO_LIVE:
        reserveLeaseRequests(call, 1, this.#memory)
        this.#timeToLive(convert.decodeLeaseTimeToLive(body), call, reply)
        return
      case Method.LEASE_KEEP_ALIVE: {
        const id = convert.decodeLeaseKeepAlive(body)
        access.requireLeases(call, [id], 'write')
        reserveLeaseRequests(call, 1, this.#memory)
        this.#renew(id, call, reply)
        return
      }
      case Method.LEASE_KEEP_ALIVES:
        this.#renewAll(decodeMessage(quorate.member.Keepalives, body).messages, call, reply)
        return
      case Method.LEASE_LEASES:
        this.#context.read(call, true, reply, () => this.#leases(call, reply))
        return
      default:
        assertNever(method)
    }
  }

  #renew(id: LeaseId, call: IncomingCall, reply: Reply): void {
    this.#requestFromLeader(id, true, call, reply, ({ ttl, revision: at }) => {
      const header = this.#context.header(revision(at))
      reply({ body: convert.encodeLeaseResponse(header, id, ttl) })
    })
  }

  /** Renews a batch of leases. Responds when all have been renewed, or on the first error. */
  #renewAll(requests: readonly Uint8Array[], call: IncomingCall, reply: Reply): void {
    const { access, counters } = this.#engine
    const ids = requests.map(convert.decodeLeaseKeepAlive)
    access.requireLeases(call, ids, 'write')
    reserveLeaseRequests(call, ids.length, this.#memory)
    const messages: Uint8Array[] = []
    let pending = ids.length
    const onResponse = (i: number, response: CallResponse): void => {
      if (pending <= 0) return
      messages[i] = response.body ?? EMPTY
      pending = response.code ? 0 : pending - 1
      if (response.code) reply(response)
      else if (pending === 0)
        reply({ body: quorate.member.Keepalives.encode({ messages }).finish() })
    }
    for (const [i, id] of ids.entries()) {
      // Count each one as a separate keepalive in the metrics.
      const counts = counters.countCall(Method.LEASE_KEEP_ALIVE, 0)
      const startedAt = this.#clock.now()
      const onRenewed: Reply = (response) => {
        counts.onResponse(response.code ?? 0, this.#clock.now() - startedAt)
        onResponse(i, response)
      }
      replyOnError(onRenewed, () => this.#renew(id, call, onRenewed))
    }
    if (ids.length === 0) reply({})
  }

  /** Calls `readPage` once per slice, until it returns true at the end of the list. */
  #list<Item>(
    call: IncomingCall,
    reply: Reply,
    readPage: (listing: Listing<Item>) => boolean,
    respond: (items: Item[]) => void,
  ): void {
    const { jobs, store } = this.#engine
    const createJob = (): Job<Item[]> => {
      const listing: Listing<Item> = { items: [], bytes: 0, cost: 0 }
      const step = (): Item[] | null => {
        this.#context.requireState()
        return readPage(listing) ? listing.items : null
      }
      return Object.assign(listing, { pinRevision: store.revision, step })
    }
    jobs.start({
      createJob,
      check: this.#engine.access.revisionCheck(call),
      done: (items) => replyOnError(reply, () => respond(items)),
      fail: (error) => reply(errorResponse(error)),
      deadline: this.#context.deadline(call),
      working: reply.working,
      queued: reply.queued,
      account: accountOf(call),
      long: true,
    })
  }

  #leases(call: IncomingCall, reply: Reply): void {
    const { store, access } = this.#engine
    const readPage = (listing: Listing<LeaseId>): boolean => {
      const ids = store.leases(listing.items.at(-1) ?? null, PAGE_ROWS).map(({ id }) => id)
      access.requireLeases(call, ids, 'read')
      listing.items.push(...ids)
      listing.bytes += ids.length * ID_BYTES
      listing.cost += ids.length * LEASE_ROWS
      return ids.length < PAGE_ROWS
    }
    this.#list(call, reply, readPage, (ids) =>
      reply({ body: convert.encodeLeaseLeasesResponse(this.#context.header(), ids) }),
    )
  }

  /**
   * Sends a lease request to the leader. Unless the lease was renewed, this member has applied
   * everything that the leader had applied by the time `done` is called.
   */
  #requestFromLeader(
    id: LeaseId,
    renew: boolean,
    call: IncomingCall,
    reply: Reply,
    done: (response: LeaseResponse) => void,
  ): void {
    this.#context.requireState()
    if (this.#engine.isLearner) throw Errors.learnerNotSupported()
    const fail = (e: EtcdError): void => reply(errorResponse(e))
    this.#engine.leases.submit({ id, renew, done, fail, deadline: this.#context.deadline(call) })
  }

  #timeToLive(request: convert.LeaseTimeToLiveRequest, call: IncomingCall, reply: Reply): void {
    const { store, access } = this.#engine
    const { id } = request
    const readPage = (listing: Listing<KeyPage>): boolean => {
      if (store.pendingJob !== null) return true
      access.requireLeases(call, [id], 'read')
      const { keys, ended } = store.leaseKeys(id, listing.items.at(-1)?.last ?? null, PAGE_ROWS)
      const encoded = encode('LeaseTimeToLiveResponse', { keys })
      listing.items.push({ encoded, last: keys.at(-1) })
      listing.bytes += encoded.length + keys.length * ID_BYTES
      for (const key of keys) listing.cost += rowCost(key)
      return ended
    }
    this.#requestFromLeader(id, false, call, reply, (lease) => {
      const respond = (pages: readonly KeyPage[]): void => {
        // A long entry has started in the meantime and may have deleted some keys, so start over.
        if (request.keys && store.pendingJob !== null) this.#timeToLive(request, call, reply)
        else reply(this.#timeToLiveResponse(id, lease, pages))
      }
      replyOnError(reply, () =>
        request.keys ? this.#list(call, reply, readPage, respond) : respond([]),
      )
    })
  }

  #timeToLiveResponse(
    id: LeaseId,
    { ttl: grantedTTL, remaining, index }: LeaseResponse,
    pages: readonly KeyPage[],
  ): CallResponse {
    const header = this.#context.header()
    const lease = this.#engine.store.lease(id)
    // A lease that was granted after the leader responded is a different lease with the same ID.
    if (grantedTTL === 0 || lease === null || lease.index > index)
      return { body: encode('LeaseTimeToLiveResponse', { header, ID: id, TTL: -1 }) }
    // Truncate to whole seconds, as etcd does. Zero or less means expired but not yet revoked.
    const TTL = Math.trunc(remaining / 1000)
    const start = encode('LeaseTimeToLiveResponse', { header, ID: id, TTL, grantedTTL })
    return { body: concat([start, ...pages.map(({ encoded }) => encoded)]) }
  }
}
