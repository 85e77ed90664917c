/**
 * Calls that cost far more than their size, and the data that makes them expensive. They are shared
 * by test/member/turn/lockout.test.ts and the `attacks` benchmark.
 */
import type { RpcName } from '../../src/etcd/generated/rpcs.ts'
import { MAX_USER_KEY_BYTES } from '../../src/limits.ts'

/** An RPC and its request in JSON. */
export type JsonCall = readonly [rpc: RpcName, request: object]

export interface Attack {
  readonly name: string
  /** Returns the n-th call. `revision` is the store's revision before the attack. */
  readonly call: (n: number, revision: number) => JsonCall
  /** The calls that add to `attackerData` before the attack. */
  readonly setup?: readonly JsonCall[]
  /** Whether all calls are retries of one request. */
  readonly isRetried?: boolean
  /**
   * The number of calls for each member. It is set for writes, which must be few enough to pass
   * their checks and reach the log.
   */
  readonly count?: number
}

export const LIVE_KEYS = 100_000
const DELETED_KEYS = 30_000
const LEASES = 2000
const HOT_VERSIONS = 1000
const LARGE_KEYS = 4
const LARGE_BYTES = 1_000_000
const PUTS_PER_TXN = 125
/** The revision at which `attackerData` deletes keys. */
const DELETE_REVISION = 2 + HOT_VERSIONS + DELETED_KEYS / PUTS_PER_TXN
/** The lease of all live keys. */
const LARGE_LEASE = 1
/** A lease with one very long key. */
const LONG_KEY_LEASE = 2

export const times = <T>(length: number, item: (i: number) => T): T[] =>
  Array.from({ length }, (_, i) => item(i))
export const folder = (name: string) => ({ key: btoa(`${name}/`), range_end: btoa(`${name}0`) })
const keyIn = (name: string, i: number) => btoa(`${name}/${String(i).padStart(6, '0')}`)

/** Returns the transactions that put `count` keys into a folder. */
export function fillFolder(name: string, count: number, lease = 0): JsonCall[] {
  const put = (i: number) => ({ request_put: { key: keyIn(name, i), value: btoa('v'), lease } })
  return times(count / PUTS_PER_TXN, (n) => [
    'Txn',
    { success: times(PUTS_PER_TXN, (i) => put(n * PUTS_PER_TXN + i)) },
  ])
}

const LIVE = folder('evil/live')
const DELETED = folder('evil/deleted')
const LONG = folder('evil/long')
/** Too long for the member's key cache. */
const BESIDE_LONG = { key: btoa('evil/long/1'.padEnd(200, 'x')) }
const HOT = { key: btoa('evil/hot') }
const large = (i: number) => ({ key: keyIn('evil/large', i % LARGE_KEYS) })
const liveKeys = (count: number, from = 0) => ({
  key: keyIn('evil/live', from),
  range_end: keyIn('evil/live', from + count),
})

/** Returns the steps that create the attacker's data. The calls of a step may run in any order. */
export function attackerData(): JsonCall[][] {
  return [
    times(LEASES, (i) => ['LeaseGrant', { ID: i + 1, TTL: 86_400 }]),
    times(HOT_VERSIONS, () => ['Put', HOT]),
    fillFolder('evil/deleted', DELETED_KEYS),
    [['DeleteRange', DELETED]],
    fillFolder('evil/live', LIVE_KEYS, LARGE_LEASE),
    times(LARGE_KEYS, (i) => ['Put', { ...large(i), value: btoa('v'.repeat(LARGE_BYTES)) }]),
  ]
}

/** These compares hold for every key, so none of them ends early. */
export const byVersion = (keys: object) => ({
  ...keys,
  target: 'VERSION',
  result: 'LESS',
  version: 1e9,
})
const byValue = (keys: object) => ({ ...keys, target: 'VALUE', result: 'GREATER' })

const PUT = { request_put: { key: btoa('evil/written') } }
const many = (item: object, count = 127) => times(count, () => item)
const nested = (txn: object) => many({ request_txn: txn }, 30)
const SORTED = { ...LIVE, sort_target: 'VALUE', sort_order: 'DESCEND', limit: 1 }

function repeat(name: string, ...call: JsonCall): Attack {
  return { name, call: () => call }
}

function writes(count: number, name: string, ...call: JsonCall): Attack {
  return { ...repeat(name, ...call), count }
}

function guardedPuts(count: number, name: string, compare: readonly object[]): Attack {
  return writes(count, `puts guarded by ${name}`, 'Txn', { compare, success: [PUT] })
}

const LONG_KEYS = times(200, (i): JsonCall => {
  const key = btoa(`evil/long/${i}`.padEnd(MAX_USER_KEY_BYTES, 'k'))
  return ['Put', { key, lease: i === 0 ? LONG_KEY_LEASE : 0 }]
})

/** SQLite reads a long key in full whenever a search passes it. Only the benchmark shows that. */
const LONG_KEY_ATTACKS = [
  repeat('keepalives of a lease with a long key', 'LeaseKeepAlive', { ID: LONG_KEY_LEASE }),
  guardedPuts(1, 'compares of long keys', many(byVersion(LONG))),
  writes(100, 'puts with a lease that has a long key', 'Put', {
    key: btoa('evil/short'),
    lease: LONG_KEY_LEASE,
  }),
  repeat('lists of all leases beside a long key', 'LeaseLeases', {}),
  writes(1, 'compares of missing keys beside long keys', 'Txn', {
    success: [PUT, ...nested({ compare: many(byVersion(BESIDE_LONG), 90) })],
  }),
]

/** The attacks that change the data come last. */
export const ATTACKS: readonly Attack[] = [
  repeat('ranges of all keys', 'Range', LIVE),
  repeat('sorted ranges', 'Range', SORTED),
  repeat('ranges that filter out every key', 'Range', { ...LIVE, max_mod_revision: 1 }),
  repeat('large ranges that cannot be paged', 'Range', {
    ...liveKeys(60_000),
    min_mod_revision: 1,
  }),
  repeat('ranges of deleted keys', 'Range', DELETED),
  repeat('gets of a large value', 'Range', large(0)),
  {
    name: 'counts at old revisions',
    call: (n, now) => ['Range', { ...LIVE, count_only: true, revision: now - 1 - (n % 500) }],
  },
  repeat('old versions of a hot key', 'Txn', {
    success: times(127, (i) => ({ request_range: { ...HOT, revision: 2 + i } })),
  }),
  repeat('read-only compares', 'Txn', { compare: many(byVersion(LIVE)) }),
  repeat('compares with an empty nested transaction', 'Txn', {
    compare: many(byValue(liveKeys(5000))),
    success: [{ request_txn: {} }],
  }),
  repeat('histories', 'History', { ...liveKeys(9000), limit: 1000 }),
  {
    name: 'dry runs of a rollback',
    call: (_, revision) => ['Rollback', { ...LIVE, revision, dry_run: true }],
  },
  repeat('watches from revision 1', 'Watch', {
    create_request: { ...folder('evil'), start_revision: 1, prev_kv: true },
  }),
  repeat('watches of a large delete with its previous values', 'Watch', {
    create_request: { ...DELETED, start_revision: DELETE_REVISION, prev_kv: true },
  }),
  repeat('lists of all leases', 'LeaseLeases', {}),
  repeat('lists of the keys of a lease', 'LeaseTimeToLive', { ID: LARGE_LEASE, keys: true }),
  guardedPuts(100, 'a compare of 900 keys', [byVersion(liveKeys(900))]),
  guardedPuts(2, 'a compare of 45,000 keys', [byVersion(liveKeys(45_000))]),
  repeat('a flood of guarded puts', 'Txn', { compare: [byValue(LIVE)], success: [PUT] }),
  guardedPuts(6, 'many compares of 100 keys', many(byValue(liveKeys(100)))),
  guardedPuts(1, 'compares of deleted keys', many(byVersion(DELETED))),
  guardedPuts(6, 'compares of a large value', many(byValue(large(0)), 16)),
  guardedPuts(1, 'range compares of large values', many(byValue(folder('evil/large')))),
  writes(1, 'nested compares of all keys', 'Txn', {
    success: [PUT, ...nested({ compare: [byVersion(LIVE)] })],
  }),
  writes(1, 'nested compares of a large value', 'Txn', {
    success: [PUT, ...nested({ compare: many({ ...byValue(large(0)), result: 'NOT_EQUAL' }, 30) })],
  }),
  {
    ...guardedPuts(6, 'a compare, with one request ID', [byVersion(liveKeys(10_000))]),
    isRetried: true,
  },
  repeat('sorted ranges after a put', 'Txn', {
    success: [PUT, ...many({ request_range: SORTED })],
  }),
  writes(60, 'deletes of deleted keys', 'DeleteRange', DELETED),
  writes(1, 'nested deletes of deleted keys', 'Txn', {
    success: nested({ success: many({ request_delete_range: DELETED }, 30) }),
  }),
  { name: 'rollbacks', count: 2, call: (_, revision) => ['Rollback', { ...LIVE, revision }] },
  writes(60, 'puts that keep a large value', 'Put', {
    ...large(0),
    ignore_value: true,
    prev_kv: true,
  }),
  {
    name: 'deletes of 2,000 keys',
    count: 17,
    call: (n) => ['DeleteRange', { ...liveKeys(2000, (2000 * n) % LIVE_KEYS), prev_kv: true }],
  },
  writes(500, 'grants of fixed leases', 'LeaseGrant', { TTL: 2, quorate_fixed: true }),
  writes(500, 'increments of a large value', 'Txn', {
    success: [{ quorate_increment: { ...large(0), by: 1 } }],
  }),
  {
    name: 'increments that each grant a lease',
    count: 20,
    call: (n) => {
      const counter = (i: number) => ({ key: keyIn(`evil/count/${n}`, i), by: 1, ttl: 1 })
      return ['Txn', { success: times(128, (i) => ({ quorate_increment: counter(i) })) }]
    },
  },
  ...LONG_KEY_ATTACKS.map((attack) => ({ ...attack, setup: LONG_KEYS })),
]
