/**
 * Checks that a history is linearizable and that each write is applied at most once.
 *
 * The revisions in the response headers allow only one order of writes, which is the log order. The
 * checker takes this order from the log as a witness, and verifies it against the history. Every
 * response must match the model's response at that position, and the order must respect real time.
 */
import { violated } from '../../harness/faults.ts'
import { formatOp, type Op } from '../history.ts'
import {
  COMPACTED,
  COUNTER_ERRORS,
  FUTURE,
  isWrite,
  type KvResponse,
  Model,
  type ModelOp,
  type ModelResponse,
} from '../model.ts'
import { deepEqual } from './deep-equal.ts'

/** A write in the log. Retries are excluded. */
export interface WitnessedWrite {
  readonly requestId: string
  readonly request: ModelOp
  /** Whether the member proposed the write itself, to expire a lease. */
  readonly internal: boolean
  readonly index: number
  /** The error message if auth or an alarm blocked the write, or null. */
  readonly error: string | null
  /** The lowest ID for the leases that its increments grant. The proposer chooses it. */
  readonly firstLease: bigint
}

export interface Verdict {
  readonly model: Model
  /** The write that created each revision. */
  readonly writerOf: ReadonlyMap<number, Op>
  readonly checked: number
  readonly unknownApplied: number
  readonly unknownNotApplied: number
}

interface Compacted {
  readonly op: Op
  readonly revision: number
}

export function checkLinear(ops: readonly Op[], witness: readonly WitnessedWrite[]): Verdict {
  const byId = new Map<string, Op>()
  for (const op of ops) if (op.requestId !== '') byId.set(op.requestId, op)
  const model = new Model()
  const ordered = new Set<Op>()
  const writerOf = new Map<number, Op>()
  const compactions: Compacted[] = []
  let latestInvoked = -1
  let latest: Op | null = null
  let unknownApplied = 0
  const known: { readonly op: Op; readonly expected: ModelResponse; readonly revision: number }[] =
    []

  for (const { requestId, request, error, firstLease } of witness) {
    const op = byId.get(requestId)
    if (op === undefined)
      violated(
        `the log contains a write that no client requested: ${requestId} ${JSON.stringify(request).slice(0, 200)}`,
      )
    if (!deepEqual(op.request, request))
      violated(
        `the logged request differs from the client's request\n  ${formatOp(op)}\n  log: ${JSON.stringify(request)}`,
      )
    if (ordered.has(op)) violated(`applied twice\n  ${formatOp(op)}`)
    ordered.add(op)
    const before = model.revision
    const expected: ModelResponse =
      error === null ? model.apply(op.request, firstLease) : { kind: 'rejected', message: error }
    if (model.revision !== before) writerOf.set(model.revision, op)
    if (op.request.kind === 'compact' && expected.kind === 'compact')
      compactions.push({ op, revision: op.request.revision })
    if (op.returned < latestInvoked && latest !== null) {
      violated(
        `real-time order violated: the first operation returned before the second was invoked, but is ordered after it\n  ${formatOp(op)}\n  ${formatOp(latest)}`,
      )
    }
    if (op.invoked > latestInvoked) {
      latestInvoked = op.invoked
      latest = op
    }
    if (op.outcome === 'unknown') unknownApplied++
    // A retry may have been rejected for a different reason.
    else if (error === null || op.outcome === 'ok')
      known.push({ op, expected, revision: model.revision })
  }
  for (const { op, expected, revision } of known) checkWrite(op, expected, revision, compactions)

  const bounds = new Bounds(ops)
  let checked = ordered.size
  for (const op of ops) {
    if (op.outcome === 'unknown') continue
    checkBounds(op, bounds, writerOf)
    if (ordered.has(op)) continue
    checked++
    if (op.outcome === 'rejected') checkRejection(op, bounds, compactions)
    else if (isWrite(op.request))
      violated(`acknowledged write is not in the log\n  ${formatOp(op)}`)
    // check/leases.ts checks keepalives.
    else if (op.request.kind !== 'keepalive') checkRead(op, model, bounds)
  }
  const unknown = ops.filter((op) => op.outcome === 'unknown' && isWrite(op.request)).length
  return { model, writerOf, checked, unknownApplied, unknownNotApplied: unknown - unknownApplied }
}

function checkWrite(
  op: Op,
  expected: ModelResponse,
  revision: number,
  compacted: readonly Compacted[],
): void {
  const actual = op.response
  if (actual === null) return
  if (expected.kind === 'rejected' || op.outcome === 'rejected') {
    if (!deepEqual(actual, expected))
      violated(
        `wrong response\n  ${formatOp(op)}\n    expected ${JSON.stringify(expected).slice(0, 600)}`,
      )
    return
  }
  if (op.revision !== revision)
    violated(`wrong revision in the response, expected ${revision}\n  ${formatOp(op)}`)
  // If the write's revision has been compacted, a retry returns only the header. Either the client
  // or the member may have retried.
  if (
    op.headerOnly &&
    compacted.some((c) => c.revision >= op.revision && c.op.invoked < op.returned)
  )
    return
  if (!deepEqual(actual, expected))
    violated(
      `wrong response\n  ${formatOp(op)}\n    expected ${JSON.stringify(expected).slice(0, 600)}`,
    )
}

function checkRead(op: Op, model: Model, bounds: Bounds): void {
  const { request } = op
  if (op.revision > model.revision)
    violated(
      `read at revision ${op.revision}, but the newest revision is ${model.revision}\n  ${formatOp(op)}`,
    )
  let expected: KvResponse
  if (request.kind === 'txn') expected = model.readTxn(request, op.revision)
  else if (request.kind === 'range') {
    const at = request.revision > 0 ? request.revision : op.revision
    if (at > op.revision) violated(`read a revision above the one in the header\n  ${formatOp(op)}`)
    if (!op.serializable && request.revision > 0 && at < bounds.compactedBefore(op)) {
      violated(`read a revision after its compaction was acknowledged\n  ${formatOp(op)}`)
    }
    expected = model.range(request, at)
  } else throw new Error('not a read')
  if (!deepEqual(op.response, expected))
    violated(
      `wrong read\n  ${formatOp(op)}\n    expected ${JSON.stringify(expected).slice(0, 600)}`,
    )
}

/** Checks the revision in the header against real time and the requested minimum. */
function checkBounds(op: Op, bounds: Bounds, writerOf: Map<number, Op>): void {
  if (op.outcome !== 'ok') return
  const writer = writerOf.get(op.revision)
  if (writer !== undefined && writer.invoked > op.returned)
    violated(`response from the future\n  ${formatOp(op)}\n  ${formatOp(writer)}`)
  const minimum =
    isWrite(op.request) || !op.serializable
      ? bounds.revisionBefore(op)
      : bounds.memberRevisionBefore(op)
  // A retried write returns its original revision, even if newer revisions have been observed
  // since.
  if (op.revision < minimum && !op.mayBeBehind && !(isWrite(op.request) && op.attempts > 1)) {
    violated(
      `${op.serializable ? "a member's revision went backward" : 'stale response'}: revision ${minimum} had already been observed\n  ${formatOp(op)}`,
    )
  }
  if (op.revision < op.minRevision)
    violated(`response is below the requested minimum revision\n  ${formatOp(op)}`)
}

function checkRejection(op: Op, bounds: Bounds, compactions: readonly Compacted[]): void {
  const { request, response } = op
  if (response?.kind !== 'rejected') return
  if (COUNTER_ERRORS.includes(response.message))
    violated(`an increment was rejected for its value, but is not in the log\n  ${formatOp(op)}`)
  const requested = 'revision' in request ? request.revision : 0
  if (response.message === FUTURE) {
    const minimum = op.serializable ? bounds.memberRevisionBefore(op) : bounds.revisionBefore(op)
    if (requested <= minimum)
      violated(
        `rejected as a future revision, but revision ${minimum} had already been observed\n  ${formatOp(op)}`,
      )
  }
  if (response.message === COMPACTED) {
    const passed = (revision: number) =>
      request.kind === 'compact' ? revision >= requested : revision > requested
    if (!compactions.some((c) => passed(c.revision) && c.op.invoked < op.returned)) {
      violated(
        `rejected as compacted, but no compaction had reached that revision\n  ${formatOp(op)}`,
      )
    }
  }
}

/** Finds the highest revisions that clients had observed before an operation was invoked. */
class Bounds {
  private readonly all: RunningMax
  private readonly compacted: RunningMax
  private readonly perMember = new Map<string, RunningMax>()

  constructor(ops: readonly Op[]) {
    const ok = ops.filter((op) => op.outcome === 'ok').sort((a, b) => a.returned - b.returned)
    this.all = new RunningMax(ok, (op) => op.revision)
    this.compacted = new RunningMax(ok, (op) =>
      op.request.kind === 'compact' ? op.request.revision : 0,
    )
    for (const member of new Set(ok.map((op) => op.member))) {
      this.perMember.set(
        member,
        new RunningMax(
          // A keepalive reports the leader's revision, which its own member may not have reached.
          ok.filter((op) => op.member === member && op.request.kind !== 'keepalive'),
          (op) => op.revision,
        ),
      )
    }
  }

  revisionBefore(op: Op): number {
    return this.all.before(op.invoked)
  }

  memberRevisionBefore(op: Op): number {
    return this.perMember.get(op.member)?.before(op.invoked) ?? 0
  }

  compactedBefore(op: Op): number {
    return this.compacted.before(op.invoked)
  }
}

class RunningMax {
  private readonly at: number[] = []
  private readonly max: number[] = []

  constructor(ops: readonly Op[], value: (op: Op) => number) {
    let max = 0
    for (const op of ops) {
      max = Math.max(max, value(op))
      this.at.push(op.returned)
      this.max.push(max)
    }
  }

  before(time: number): number {
    let lo = 0
    let hi = this.at.length
    while (lo < hi) {
      const mid = (lo + hi) >> 1
      if ((this.at[mid] as number) < time) lo = mid + 1
      else hi = mid
    }
    return lo === 0 ? 0 : (this.max[lo - 1] as number)
  }
}
