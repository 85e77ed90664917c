/** Self-tests for the checker: valid histories, and histories with one violation each. */

import type { Observed } from './checker.ts'
import type { Call, Change, Kv, Request, Step } from './history.ts'

const kv = (key: string, value: string, mod: number, version = 1): Kv => {
  return { key, value, create: mod - version + 1, mod, version }
}
const singleStep = (step: Step): Request => ({ compare: [], success: [step], failure: [] })

/** Builds a call that runs from `begin` to `end`. A null `revision` means an unknown outcome. */
function call(
  client: string,
  [begin, end]: readonly [number, number],
  step: Step,
  revision: number | null,
  ...kvs: Kv[]
): Call {
  const response = revision === null ? null : { revision, succeeded: true, results: [kvs] }
  return { client, request: singleStep(step), begin, end, response }
}

const put = (revision: number, written: Kv): Change => {
  return { revision, events: [{ kind: 'put', kv: written }] }
}

const A1 = kv('a', 'one', 2)
const A2 = kv('a', 'two', 3, 2)
const B = kv('b', 'unknown', 4)
const CHANGES: readonly Change[] = [
  put(2, A1),
  put(3, A2),
  put(4, B),
  {
    revision: 5,
    events: [{ kind: 'delete', kv: { key: 'a', value: '', create: 0, mod: 5, version: 0 } }],
  },
]
const CALLS: readonly Call[] = [
  call('x', [0, 1], { put: 'a', value: 'one' }, 2),
  call('x', [2, 5], { put: 'a', value: 'two', prev: true }, 3, A1),
  call('y', [3, 4], { get: 'a' }, 2, A1),
  call('y', [6, 7], { get: 'a' }, 3, A2),
  call('x', [6, 8], { put: 'b', value: 'unknown' }, null),
  call('x', [8, 9], { put: 'b', value: 'never done' }, null),
  call('y', [9, 10], { get: 'b' }, 4, B),
  call('x', [11, 12], { delete: 'a' }, 5, A2),
  call('y', [13, 14], { get: 'a' }, 5),
]
const VALID: Observed = {
  start: { revision: 1, kvs: [] },
  calls: CALLS,
  changes: CHANGES,
  watches: [{ name: 'a watch', changes: CHANGES }],
  states: [{ revision: 3, kvs: [A2] }],
  leases: [{ key: 'b', begin: 0, until: 1000 }],
  holds: [
    { lock: 'l', client: 'x', from: 1, until: 4 },
    { lock: 'l', client: 'y', from: 5, until: 9 },
    { lock: 'other', client: 'x', from: 6, until: 7 },
  ],
  jumps: [],
}

function withWatch(...changes: (Change | undefined)[]): Observed {
  const received = changes.filter((change) => change !== undefined)
  return { ...VALID, watches: [{ name: 'a watch', changes: received }] }
}

/**
 * Adds an increment by 1 with an unknown outcome, and one by 10 that returns `result` at revision 7.
 * The counter takes the given values.
 */
function withIncrements(result: string, ...values: string[]): Observed {
  const returned = { key: '', value: result, create: 0, mod: 0, version: 0 }
  const calls = [
    call('x', [15, 16], { increment: 'n', by: 1 }, null),
    call('y', [17, 18], { increment: 'n', by: 10 }, 7, returned),
  ]
  const changes = values.map((value, i) => put(6 + i, kv('n', value, 6 + i, 1 + i)))
  return { ...VALID, calls: [...CALLS, ...calls], changes: [...CHANGES, ...changes] }
}

const [first, second, third, fourth] = CHANGES

export const PLANTED: readonly (readonly [name: string, observed: Observed, isValid?: true])[] = [
  ['a valid history', VALID, true],
  ['a stale read', { ...VALID, calls: [...CALLS, call('z', [15, 16], { get: 'a' }, 3, A2)] }],
  [
    'a read of a deleted value',
    { ...VALID, calls: [...CALLS, call('z', [15, 16], { get: 'a' }, 5, A2)] },
  ],
  [
    'a lost acknowledged write',
    { ...VALID, calls: [...CALLS, call('z', [15, 16], { put: 'c', value: 'lost' }, 6)] },
  ],
  ['a write applied twice', { ...VALID, changes: [...CHANGES, put(6, kv('b', 'unknown', 6, 2))] }],
  [
    'a write that no client requested',
    { ...VALID, changes: [...CHANGES, put(6, kv('c', '?', 6))] },
  ],
  ['two increments', withIncrements('11', '1', '11'), true],
  ['an increment that overwrites another', withIncrements('10', '1', '10')],
  ['an increment that returns the old value', withIncrements('1', '1', '11')],
  ['an increment applied twice', withIncrements('11', '1', '11', '12')],
  ['a member with a state that never existed', { ...VALID, states: [{ revision: 4, kvs: [A2] }] }],
  ['a lease that expires early', { ...VALID, leases: [{ key: 'a', begin: 0, until: 13 }] }],
  [
    'a lock held by two clients',
    { ...VALID, holds: [...VALID.holds, { lock: 'l', client: 'z', from: 8, until: 10 }] },
  ],
  ['a watch that misses an event', withWatch(first, third, fourth)],
  ['a watch that receives an event twice', withWatch(first, second, second, third)],
  ['a watch that receives events out of order', withWatch(first, third, second)],
]
