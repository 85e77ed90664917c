/**
 * Every pair of different writes, by several pairs of callers, under one idempotency key. The
 * responses and the resulting state must equal those of the same pair without a key. Concurrent
 * writes may take effect in either order.
 */
import { beforeAll, expect, test } from 'vitest'
import { newKey, type Reply } from '../../harness/api.ts'
import { b64 } from '../../harness/encoding.ts'
import { enableAuth, logIn } from '../../harness/users.ts'
import {
  PARALLEL_WRITES,
  type Row,
  readRowStates,
  SERIAL_WRITES,
  summarize,
  WRITES,
} from './isolated-writes.ts'
import { expectEqualHashes, useDeployment } from './setup.ts'

const { api, overlapping } = useDeployment()

const CALLERS = [
  ['root', 'root'],
  ['low', 'root'],
  ['anonymous', 'root'],
  ['alice', 'bob'],
] as const
/** The writes that each serial write is paired with. */
const MIXED = ['put', 'grant', 'txn that reads all', ...Object.keys(SERIAL_WRITES)]
type Caller = (typeof CALLERS)[number][number]

let member = ''
const tokens: Partial<Record<Caller, string>> = {}
beforeAll(async () => {
  await enableAuth(api)
  for (const user of ['root', 'low', 'alice', 'bob'] as const) tokens[user] = await logIn(api, user)
  const { members } = await api.ok('/v3/cluster/member/list', {}, tokens.root)
  member = (members as { name: string; ID: string }[]).find(({ name }) => name === 'm2')?.ID ?? ''
})

/** Two writes and their callers, by name. */
type Pair = readonly [first: string, firstBy: Caller, second: string, secondBy: Caller]

function pairs(
  firsts: readonly string[],
  seconds: readonly string[],
  callers: readonly (readonly [Caller, Caller])[] = CALLERS,
): Pair[] {
  return callers
    .flatMap(([firstBy, secondBy]) =>
      firsts.flatMap((first) => seconds.map((second): Pair => [first, firstBy, second, secondBy])),
    )
    .filter(([first, firstBy, second, secondBy]) => first !== second || firstBy !== secondBy)
}

const nameOf = ([first, firstBy, second, secondBy]: Pair): string =>
  `${firstBy} ${first}, ${secondBy} ${second}`

function write(name: string, caller: Caller, row: Row, key?: string, number = 0): Promise<Reply> {
  const [path, body] = WRITES[name] ?? []
  if (path === undefined || body === undefined) throw new Error(`no such write: ${name}`)
  return api.member(number).post(path, body(row), tokens[caller], key)
}

/** Creates the key `old` and a lease for each row. */
async function prepare(rows: readonly Row[]): Promise<void> {
  for (let from = 0; from < rows.length; from += 100) {
    const success = rows.slice(from, from + 100).map(({ n }) => ({
      request_put: { key: b64(`a/${n}/old`), value: b64('old') },
    }))
    await api.ok('/v3/kv/txn', { success }, tokens.root)
  }
  await overlapping(() =>
    Promise.all(
      rows.map(({ n }) => api.ok('/v3/lease/grant', { ID: String(n), TTL: 6000 }, tokens.root)),
    ),
  )
}

interface PairResult {
  readonly responses: readonly string[]
  readonly state: string
}

let count = 100_000

/** Runs each pair on its own row and returns the results, keyed by the pair's name. */
async function run(
  testPairs: readonly Pair[],
  send: (pair: Pair, row: Row) => Promise<readonly Reply[]>,
): Promise<Record<string, PairResult>> {
  const cases = testPairs.map((pair) => ({ pair, row: { n: count++, member } }))
  const rows = cases.map(({ row }) => row)
  await prepare(rows)
  const replies: (readonly Reply[])[] = []
  if (testPairs.some(([first, , second]) => first in SERIAL_WRITES || second in SERIAL_WRITES))
    for (const { pair, row } of cases) replies.push(await send(pair, row))
  else
    replies.push(
      ...(await overlapping(() => Promise.all(cases.map(({ pair, row }) => send(pair, row))))),
    )
  const states = await readRowStates(api, tokens.root ?? '', rows)
  return Object.fromEntries(
    cases.map(({ pair, row }, i) => [
      nameOf(pair),
      {
        responses: (replies[i] ?? []).map((reply) => summarize(reply, row)),
        state: states[i] ?? '',
      },
    ]),
  )
}

async function inOrder([first, firstBy, second, secondBy]: Pair, row: Row, key?: string) {
  return [await write(first, firstBy, row, key), await write(second, secondBy, row, key)]
}

const baselines = new Map<string, PairResult>()

/** Returns the results of running the pairs in order and without keys. Each pair runs only once. */
async function withoutKeys(testPairs: readonly Pair[]): Promise<Record<string, PairResult>> {
  const missing = testPairs.filter((pair) => !baselines.has(nameOf(pair)))
  if (missing.length > 0)
    for (const entry of Object.entries(await run(missing, inOrder))) baselines.set(...entry)
  return Object.fromEntries(
    testPairs.map(nameOf).map((name) => [name, baselines.get(name) as PairResult]),
  )
}

const PARALLEL_PAIRS = pairs(Object.keys(PARALLEL_WRITES), Object.keys(PARALLEL_WRITES))

test.each([
  ['keys, leases and alarms', PARALLEL_PAIRS],
  [
    'users, roles and members',
    [
      ...pairs(Object.keys(SERIAL_WRITES), MIXED, CALLERS.slice(0, 2)),
      ...pairs(['put', 'grant'], Object.keys(SERIAL_WRITES), CALLERS.slice(0, 2)),
    ],
  ],
])(
  'consecutive writes of %s under one key behave as they do without keys',
  async (_, testPairs) => {
    const expected = await withoutKeys(testPairs)
    // The pairs include successes and both kinds of auth errors.
    const responses = Object.values(expected).flatMap(({ responses }) => responses)
    for (const status of [200, 400, 403]) expect(responses.join()).toContain(`"status":${status}`)
    expect(await run(testPairs, (pair, row) => inOrder(pair, row, newKey()))).toEqual(expected)
  },
)

test.each([
  ['one member', [1, 1]],
  ['two members', [2, 3]],
] as const)('concurrent writes to %s under one key apply in either order', async (_, [a, b]) => {
  const testPairs = PARALLEL_PAIRS.filter(([first, , second]) => first <= second)
  const reverse = ([first, firstBy, second, secondBy]: Pair): Pair => [
    second,
    secondBy,
    first,
    firstBy,
  ]
  const actual = await run(testPairs, ([first, firstBy, second, secondBy], row) => {
    const key = newKey()
    return Promise.all([write(first, firstBy, row, key, a), write(second, secondBy, row, key, b)])
  })
  const forward = await withoutKeys(testPairs)
  const backward = await withoutKeys(testPairs.map(reverse))
  for (const pair of testPairs) {
    const name = nameOf(pair)
    const { responses, state } = backward[nameOf(reverse(pair))] as PairResult
    const allowed = [forward[name], { responses: responses.toReversed(), state }]
    expect(allowed, name).toContainEqual(actual[name])
  }
})

test('all members have the same hash', () => expectEqualHashes(api, tokens.root))
