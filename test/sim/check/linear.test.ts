import { describe, expect, test } from 'vitest'
import { increment, txn } from '../counters.ts'
import type { Op } from '../history.ts'
import type { IncrementOp, Kv, KvResponse, ModelOp, ModelResponse, TxnOp } from '../model.ts'
import { COMPACTED, FUTURE, NOT_AN_INTEGER, OUT_OF_BOUNDS, OVERFLOW } from '../model.ts'
import { checkWithoutLog } from './infer.ts'
import { checkRegisters } from './register.ts'

let ids = 0

function op(
  at: readonly [number, number],
  request: ModelOp,
  revision: number,
  response: ModelResponse | null,
  overrides: Partial<Op> = {},
): Op {
  const unknown = response === null
  return {
    client: 0,
    request,
    requestId: request.kind === 'range' ? '' : `id${++ids}`,
    serializable: false,
    minRevision: 0,
    invoked: at[0],
    returned: unknown ? Number.POSITIVE_INFINITY : at[1],
    outcome: unknown ? 'unknown' : response.kind === 'rejected' ? 'rejected' : 'ok',
    response,
    revision,
    headerOnly: false,
    attempts: 1,
    member: 'a',
    ...overrides,
  }
}

function kv(key: string, value: string, mod: number, version = 1, create = mod): Kv {
  return { key, value, create, mod, version, lease: '0' }
}

function put(
  at: readonly [number, number],
  key: string,
  value: string,
  revision: number,
  overrides: Partial<Op> = {},
): Op {
  return op(
    at,
    { kind: 'put', key, value, lease: '0', prevKv: false },
    revision,
    { kind: 'put', prev: null },
    overrides,
  )
}

/** A put with an unknown outcome. */
function unknownPut(at: number, key: string, value: string): Op {
  return op([at, 0], { kind: 'put', key, value, lease: '0', prevKv: false }, 0, null)
}

function del(at: readonly [number, number], key: string, deleted: number, revision: number): Op {
  return op(at, { kind: 'delete', key, end: '', prevKv: false }, revision, {
    kind: 'delete',
    deleted,
    prevs: [],
  })
}

function range(key: string, end = '', revision = 0): ModelOp {
  return {
    kind: 'range',
    key,
    end,
    limit: 0,
    revision,
    order: 'none',
    keysOnly: false,
    countOnly: false,
  }
}

function kvs(...list: Kv[]): KvResponse {
  return { kind: 'range', kvs: list, more: false, count: list.length }
}

function get(
  at: readonly [number, number],
  key: string,
  revision: number,
  found: Kv | null,
  overrides: Partial<Op> = {},
): Op {
  return op(at, range(key), revision, found === null ? kvs() : kvs(found), overrides)
}

/** A transaction that writes both keys atomically. */
function pair(value: string): TxnOp {
  const putKey = (key: string) => ({ kind: 'put', key, value, lease: '0', prevKv: false }) as const
  return { kind: 'txn', compare: [], success: [putKey('x'), putKey('y')], failure: [] }
}

function swap(from: string, to: string): TxnOp {
  return {
    kind: 'txn',
    compare: [{ key: 'x', target: 'value', result: 'equal', operand: from }],
    success: [{ kind: 'put', key: 'x', value: to, lease: '0', prevKv: false }],
    failure: [],
  }
}

const swapped = { kind: 'txn', succeeded: true, responses: [{ kind: 'put', prev: null }] } as const
const notSwapped = { kind: 'txn', succeeded: false, responses: [] } as const
const paired = {
  kind: 'txn',
  succeeded: true,
  responses: [
    { kind: 'put', prev: null },
    { kind: 'put', prev: null },
  ],
} as const

const good: readonly (readonly [string, () => Op[]])[] = [
  [
    'a write followed by a read',
    () => [put([1, 2], 'x', 'a', 2), get([3, 4], 'x', 2, kv('x', 'a', 2))],
  ],
  [
    'reads concurrent with a write see the old value, then the new one',
    () => [
      put([1, 6], 'x', 'a', 2),
      get([2, 3], 'x', 1, null),
      get([4, 5], 'x', 2, kv('x', 'a', 2)),
    ],
  ],
  [
    'a write with an unknown outcome that is never observed',
    () => [unknownPut(1, 'x', 'a'), get([2, 3], 'x', 1, null)],
  ],
  [
    'a write with an unknown outcome that took effect',
    () => [
      unknownPut(1, 'x', 'a'),
      get([2, 3], 'x', 1, null),
      get([4, 5], 'x', 2, kv('x', 'a', 2)),
    ],
  ],
  [
    'a stale serializable read',
    () => [
      put([1, 2], 'x', 'a', 2),
      get([3, 4], 'x', 1, null, { serializable: true, member: 'b' }),
    ],
  ],
  [
    'a read at an old revision',
    () => [
      put([1, 2], 'x', 'a', 2),
      put([3, 4], 'x', 'b', 3),
      op([5, 6], range('x', '', 2), 3, kvs(kv('x', 'a', 2))),
    ],
  ],
  [
    'a retry that returns the revision of the first attempt',
    () => [
      put([1, 9], 'x', 'a', 2, { attempts: 2 }),
      put([3, 4], 'y', 'b', 3),
      get([10, 11], 'x', 3, kv('x', 'a', 2)),
    ],
  ],
  [
    'two concurrent swaps, of which one succeeds',
    () => [
      put([1, 2], 'x', 'a', 2),
      op([3, 6], swap('a', 'b'), 3, swapped),
      op([4, 7], swap('a', 'c'), 3, notSwapped),
    ],
  ],
]

const bad: readonly (readonly [string, () => Op[], RegExp])[] = [
  ['a stale read', () => [put([1, 2], 'x', 'a', 2), get([3, 4], 'x', 1, null)], /stale/],
  [
    'a read that is older than an earlier read',
    () => [
      put([1, 20], 'x', 'a', 2),
      get([2, 3], 'x', 2, kv('x', 'a', 2)),
      get([4, 5], 'x', 1, null),
    ],
    /stale/,
  ],
  [
    'a lost write',
    () => [put([1, 2], 'x', 'a', 2), put([3, 4], 'y', 'b', 3), get([5, 6], 'x', 3, null)],
    /wrong read/,
  ],
  [
    'a lost write whose revision is reused',
    () => [put([1, 2], 'x', 'a', 2), put([3, 4], 'y', 'b', 2)],
    /two writes at one revision/,
  ],
  [
    'a write applied twice',
    () => [
      put([1, 9], 'x', 'a', 2, { attempts: 2 }),
      put([3, 4], 'x', 'b', 3),
      get([10, 11], 'x', 4, kv('x', 'a', 4, 3, 2)),
    ],
    /no order|newest/,
  ],
  [
    'a write with an unknown outcome applied twice',
    () => [
      unknownPut(1, 'x', 'a'),
      get([2, 3], 'x', 2, kv('x', 'a', 2)),
      put([4, 5], 'x', 'b', 3),
      get([6, 7], 'x', 4, kv('x', 'a', 4, 3, 2)),
    ],
    /no order|newest/,
  ],
  [
    'a read of a value never written',
    () => [put([1, 2], 'x', 'a', 2), get([3, 4], 'x', 2, kv('x', 'z', 2))],
    /wrong read/,
  ],
  [
    'a read from the future',
    () => [get([1, 2], 'x', 2, kv('x', 'a', 2)), put([3, 4], 'x', 'a', 2)],
    /future/,
  ],
  [
    'a write with an unknown outcome observed before it was invoked',
    () => [get([1, 2], 'x', 2, kv('x', 'a', 2)), unknownPut(3, 'x', 'a')],
    /future/,
  ],
  [
    'a revision that goes backward on one member',
    () => [
      put([1, 2], 'x', 'a', 2),
      get([3, 4], 'x', 2, kv('x', 'a', 2), { serializable: true, member: 'b' }),
      get([5, 6], 'x', 1, null, { serializable: true, member: 'b' }),
    ],
    /went backward/,
  ],
  [
    'a read below the requested minimum revision',
    () => [
      put([1, 2], 'x', 'a', 2),
      get([3, 4], 'x', 1, null, { serializable: true, minRevision: 2, member: 'b' }),
    ],
    /minimum revision/,
  ],
  [
    'a serializable read that mixes revisions',
    () => [
      put([1, 2], 'x', 'a', 2),
      put([3, 4], 'y', 'b', 3),
      op([5, 6], range('x', 'z'), 2, kvs(kv('x', 'a', 2), kv('y', 'b', 3)), {
        serializable: true,
        member: 'b',
      }),
    ],
    /wrong read/,
  ],
  [
    'a partially visible transaction',
    () => [op([1, 2], pair('a'), 2, paired), op([3, 4], range('x', 'z'), 2, kvs(kv('x', 'a', 2)))],
    /wrong read/,
  ],
  [
    'two swaps that both succeed',
    () => [
      put([1, 2], 'x', 'a', 2),
      op([3, 6], swap('a', 'b'), 3, swapped),
      op([4, 7], swap('a', 'c'), 4, swapped),
    ],
    /wrong response|wrong revision/,
  ],
  [
    'a swap that fails although its comparison holds',
    () => [put([1, 2], 'x', 'a', 2), op([3, 4], swap('a', 'b'), 2, notSwapped)],
    /wrong response|wrong revision/,
  ],
  [
    'a delete that counts a missing key',
    () => [put([1, 2], 'x', 'a', 2), del([3, 4], 'y', 1, 3)],
    /wrong response|wrong revision/,
  ],
  [
    'a delete that does not remove its key',
    () => [put([1, 2], 'x', 'a', 2), del([3, 4], 'x', 1, 3), get([5, 6], 'x', 3, kv('x', 'a', 2))],
    /wrong read/,
  ],
  [
    'a write ordered before an earlier, completed write',
    () => [put([1, 2], 'x', 'a', 3), put([3, 4], 'x', 'b', 2)],
    /real-time|stale/,
  ],
  [
    'a wrong version',
    () => [
      put([1, 2], 'x', 'a', 2),
      put([3, 4], 'x', 'b', 3),
      get([5, 6], 'x', 3, kv('x', 'b', 3, 3, 2)),
    ],
    /wrong read/,
  ],
  [
    'a wrong previous value',
    () => [
      put([1, 2], 'x', 'a', 2),
      op([3, 4], { kind: 'put', key: 'x', value: 'b', lease: '0', prevKv: true }, 3, {
        kind: 'put',
        prev: null,
      }),
    ],
    /wrong response|wrong revision/,
  ],
  [
    'a rejected write that took effect',
    () => [
      op([1, 2], { kind: 'put', key: 'x', value: 'a', lease: '0', prevKv: false }, 0, {
        kind: 'rejected',
        message: 'no leader',
      }),
      get([3, 4], 'x', 2, kv('x', 'a', 2)),
    ],
    /no order|newest/,
  ],
  [
    'a future revision error for a revision that was already observed',
    () => [
      put([1, 2], 'x', 'a', 2),
      op([3, 4], range('x', '', 2), 0, { kind: 'rejected', message: FUTURE }),
    ],
    /future revision/,
  ],
  [
    'a compacted error without a compaction',
    () => [
      put([1, 2], 'x', 'a', 2),
      op([3, 4], range('x', '', 1), 0, { kind: 'rejected', message: COMPACTED }),
    ],
    /compacted/,
  ],
  [
    'a successful read of a compacted revision',
    () => [
      put([1, 2], 'x', 'a', 2),
      put([3, 4], 'x', 'b', 3),
      op([5, 6], { kind: 'compact', revision: 3, physical: false }, 3, { kind: 'compact' }),
      op([7, 8], range('x', '', 2), 3, kvs(kv('x', 'a', 2))),
    ],
    /compact/,
  ],
]

describe('the linearizability checker accepts', () => {
  for (const [name, ops] of good) {
    test(name, () => {
      checkWithoutLog(ops())
      expect(checkRegisters(ops(), ['x', 'y'])).toBe(0)
    })
  }
})

describe('the linearizability checker rejects', () => {
  for (const [name, ops, pattern] of bad)
    test(name, () => expect(() => checkWithoutLog(ops())).toThrow(pattern))
})

describe('with increments, the linearizability checker', () => {
  const MAX = String(2n ** 63n - 1n)
  type Options = Partial<IncrementOp>
  const add = (at: number, revision: number, value: string, options: Options = {}) =>
    op([at, at + 1], txn([increment('n', options)]), revision, {
      kind: 'txn',
      succeeded: true,
      responses: [{ kind: 'increment', value }],
    })
  const unknown = op([1, 0], txn([increment('n')]), 0, null)
  const start = (value: string) => put([1, 2], 'n', value, 2)
  /** A rejected txn that puts x and y before its increment. */
  const fail = (message: string, options: Options = {}) =>
    op([3, 4], txn([pair('a'), increment('n', options)]), 2, { kind: 'rejected', message })
  /** Without a log, a lease's ID is the time at which its increment was invoked. */
  const read = (lease: string) => get([5, 6], 'n', 3, { ...kv('n', '2', 3, 2, 2), lease })
  const ttl = { ttl: 9 }

  test.each<[string, Op[]]>([
    ['an unknown outcome that counted', [unknown, add(3, 3, '2')]],
    ['an unknown outcome that did not count', [unknown, add(3, 2, '1')]],
    ['a result at the bound', [add(1, 2, MAX, { by: MAX, max: MAX })]],
    ['a step back toward the bound', [start('9'), add(3, 3, '8', { by: '-1', max: '5' })]],
    ['an error at the bound', [start('1'), fail(OUT_OF_BOUNDS, { max: '1' })]],
    ['an overflow error', [start(MAX), fail(OVERFLOW)]],
    ['an error for a fraction', [start('1.5'), fail(NOT_AN_INTEGER)]],
    ['a lease that is kept', [add(1, 2, '1', ttl), add(3, 3, '2', ttl), read('1')]],
  ])('accepts %s', (_, ops) => {
    expect(() => checkWithoutLog(ops)).not.toThrow()
  })

  test.each<[string, Op[], RegExp]>([
    ['a lost increment', [add(1, 2, '1'), add(3, 3, '1')], /wrong response/],
    ['an unknown outcome that counted twice', [unknown, add(3, 4, '3')], /no order/],
    ['a result above max', [add(1, 2, '1', { max: '0' })], /wrong response/],
    ['a result below min', [add(1, 2, '-1', { by: '-1', min: '0' })], /wrong response/],
    [
      'an error within the bound',
      [start('1'), fail(OUT_OF_BOUNDS, { max: '2' })],
      /wrong response/,
    ],
    ['a wraparound', [start(MAX), add(3, 3, String(-(2n ** 63n)))], /wrong response/],
    ['an empty value that counts as 0', [start(''), add(3, 3, '1')], /wrong response/],
    [
      'a put from a rejected txn',
      [start(MAX), fail(OVERFLOW), get([5, 6], 'x', 2, kv('x', 'a', 2))],
      /wrong read/,
    ],
    ['a lease that is dropped', [add(1, 2, '1', ttl), add(3, 3, '2'), read('0')], /wrong read/],
    ['a lease for an existing key', [start('1'), add(3, 3, '2', ttl), read('3')], /wrong read/],
  ])('rejects %s', (_, ops, pattern) => {
    expect(() => checkWithoutLog(ops)).toThrow(pattern)
  })
})

/** The violations that the register checker can detect from values alone. */
const badRegisters = [
  'a stale read',
  'a lost write',
  'a read of a value never written',
  'a read from the future',
  'two swaps that both succeed',
]

describe('the register checker rejects', () => {
  for (const [name, ops] of bad) {
    if (badRegisters.includes(name))
      test(name, () => expect(() => checkRegisters(ops(), ['x', 'y'])).toThrow(/not linearizable/))
  }
})
