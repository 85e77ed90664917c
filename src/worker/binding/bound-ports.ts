/**
 * Wraps the edge's ports to confine a binding to one cluster, one user and one key prefix. The
 * wrapper overrides the user and cluster of every call, and rejects calls for other keys, and
 * the writes of a read-only binding, before they reach a member.
 */

import { compareBytes } from '../../base/bytes.ts'
import { invariant } from '../../base/invariant.ts'
import { Code, Errors, EtcdError } from '../../errors/index.ts'
import { decode, encode } from '../../etcd/codec.ts'
import { decodeHistory, decodeRollback } from '../../etcd/history.ts'
import { hasFlag } from '../../etcd/methods.ts'
import {
  decodeDeleteRange,
  decodeLeaseKeepAlive,
  decodeLeaseRevoke,
  decodeLeaseTimeToLive,
  decodePut,
  decodeRange,
  decodeTxn,
} from '../../etcd/requests.ts'
import { decodeWatchRequest } from '../../etcd/watch.ts'
import type { RequestOp } from '../../mvcc/model/types.ts'
import { isReadOnly } from '../../mvcc/model/validate.ts'
import { unframe } from '../../proto/frames.ts'
import { quorate } from '../../proto/generated/member.js'
import { decodeMessage } from '../../proto/wire.ts'
import { type LeaseId, NO_LEASE } from '../../types.ts'
import type { CallOptions, EdgePorts } from '../context/context.ts'
import {
  type CallResponse,
  type ClientCall,
  type MemberClient,
  type MemberSocket,
  Method,
  type Target,
} from '../context/contract.ts'

/** The identity of a binding and the keys that it may access. */
export interface BindingRestrictions {
  readonly target: Target
  /** The binding's user, or null if it is anonymous. */
  readonly verified: CallOptions['verified']
  /** Whether the deployment rejects unauthenticated clients. */
  readonly authRequired: boolean
  /** The binding may only access keys with this prefix. */
  readonly prefix: Uint8Array
  readonly readOnly: boolean
}

/** A single key, or the range from `key` to `rangeEnd`, as in etcd's requests. */
interface KeyRange {
  readonly key: Uint8Array
  readonly rangeEnd: Uint8Array
}

const ONE_KEY = new Uint8Array(0)

/** All that a read-only binding may call, apart from watches and transactions without a write. */
const READS: ReadonlySet<Method> = new Set([
  Method.RANGE,
  Method.NEXT,
  Method.HOLD,
  Method.HISTORY,
  Method.GET_SCHEMA,
  Method.LEASE_TIME_TO_LIVE,
  Method.LEASE_LEASES,
  Method.MEMBER_LIST,
  Method.STATUS,
  // The edge uses these two to check that the binding's user still exists.
  Method.AUTH_ADMIT,
  Method.USER_GET,
])

function isRead({ method, body }: Pick<ClientCall, 'method' | 'body'>): boolean {
  return method === Method.TXN ? isReadOnly(decodeTxn(body)) : READS.has(method)
}

export function boundPorts<E>(
  ports: EdgePorts<E>,
  restrictions: BindingRestrictions,
): EdgePorts<E> {
  const { target, verified, authRequired, prefix, readOnly } = restrictions
  const checker = prefix.length === 0 ? null : new PrefixChecker(prefix)
  return {
    client(_, context) {
      const client = ports.client(target, context)
      return {
        async call({ token: _token, verified: _verified, authRequired: _authRequired, ...rest }) {
          if (readOnly && !isRead(rest)) throw Errors.readOnlyBinding()
          const identity = {
            ...(verified === null ? {} : { verified }),
            ...(authRequired ? { authRequired } : {}),
          }
          const call = { ...rest, ...identity }
          return checker === null ? client.call(call) : callWithinPrefix(checker, client, call)
        },
      }
    },
    checksWatches: checker !== null,
    async watch(_, context, { requireLeader, acks, encoding }) {
      const call = { requireLeader, acks, encoding, token: null, verified, authRequired, readOnly }
      if (checker === null) return ports.watch(target, context, call)
      invariant(acks && encoding === 'protobuf', 'the edge must relay a watch that it checks')
      return boundSocket(await ports.watch(target, context, call), checker)
    },
    create: () => Promise.reject(cannotCreateClusters()),
    initialMember: () => ({ call: () => Promise.reject(cannotCreateClusters()) }),
    forget: () => {},
  }
}

function cannotCreateClusters(): EtcdError {
  return new EtcdError(
    Code.PermissionDenied,
    'quorate: a binding cannot create clusters. Use the admin API',
  )
}

/**
 * Makes a call if its keys, and the keys of every lease it uses, have the allowed prefix. etcd
 * applies the same rule to users: a caller may use a lease only if it can access all of its keys.
 */
async function callWithinPrefix(
  checker: PrefixChecker,
  client: MemberClient,
  call: ClientCall,
): Promise<CallResponse> {
  const leases = new Set(checker.check(call))
  leases.delete(NO_LEASE)
  const { requestId: _id, clientAssignedId: _assigned, retry: _retry, ...lookup } = call
  const checked = (response: CallResponse): CallResponse => {
    for (const key of decode('LeaseTimeToLiveResponse', response.body ?? ONE_KEY).keys)
      checker.checkRange({ key, rangeEnd: ONE_KEY })
    return response
  }
  const deadline = Date.now() + call.timeoutMs
  // Look up the leases one at a time, because each response may be large.
  for (const id of leases) {
    const body = encode('LeaseTimeToLiveRequest', { ID: id, keys: true })
    const response = checked(
      await client.call({ ...lookup, method: Method.LEASE_TIME_TO_LIVE, body }),
    )
    if (response.code) return response
    if (Date.now() >= deadline) throw Errors.timeout()
  }
  const response = await client.call(call)
  // The lease may have gained keys since the lookup.
  return call.method === Method.LEASE_TIME_TO_LIVE ? checked(response) : response
}

/** Checks that requests only access keys with a given prefix. */
class PrefixChecker {
  readonly #prefix: Uint8Array
  /** The exclusive end of the prefix's range, or null if the range is unbounded. */
  readonly #end: Uint8Array | null

  constructor(prefix: Uint8Array) {
    this.#prefix = prefix
    const last = prefix.findLastIndex((byte) => byte < 255)
    this.#end = last < 0 ? null : prefix.slice(0, last + 1)
    if (this.#end !== null) this.#end[last] = (this.#end[last] ?? 0) + 1
  }

  /** Returns the leases that a call uses. Throws an EtcdError if it names any other keys. */
  check({ method, body }: Pick<ClientCall, 'method' | 'body'>): readonly LeaseId[] {
    switch (method) {
      case Method.RANGE:
        return this.#checkOp(decodeRange(body))
      case Method.PUT:
        return this.#checkOp(decodePut(body))
      case Method.DELETE_RANGE:
        return this.#checkOp(decodeDeleteRange(body))
      case Method.TXN:
        return this.#checkOp(decodeTxn(body))
      case Method.HISTORY:
        this.checkRange(decodeHistory(body))
        return []
      case Method.GET_SCHEMA:
        this.checkRange({
          key: decode('GetSchemaRequest', body ?? ONE_KEY).prefix,
          rangeEnd: ONE_KEY,
        })
        return []
      // A rollback never attaches a key to a lease.
      case Method.ROLLBACK:
        this.checkRange(decodeRollback(body))
        return []
      case Method.LEASE_REVOKE:
        return [decodeLeaseRevoke(body).id]
      case Method.LEASE_TIME_TO_LIVE:
        return [decodeLeaseTimeToLive(body).id]
      case Method.LEASE_KEEP_ALIVE:
        return [decodeLeaseKeepAlive(body)]
      case Method.LEASE_KEEP_ALIVES:
        return decodeMessage(quorate.member.Keepalives, body).messages.map(decodeLeaseKeepAlive)
      default:
        if (hasFlag(method, 'keyless')) return []
        throw this.#deniedError()
    }
  }

  checkRange({ key, rangeEnd }: KeyRange): void {
    const isOpenEnded = rangeEnd.length === 1 && rangeEnd[0] === 0
    const isBelow = isOpenEnded
      ? this.#end === null
      : this.#end === null || compareBytes(rangeEnd, this.#end) <= 0
    const hasPrefix = compareBytes(key.subarray(0, this.#prefix.length), this.#prefix) === 0
    if (!hasPrefix || !isBelow) throw this.#deniedError()
  }

  #checkOp(op: RequestOp): LeaseId[] {
    if (op.kind === 'txn') {
      for (const compare of op.compare) this.checkRange(compare)
      return [...op.success, ...op.failure].flatMap((nested) => this.#checkOp(nested))
    }
    if (op.kind === 'put' || op.kind === 'increment') {
      this.checkRange({ key: op.key, rangeEnd: ONE_KEY })
      return op.kind === 'put' ? [op.lease] : []
    }
    if (op.kind !== 'empty') this.checkRange(op)
    return []
  }

  #deniedError(): EtcdError {
    const prefix = new TextDecoder().decode(this.#prefix)
    return new EtcdError(
      Code.PermissionDenied,
      `quorate: this binding can only access keys with the prefix ${JSON.stringify(prefix)}`,
    )
  }
}

/** Wraps a watch socket so that `send` throws an EtcdError for a watch outside the prefix. */
function boundSocket(socket: MemberSocket, checker: PrefixChecker): MemberSocket {
  return {
    send(data) {
      // Text messages are acknowledgments and pings.
      for (const message of typeof data === 'string' ? [] : unframe(data)) {
        const request = decodeWatchRequest(message)
        if (request.kind === 'create') checker.checkRange(request.spec)
      }
      socket.send(data)
    },
    get bufferedAmount() {
      return socket.bufferedAmount
    },
    set binaryType(type: string) {
      socket.binaryType = type
    },
    accept: () => socket.accept(),
    close: (code, reason) => socket.close(code, reason),
    addEventListener: socket.addEventListener.bind(socket) as MemberSocket['addEventListener'],
  }
}
