/**
 * Every pair of different writes, by several pairs of callers, under one idempotency key. The
 * responses and the resulting state must equal those of the same pair without a key. Concurrent
 * writes may take effect in either order.
 */
import { beforeAll, expect, test } from 'vitest'
import { newKey, type Reply } from '../../harness/api.ts'
import { b64 } from '../../harness/encoding.ts'
import { enableAuth, logIn } from '../../harness/users.ts'
import { ALONE, PLAIN, type Row, stateOf, summarize, WRITES } from './isolated-writes.ts'
import { expectEqualHashes, useDeployment } from './setup.ts'

const { api, overlapping } = useDeployment()

const CALLERS = [
  ['root', 'root'],
  ['low', 'root'],
  ['anonymous', 'root'],
  ['alice', 'bob'],
] as const
/** The writes that each serial write is paired with. */
const MIXED = ['put', 'grant', 'txn that reads all', ...Object.keys(ALONE)]
type Who = (typeof CALLERS)[number][number]

let member = ''
const tokens: Partial<Record<Who, string>> = {}
beforeAll(async () => {
  await enableAuth(api)
  for (const who of ['root', 'low', 'alice', 'bob'] as const) tokens[who] = await logIn(api, who)
  const { members } = await api.ok('/v3/cluster/member/list', {}, tokens.root)
  member = (members as { name: string; ID: string }[]).find(({ name }) => name === 'm2')?.ID ?? ''
})

/** Two writes and their callers, by name. */
type Pair = readonly [first: string, firstBy: Who, second: string, secondBy: Who]

function pairs(
  firsts: readonly string[],
  seconds: readonly string[],
  callers: readonly (readonly [Who, Who])[] = CALLERS,
): Pair[] {
  return callers
    .flatMap(([firstBy, secondBy]) =>
      firsts.flatMap((first) => seconds.map((second): Pair => [first, firstBy, second, secondBy])),
    )
    .filter(([first, firstBy, second, secondBy]) => first !== second || firstBy !== secondBy)
}

const nameOf = ([first, firstBy, second, secondBy]: Pair): string =>
  `${firstBy} ${first}, ${secondBy} ${second}`

function write(name: string, by: Who, row: Row, key?: string, number = 0): Promise<Reply> {
  const [path, body] = WRITES[name] ?? []
  if (path === undefined || body === undefined) throw new Error(`no such write: ${name}`)
  return api.member(number).post(path, body(row), tokens[by], key)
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

interface Outcome {
  readonly responses: readonly string[]
  readonly state: string
}

let count = 100_000

/** Runs each pair on its own row and returns the results, keyed by the pair's name. */
async function run(
  all: readonly Pair[],
  send: (pair: Pair, row: Row) => Promise<readonly Reply[]>,
): Promise<Record<string, Outcome>> {
  const cases = all.map((pair) => ({ pair, row: { n: count++, member } }))
  const rows = cases.map(({ row }) => row)
  await prepare(rows)
  const replies: (readonly Reply[])[] = []
  if (all.some(([first, , second]) => first in ALONE || second in ALONE))
    for (const { pair, row } of cases) replies.push(await send(pair, row))
  else
    replies.push(
      ...(await overlapping(() => Promise.all(cases.map(({ pair, row }) => send(pair, row))))),
    )
  const states = await stateOf(api, tokens.root ?? '', rows)
  return Object.fromEntries(
    cases.map(({ pair, row }, i) => [
      nameOf(pair),
      { responses: (replies[i] ?? []).map((one) => summarize(one, row)), state: states[i] ?? '' },
    ]),
  )
}

async function inOrder([first, firstBy, second, secondBy]: Pair, row: Row, key?: string) {
  return [await write(first, firstBy, row, key), await write(second, secondBy, row, key)]
}

const baselines = new Map<string, Outcome>()

/** Returns the results of running the pairs in order and without keys. Each pair runs only once. */
async function withoutKeys(all: readonly Pair[]): Promise<Record<string, Outcome>> {
  const missing = all.filter((pair) => !baselines.has(nameOf(pair)))
  if (missing.length > 0)
    for (const entry of Object.entries(await run(missing, inOrder))) baselines.set(...entry)
  return Object.fromEntries(all.map(nameOf).map((name) => [name, baselines.get(name) as Outcome]))
}

const PLAIN_PAIRS = pairs(Object.keys(PLAIN), Object.keys(PLAIN))

test.each([
  ['keys, leases and alarms', PLAIN_PAIRS],
  [
    'users, roles and members',
    [
      ...pairs(Object.keys(ALONE), MIXED, CALLERS.slice(0, 2)),
      ...pairs(['put', 'grant'], Object.keys(ALONE), CALLERS.slice(0, 2)),
    ],
  ],
])('consecutive writes of %s under one key behave as they do without keys', async (_, all) => {
  const expected = await withoutKeys(all)
  // The pairs include successes and both kinds of auth errors.
  const responses = Object.values(expected).flatMap(({ responses }) => responses)
  for (const status of [200, 400, 403]) expect(responses.join()).toContain(`"status":${status}`)
  expect(await run(all, (pair, row) => inOrder(pair, row, newKey()))).toEqual(expected)
})

test.each([
  ['one member', [1, 1]],
  ['two members', [2, 3]],
] as const)('concurrent writes to %s under one key apply in either order', async (_, [a, b]) => {
  const all = PLAIN_PAIRS.filter(([first, , second]) => first <= second)
  const reverse = ([first, firstBy, second, secondBy]: Pair): Pair => [
    second,
    secondBy,
    first,
    firstBy,
  ]
  const actual = await run(all, ([first, firstBy, second, secondBy], row) => {
    const key = newKey()
    return Promise.all([write(first, firstBy, row, key, a), write(second, secondBy, row, key, b)])
  })
  const forward = await withoutKeys(all)
  const backward = await withoutKeys(all.map(reverse))
  for (const pair of all) {
    const name = nameOf(pair)
    const { responses, state } = backward[nameOf(reverse(pair))] as Outcome
    const allowed = [forward[name], { responses: responses.toReversed(), state }]
    expect(allowed, name).toContainEqual(actual[name])
  }
})

test('all members have the same hash', () => expectEqualHashes(api, tokens.root))
