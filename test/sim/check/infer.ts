/**
 * Infers a witness (an order of writes) for a history that has no log. Writes with known outcomes
 * are ordered by revision, and the search tries the writes with unknown outcomes in the gaps. This
 * is only suitable for the small histories in tests.
 */
import { Violation, violated } from '../../harness/faults.ts'
import { formatOp, type Op } from '../history.ts'
import { isWrite, type KvResponse } from '../model.ts'
import { checkLinear, type Verdict, type WitnessedWrite } from './linear.ts'

/** Reports whether the response is from a write that created a revision. */
function wrote(response: Op['response']): boolean {
  if (response === null) return false
  if (response.kind === 'put' || response.kind === 'increment') return true
  if (response.kind === 'delete') return response.deleted > 0
  if (response.kind === 'txn') return response.responses.some((r: KvResponse) => wrote(r))
  return false
}

export function checkWithoutLog(ops: readonly Op[]): Verdict {
  const writerOf = new Map<number, Op>()
  const noOps: Op[] = []
  const unknown: Op[] = []
  let newest = 1
  for (const op of ops) {
    if (op.outcome === 'ok') newest = Math.max(newest, op.revision)
    if (!isWrite(op.request)) continue
    if (op.outcome === 'unknown') unknown.push(op)
    else if (!wrote(op.response)) noOps.push(op)
    else {
      const other = writerOf.get(op.revision)
      if (other !== undefined)
        violated(`two writes at one revision\n  ${formatOp(other)}\n  ${formatOp(op)}`)
      writerOf.set(op.revision, op)
    }
  }
  noOps.sort((a, b) => a.revision - b.revision || a.invoked - b.invoked)
  let failure: unknown = new Violation(
    'no order of the writes with unknown outcomes explains the history',
  )

  const attempt = (revision: number, order: Op[], remaining: readonly Op[]): Verdict | null => {
    if (revision > newest) {
      try {
        return checkLinear(ops, order.map(toWitnessed))
      } catch (error) {
        failure = error
        return null
      }
    }
    const noOpsHere = noOps.filter((op) => op.revision === revision)
    const known = writerOf.get(revision)
    if (known !== undefined || revision === 1)
      return attempt(revision + 1, [...order, ...(known ? [known] : []), ...noOpsHere], remaining)
    for (const op of remaining) {
      const found = attempt(
        revision + 1,
        [...order, op, ...noOpsHere],
        remaining.filter((o) => o !== op),
      )
      if (found !== null) return found
    }
    return null
  }
  const verdict = attempt(1, [], unknown)
  if (verdict === null) throw failure
  return verdict
}

function toWitnessed({ requestId, request, invoked }: Op): WitnessedWrite {
  return { requestId, request, internal: false, index: 0, error: null, firstLease: BigInt(invoked) }
}
