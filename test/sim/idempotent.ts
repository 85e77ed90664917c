/**
 * Clients that send idempotency keys (Quorate-Request-Id). They reuse a few keys across all
 * callers, request types and members, both concurrently and sequentially. check/idempotency.ts
 * checks the recorded calls.
 */

import { quorate } from '../../src/proto/generated/member.js'
import type { SimNode } from '../harness/node.ts'
import type { Prng } from '../harness/prng.ts'
import type { ICall, ICallResponse } from '../harness/sim-member.ts'
import { etcd } from '../proto/generated/etcd.js'
import type { AuthChange } from './check/auth-model.ts'
import type { StepChecker } from './check/steps.ts'
import { type ClientWorld, send } from './client.ts'
import { bytesOf, type Decoded, decode, encode, methodOf, num, text } from './codec.ts'
import { increment, txn } from './counters.ts'
import type { KvOp, ModelOp } from './model.ts'

const { Method, AuthenticateRequest, AuthRecord } = quorate.member
const EMPTY = new Uint8Array(0)
/** The callers: anonymous, a user without roles, a reader, a writer, and root. */
export const CALLERS = ['', 'none', 'eye', 'low', 'root'] as const
type Caller = (typeof CALLERS)[number]
/** The key range that the user `eye` may read and the user `low` may write. */
export const GRANTED_RANGE = ['n', 'o'] as const
const TIMEOUT_MS = 2500

/** A call with an idempotency key, and its result. `keyIndex` identifies the key. */
export interface IdempotentOp {
  readonly keyIndex: number
  readonly user: Caller
  readonly request: ModelOp | AuthChange
  readonly member: string
  /** The logical time of the invocation. */
  readonly invoked: number
  /** A lower bound on the member's applied index when the call arrived. */
  minApplied: number
  /** The highest index that any member had applied when the call was invoked. */
  readonly appliedAnywhere: number
  /** The commit index at the time of the response, or Infinity if there was none. */
  committed: number
  outcome: 'ok' | 'rejected' | 'unknown'
  message: string
  decoded: Decoded | null
}

/** A login that returned a token. */
export interface Login {
  readonly user: Caller
  readonly token: string
}

/** Schedules and records the calls. */
export class IdempotentCalls {
  readonly ops: IdempotentOp[] = []
  readonly logins: Login[] = []
  private readonly world: ClientWorld
  private readonly checker: StepChecker
  private readonly prng: Prng
  private readonly keys: readonly Uint8Array[]
  /**
   * When each combination of idempotency key and request was first sent. The caller is ignored,
   * because all callers have the same identity if auth is off.
   */
  private readonly firstSent = new Map<string, number>()
  private readonly meanMs: number
  private readonly hasCounters: boolean
  private stopped = false
  /** The number of calls that have neither returned nor timed out. */
  running = 0

  constructor(world: ClientWorld, checker: StepChecker, prng: Prng, hasCounters: boolean) {
    this.hasCounters = hasCounters
    this.world = world
    this.checker = checker
    this.prng = prng
    this.keys = Array.from({ length: prng.between(2, 6) }, () => prng.bytes(16))
    this.meanMs = prng.pick([400, 1200, 4000])
  }

  start(): void {
    this.scheduleNext()
  }

  stop(): void {
    this.stopped = true
  }

  private scheduleNext(): void {
    const { world, prng } = this
    world.loop.after(prng.exponential(this.meanMs), () => {
      if (this.stopped) return
      if (this.world.authEnabled && prng.chance(0.1)) this.login()
      else this.burst()
      this.scheduleNext()
    })
  }

  /** Sends a few calls with the same idempotency key. */
  private burst(): void {
    const { world, prng } = this
    const keyIndex = prng.int(this.keys.length)
    const gapMs = prng.pick([0, 0, 20, 300])
    const drawCall = () => ({ user: prng.pick(CALLERS), request: this.drawRequest(keyIndex) })
    const first = drawCall()
    for (let i = prng.between(1, 4); i > 0; i--) {
      // Repeat the call, or vary the caller, the request or both.
      const roll = prng.float()
      const other = drawCall()
      const user = roll < 0.6 && roll >= 0.3 ? other.user : roll < 0.75 ? first.user : other.user
      const request = roll < 0.6 ? first.request : other.request
      world.loop.after(gapMs * i * prng.float(), () => this.invoke(keyIndex, user, request))
    }
  }

  /**
   * Draws a request. Its content includes `keyIndex`, so that the checker can match log entries to
   * the idempotency key.
   */
  private drawRequest(keyIndex: number): ModelOp | AuthChange {
    const { prng } = this
    const key = `n${keyIndex}`
    const variant = prng.int(3)
    const put: KvOp = {
      kind: 'put',
      key,
      value: `${keyIndex} ${variant}`,
      lease: '0',
      prevKv: variant === 1,
    }
    const range = (from: string, end: string): KvOp => {
      return {
        kind: 'range',
        key: from,
        end,
        limit: 0,
        revision: 0,
        order: 'none',
        keysOnly: false,
        countOnly: false,
      }
    }
    const lease = String(7000 + 10 * keyIndex + variant)
    const role = `x${keyIndex}`
    const auth = (method: number, body: { finish(): Uint8Array }): AuthChange => {
      return { kind: 'auth', method, body: Buffer.from(body.finish()).toString('hex') }
    }
    if (this.hasCounters && prng.chance(0.5))
      return txn([increment(`${key}c`, { max: '2', ttl: 4 * variant })])
    switch (prng.int(15)) {
      case 0:
        return { kind: 'delete', key, end: '', prevKv: variant === 1 }
      case 1:
        return { kind: 'delete', key, end: `n${keyIndex}${variant}`, prevKv: variant === 1 }
      case 2:
        // If the range has many keys, this delete becomes a long entry.
        return prng.chance(0.3)
          ? { kind: 'delete', key: 'b', end: `c${keyIndex}`, prevKv: false }
          : put
      case 3:
      case 4:
        return txn([put, range('k', 'l')])
      case 5:
        return txn([put, range(...GRANTED_RANGE)])
      case 6:
        return txn([range('\0', '\0'), { kind: 'delete', key, end: '', prevKv: true }])
      case 7:
        return { kind: 'grant', id: lease, ttl: 3600 }
      case 8:
        return { kind: 'revoke', id: lease }
      case 9:
        return auth(Method.ROLE_ADD, etcd.AuthRoleAddRequest.encode({ name: role }))
      case 10: {
        const perm = { permType: variant, key: bytesOf(key) }
        return auth(
          Method.ROLE_GRANT_PERMISSION,
          etcd.AuthRoleGrantPermissionRequest.encode({ name: role, perm }),
        )
      }
      case 11:
        return { kind: 'compact', revision: 2 + 3 * keyIndex + variant, physical: false }
      default:
        return put
    }
  }

  private invoke(keyIndex: number, user: Caller, request: ModelOp | AuthChange): void {
    const { world, prng, checker } = this
    const nodes = world.nodes.filter((n) => n.usable)
    if (this.stopped || nodes.length === 0) return
    const node = prng.pick(nodes)
    const { incarnationCount } = node
    const { written } = checker.durableState(node)
    const op: IdempotentOp = {
      keyIndex,
      user,
      request,
      member: node.object,
      invoked: ++world.order,
      minApplied: checker.last(node).applied,
      appliedAnywhere: Math.max(...world.nodes.map((n) => checker.last(n).applied)),
      committed: Number.POSITIVE_INFINITY,
      outcome: 'unknown',
      message: '',
      decoded: null,
    }
    this.ops.push(op)
    const key = JSON.stringify([keyIndex, request])
    const since = this.firstSent.get(key) ?? world.loop.now
    this.firstSent.set(key, since)
    const retryFields = { clientAssignedId: true, retry: true, ageMs: world.loop.now - since }
    const [method, body] =
      request.kind === 'auth'
        ? [request.method, Buffer.from(request.body, 'hex')]
        : [methodOf(request), encode(request, false)]
    this.call(
      node,
      user,
      { method, body, requestId: this.keys[keyIndex] ?? EMPTY, ...retryFields },
      (response) => {
        // A removed member cannot be inspected, and may have committed more in its last turns.
        if (!node.removed) op.committed = Math.max(checker.lastCommit, checker.last(node).commit)
        // After a restart, only the entries written to tables are guaranteed to be applied.
        if (node.incarnationCount !== incarnationCount) op.minApplied = written
        op.message = response.message ?? ''
        const { code } = response
        // The body of a paged response is not recorded, but its outcome is still checked.
        if (code)
          op.outcome =
            response.unknown || /timed out|leader changed/.test(op.message) ? 'unknown' : 'rejected'
        else op.outcome = 'ok'
        if (!code && request.kind !== 'auth' && !response.next?.length)
          op.decoded = decode(request, response.body ?? EMPTY)
        world.trace.event(
          world.loop.now,
          `idempotent ${op.outcome}`,
          user || 'anonymous',
          request.kind,
          keyIndex,
        )
      },
    )
  }

  private call(
    node: SimNode,
    user: Caller,
    call: ICall,
    done: (response: ICallResponse) => void,
  ): void {
    const { world } = this
    this.running++
    let settled = false
    const end = (response: ICallResponse | null): void => {
      if (settled) return
      settled = true
      this.running--
      if (response !== null) done(response)
    }
    world.loop.after(TIMEOUT_MS + 1000, () => end(null))
    send(
      world,
      node,
      { ...call, verified: user === '' ? null : { user }, timeoutMs: TIMEOUT_MS },
      end,
    )
  }

  /**
   * Logs in twice concurrently, as the edge does after verifying a password. A login may be retried
   * with the same request ID.
   */
  private login(): void {
    const { world, prng } = this
    for (const userName of ['low', prng.pick(['low', 'root'] as const)]) {
      const user = userName as Caller
      const nodes = world.nodes.filter((n) => n.usable)
      if (nodes.length === 0) return
      const node = prng.pick(nodes)
      this.call(
        node,
        '',
        { method: Method.AUTH_RECORD, body: Buffer.from(user) },
        ({ code, body }) => {
          if (code) return
          const { revision } = AuthRecord.decode(body ?? EMPTY)
          const call: ICall = {
            method: Method.AUTHENTICATE,
            body: AuthenticateRequest.encode({ name: user, revision }).finish(),
            requestId: prng.bytes(16),
          }
          for (let attempts = prng.between(1, 2); attempts > 0; attempts--) {
            this.call(prng.pick(nodes), '', call, (response) => {
              if (response.code) return
              this.logins.push({
                user,
                token: etcd.AuthenticateResponse.decode(response.body ?? EMPTY).token,
              })
            })
          }
        },
      )
    }
  }
}

/**
 * Looks up the log entry that created the token, and returns its user. Returns null if there is no
 * such entry.
 */
export function tokenOwner(
  token: string,
  entryAt: (index: number) => Uint8Array | undefined,
): string | null {
  const [secret, index] = token.split('.')
  const data = entryAt(num(index))
  if (data === undefined) return null
  const { auth } = quorate.member.LogEntry.decode(data)
  if (auth?.method !== Method.AUTHENTICATE) return null
  const request = AuthenticateRequest.decode(auth.body ?? EMPTY)
  return text(Buffer.from(request.secret)) === secret ? request.name : null
}
