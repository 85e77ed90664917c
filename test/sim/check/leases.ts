/**
 * Checks that no lease expires early or without a grant, and that no keepalive succeeds after a lease
 * has ended. The log shows when leases ended, and the history shows which TTLs were granted.
 */
import { violated } from '../../harness/faults.ts'
import { FIXED_TTLS } from '../model.ts'
import type { Verdict, WitnessedWrite } from './linear.ts'

/** A grant or keepalive that returned a TTL. */
export interface Renewal {
  readonly id: string
  /** In seconds. */
  readonly ttl: number
  /**
   * When the request was sent, in virtual milliseconds. For a keepalive this is the successful
   * attempt, and for a grant it is the first attempt.
   */
  readonly sent: number
  /** The position of that send in the global order of client events. */
  readonly order: number
}

/**
 * Checks all leases and returns how many expired.
 *
 * - `committedAt`: the commit time of each log index, in virtual milliseconds.
 * - `jumps`: the forward clock jumps. A lease may expire early by the size of each jump.
 * - `revoked`: when each revoke was acknowledged, as a position in the order of client events,
 *   keyed by request ID. A keepalive that was sent earlier may still be ordered before the revoke.
 * - `clockSpread`: the largest difference between clocks, by which a fixed lease may be early.
 */
export function checkLeases(
  renewals: readonly Renewal[],
  witness: readonly WitnessedWrite[],
  { model, writerOf }: Verdict,
  committedAt: ReadonlyMap<number, number>,
  jumps: readonly { readonly at: number; readonly ms: number }[],
  revoked: ReadonlyMap<string, number>,
  clockSpread: number,
): number {
  const counters = model.counterLeases.map(({ id, ttl, revision }): Renewal => {
    const { startedAt = 0, invoked = 0 } = writerOf.get(revision) ?? {}
    return { id, ttl, sent: startedAt, order: invoked }
  })
  const byId = Map.groupBy([...renewals, ...counters], (r) => r.id)
  const fixed = new Set(counters.map(({ id }) => id))
  const leases = new Set(fixed)
  const granted = new Set(fixed)
  let ended = 0
  for (const { request, requestId, internal, index, error } of witness) {
    if (error !== null) continue
    if (request.kind === 'grant') for (const ids of [leases, granted]) ids.add(request.id)
    if (request.kind === 'grant' && FIXED_TTLS.includes(request.ttl)) fixed.add(request.id)
    if (request.kind === 'revoke' && internal && !granted.has(request.id))
      violated(`lease ${request.id} expired, but no request should have granted it`)
    if (request.kind !== 'revoke' || !leases.delete(request.id)) continue
    const at = committedAt.get(index) ?? 0
    const acknowledged = revoked.get(requestId) ?? Number.POSITIVE_INFINITY
    for (const { ttl, sent, order } of byId.get(request.id) ?? []) {
      if (internal ? sent > at : order > acknowledged)
        violated(`lease ${request.id} was kept alive at ${sent}, revoked at ${at}`)
      let allowed = jumps.reduce((sum, j) => (j.at >= sent && j.at <= at ? sum + j.ms : sum), 0)
      // One clock measures the time left and another ends the lease. The last second is rounded up.
      if (fixed.has(request.id)) allowed += 2 * clockSpread + (ttl === 1 ? 1000 : 0)
      if (internal && at < sent + ttl * 1000 - allowed)
        violated(
          `lease ${request.id} expired at ${at}, only ${at - sent} ms after it was renewed for ${ttl} s`,
        )
    }
    if (internal) ended++
  }
  return ended
}
