/**
 * Simulated clients. Each runs one operation at a time, retries on other members with the same
 * request ID, and records the result in the history.
 */

import { scopedRequestId } from '../../src/member/api/request-id.ts'
import { quorate } from '../../src/proto/generated/member.js'
import type { FaultCounts } from '../harness/faults.ts'
import type { Loop } from '../harness/loop.ts'
import type { Network } from '../harness/network.ts'
import type { SimNode } from '../harness/node.ts'
import type { Prng } from '../harness/prng.ts'
import type { ICall, ICallResponse } from '../harness/sim-member.ts'
import type { Trace } from '../harness/trace.ts'
import type { Renewal } from './check/leases.ts'
import { decode, encode, memberIdOf, methodOf } from './codec.ts'
import type { DelayedWrites } from './delayed-writes.ts'
import type { Op } from './history.ts'
import { isWrite, type ModelOp, STATE_ERRORS } from './model.ts'
import type { Sessions } from './sessions/sessions.ts'

export interface ClientWorld {
  readonly loop: Loop
  readonly prng: Prng
  readonly net: Network
  readonly faults: FaultCounts
  readonly trace: Trace
  readonly nodes: readonly SimNode[]
  readonly history: Op[]
  /** The probability that a request or response is lost between a client and a member. */
  loss: number
  readonly delayed?: DelayedWrites
  /** Set in runs where some operations and watches go through sessions at the edge. */
  sessions?: Sessions
  /** The TTLs that clients were granted. */
  readonly renewals: Renewal[]
  /** Returns `StepChecker.leaderLags`. */
  readonly leaderLags?: () => number
  /** A logical clock that orders all client events. */
  order: number
  /** Whether auth is enabled. */
  readonly authEnabled: boolean
  /** The default identity for calls. It is ignored if auth is off. */
  readonly root: { readonly user: 'root'; readonly cluster: string }
}

export interface Invocation {
  readonly request: ModelOp
  readonly serializable: boolean
  readonly minRevision: number
}

export class Client {
  readonly id: number
  /** The highest revision in any response to this client. */
  maxRevision = 0
  /** The last value and mod revision read for each key, for compare-and-swap. */
  readonly known = new Map<string, { mod: number; value: string }>()
  private readonly world: ClientWorld

  constructor(id: number, world: ClientWorld) {
    this.id = id
    this.world = world
  }

  /**
   * Sends an operation to `first`, and retries on other members. It makes at most `maxAttempts`
   * attempts in total.
   */
  invoke(
    invocation: Invocation,
    first: SimNode,
    maxAttempts: number,
    timeoutMs: number,
    done: (op: Op) => void,
  ): void {
    const { world } = this
    const { request } = invocation
    const write = isWrite(request)
    const requestId = write ? world.prng.bytes(16) : new Uint8Array(0)
    const body = encode(request, invocation.serializable)
    const sessions = world.sessions?.isChosen() ? world.sessions : null
    // If a session client chose the request ID, the log stores a digest instead of the ID itself.
    const loggedId =
      sessions !== null && write
        ? scopedRequestId(
            { method: methodOf(request), body, requestId },
            world.authEnabled ? 'root' : null,
          )
        : requestId
    if (sessions !== null) sessions.running++
    const op: Op = {
      client: this.id,
      request,
      requestId: Buffer.from(loggedId).toString('hex'),
      serializable: invocation.serializable,
      minRevision: invocation.minRevision,
      invoked: ++world.order,
      startedAt: world.loop.now,
      returned: Number.POSITIVE_INFINITY,
      outcome: 'unknown',
      response: null,
      revision: 0,
      headerOnly: false,
      attempts: 0,
      member: '',
    }
    world.history.push(op)
    const startedAt = world.loop.now
    const lagsBefore = world.leaderLags?.()
    let finished = false
    let isUncertain = false
    const finish = () => {
      if (finished) return
      finished = true
      if (sessions !== null) sessions.running--
      if (op.outcome !== 'unknown') op.returned = ++world.order
      const revision = op.outcome === 'ok' ? op.revision : 0
      world.trace.event(
        world.loop.now,
        `client ${op.outcome}`,
        `client ${this.id}`,
        request.kind,
        revision,
        op.attempts,
      )
      if (op.outcome === 'ok') this.observe(op)
      done(op)
    }
    const attempt = (node: SimNode) => {
      op.attempts++
      const sent = world.loop.now
      const order = world.order
      let settled = false
      // In a session, the edge chooses the member. We only find out which member from the response
      // header.
      let member = sessions === null ? node.object : ''
      const call: ICall = {
        method: methodOf(request),
        body,
        requestId,
        retry: op.attempts > 1,
        ageMs: sent - startedAt,
        timeoutMs,
        minRevision: invocation.minRevision,
      }
      const next = (outcome: 'unknown' | 'not applied', error: string) => {
        if (settled || finished) return
        settled = true
        if (outcome === 'unknown') isUncertain = true
        if (op.attempts < maxAttempts) {
          const others = world.nodes.filter((n) => n !== node && n.usable)
          world.loop.after(20 + world.prng.exponential(100), () => {
            if (!finished) attempt(others.length > 0 ? world.prng.pick(others) : node)
          })
          return
        }
        if (write && !isUncertain) {
          op.outcome = 'rejected'
          op.response = { kind: 'rejected', message: error }
          op.member = member
        }
        finish()
      }
      world.loop.after(timeoutMs + 500, () => next('unknown', 'no response'))
      const onResponse = (response: ICallResponse | null) => {
        if (finished) return
        if (response === null) return next('unknown', 'connection cut')
        const { code, message, unknown } = {
          code: response.code ?? 0,
          message: response.message ?? '',
          unknown: response.unknown ?? false,
        }
        if (code !== 0 && STATE_ERRORS.includes(message)) {
          op.outcome = 'rejected'
          op.response = { kind: 'rejected', message }
          op.member = member
          settled = true
          return finish()
        }
        if (code !== 0) {
          world.trace.event(world.loop.now, 'rejected', node.object, code, message)
          // An error that the log recorded is also the result of every earlier attempt.
          if (response.recorded) isUncertain = false
          // The edge must flag every write whose outcome is unknown.
          const mayBeApplied = sessions === null && /timed out|leader changed/.test(message)
          return next(unknown || mayBeApplied ? 'unknown' : 'not applied', message)
        }
        const decoded = decode(request, response.body ?? new Uint8Array(0))
        member ||= objectOf(world, memberIdOf(response.body ?? new Uint8Array(0)))
        const succeed = () => {
          if (finished) return
          settled = true
          op.outcome = 'ok'
          op.response = decoded.response
          op.revision = decoded.revision
          op.headerOnly = decoded.headerOnly
          if (request.kind === 'keepalive') op.mayBeBehind = world.leaderLags?.() !== lagsBefore
          op.member = member
          if (request.kind === 'grant')
            world.renewals.push({
              id: request.id,
              ttl: request.ttl,
              sent: startedAt,
              order: op.invoked,
            })
          if (
            op.response.kind === 'keepalive' &&
            request.kind === 'keepalive' &&
            op.response.ttl > 0
          )
            world.renewals.push({ id: request.id, ttl: op.response.ttl, sent, order })
          finish()
        }
        if (response.next === null || response.next === undefined || response.next.length === 0)
          return succeed()
        if (decoded.response.kind !== 'range')
          return next('unknown', 'a paged response that is not a range')
        const kvs = [...decoded.response.kvs]
        const head = decoded.response
        fetchPages(world, node, response.next, kvs, (ok) => {
          if (!ok) return next(write ? 'unknown' : 'not applied', 'a page was lost')
          Object.assign(decoded, { response: { ...head, kvs } })
          succeed()
        })
      }
      if (sessions === null) send(world, node, call, onResponse)
      else sessions.call(node, call, onResponse)
    }
    attempt(first)
  }

  private observe(op: Op): void {
    this.maxRevision = Math.max(this.maxRevision, op.revision)
    if (op.response?.kind !== 'range') return
    for (const kv of op.response.kvs) this.known.set(kv.key, { mod: kv.mod, value: kv.value })
  }
}

/**
 * Returns the object name of the member with this ID. Falls back to the ID if that member is not in
 * memory.
 */
function objectOf({ nodes }: ClientWorld, id: bigint): string {
  return (
    nodes.find((node) => node.incarnation?.member?.inspect().id === id)?.object ?? id.toString(16)
  )
}

/** Fetches the remaining pages of a range from the member that returned the first page. */
function fetchPages(
  world: ClientWorld,
  node: SimNode,
  next: Uint8Array,
  kvs: unknown[],
  done: (ok: boolean) => void,
): void {
  let finished = false
  const end = (ok: boolean) => {
    if (!finished) done(ok)
    finished = true
  }
  world.loop.after(5000, () => end(false))
  send(
    world,
    node,
    { method: quorate.member.Method.NEXT, body: next, timeoutMs: 4000 },
    (response) => {
      if (finished) return
      if (response === null || (response.code ?? 0) !== 0) return end(false)
      const page = decode(PAGE_REQUEST, response.body ?? new Uint8Array(0)).response
      if (page.kind === 'range') kvs.push(...page.kvs)
      if (response.next === null || response.next === undefined || response.next.length === 0)
        return end(true)
      fetchPages(world, node, response.next, kvs, end)
    },
  )
}

const PAGE_REQUEST: ModelOp = {
  kind: 'range',
  key: '',
  end: '',
  limit: 0,
  revision: 0,
  order: 'none',
  keysOnly: false,
  countOnly: false,
}

/**
 * Sends one call over a lossy network, as root by default. A null response means that the
 * connection was cut.
 */
export function send(
  world: ClientWorld,
  node: SimNode,
  call: ICall,
  onResponse: (response: ICallResponse | null) => void,
): void {
  const { loop, prng, faults, net } = world
  if (prng.chance(world.loss)) {
    faults.hit('client call lost')
    return
  }
  const isWrite = (call.requestId?.length ?? 0) > 0
  // Set `sentAt` from the member's clock, as the edge does once it has synchronized with that
  // clock.
  const sent = { verified: world.root, ...call, ...(isWrite && { sentAt: node.now() }) }
  const deliver = () =>
    node.call([sent], (_, response) => {
      if (prng.chance(world.loss)) {
        faults.hit('client response lost')
        return
      }
      loop.after(net.latency() * 0.4, () => onResponse(response))
    })
  loop.after(net.latency() * 0.4, () =>
    isWrite && world.delayed !== undefined ? world.delayed.pass(deliver) : deliver(),
  )
}
