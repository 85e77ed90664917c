/** The increments in the workload. */
import { quorate } from '../../src/proto/generated/member.js'
import { violated } from '../harness/faults.ts'
import type { Prng } from '../harness/prng.ts'
import type { WitnessedWrite } from './check/linear.ts'
import type { StepChecker } from './check/steps.ts'
import { NEXT_FORMAT } from './limits.ts'
import { type IncrementOp, incrementsOf, type KvOp, type TxnOp, type TxnStep } from './model.ts'

/** The ranges that the workload reads, watches and rolls back include these keys. */
const KEYS = ['kc0', 'kc1', 'kc2']
const LIMIT = 2n ** 63n
const EXTREMES = [LIMIT - 1n, -LIMIT, 2n ** 53n + 1n].map(String)
const NOT_INTEGERS = ['', '-', '1.5', ' 1', '01', '0x10', '1e3', String(LIMIT)]

export function increment(key: string, options: Partial<IncrementOp> = {}): IncrementOp {
  return { kind: 'increment', key, by: '1', min: null, max: null, ttl: 0, ...options }
}

export function txn(success: readonly TxnStep[]): TxnOp {
  return { kind: 'txn', compare: [], success, failure: [] }
}

/** Draws a write to the counters. It may include `others`, which must not write to them. */
export function drawCounterWrite(prng: Prng, others: readonly KvOp[]): KvOp {
  const [key = '', second = ''] = prng.shuffle(KEYS)
  const roll = prng.float()
  if (roll < 0.15) return { kind: 'delete', key, end: prng.pick(['', 'kd']), prevKv: true }
  if (roll < 0.25) {
    const value = prng.pick(prng.pick([EXTREMES, NOT_INTEGERS]))
    return { kind: 'put', key, value, lease: '0', prevKv: true }
  }
  const first = drawIncrement(prng, key)
  if (roll < 0.6) return txn([first])
  if (roll < 0.8) return txn(prng.shuffle([first, ...others]))
  const nested: TxnOp = {
    kind: 'txn',
    compare: [{ key, target: 'version', result: 'greater', operand: 1 }],
    success: [drawIncrement(prng, second)],
    failure: [drawIncrement(prng, second)],
  }
  return txn(prng.shuffle([first, nested, ...others]))
}

function drawIncrement(prng: Prng, key: string): IncrementOp {
  return increment(key, {
    by: prng.chance(0.1) ? prng.pick(EXTREMES) : String(prng.between(-2, 3)),
    min: prng.chance(0.3) ? String(prng.between(-2, 0)) : null,
    max: prng.chance(0.3) ? String(prng.between(0, 4)) : null,
    // All these leases expire during the run, so the log reveals one that was granted by mistake.
    ttl: prng.pick([0, 0, 2, 4, 45]),
  })
}

/** Checks that the log has no increment before the upgrade was finalized. */
export function checkIncrementFormat(
  { firstFormat, committed }: StepChecker,
  witness: readonly WitnessedWrite[],
): void {
  const first = witness.find(({ request }) => incrementsOf(request).length > 0)
  if (first === undefined || firstFormat >= NEXT_FORMAT) return
  const isFinalized = committed
    .slice(0, first.index)
    // An entry that starts with 0 is the finish marker of a long entry.
    .filter(({ type, data }) => type === 0 && data[0] !== 0)
    .some(({ data }) => quorate.member.LogEntry.decode(data).request === 'raiseFormat')
  if (!isFinalized) violated(`entry ${first.index} has an increment in format ${firstFormat}`)
}
