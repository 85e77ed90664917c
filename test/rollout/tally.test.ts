import { expect, test } from 'vitest'
import { MAX_ROLLOUT_ROUTES, MAX_TALLY_BYTES } from '../../src/limits.ts'
import { Tally } from '../../src/rollout/index.ts'
import { Prng } from '../harness/prng.ts'
import { control, fill, tallyOf, trial } from './reports.ts'

const NOBODY = { users: 0, errorPpm: 0, clientErrorPpm: 0, redirectPpm: 0, latencyMs: 0 }

test('each user has the same weight, and contributes their share of bad requests', () => {
  const tally = tallyOf(
    trial(1, { requests: 1000, outcome: 'error' }),
    trial(3, { from: 1, requests: 3, durationMs: 300 }),
    trial(1, { from: 1, outcome: 'clientError' }),
    trial(2, { from: 2, outcome: 'redirect', durationMs: 300 }),
  )
  expect(tally.figures).toEqual({
    trial: {
      users: 4,
      errorPpm: 250_000,
      clientErrorPpm: 62_500,
      redirectPpm: 125_000,
      latencyMs: 300,
    },
    control: NOBODY,
  })
})

const usersByRoute = ({ routes }: Tally) =>
  routes.map(({ name, outcomes }) => [name, outcomes.errors.trial.users])

test('routes beyond the limit count only toward the whole app', () => {
  const names = Array.from({ length: 100 }, (_, i) => `/${i}`)
  const tally = tallyOf(...names.map((route, from) => trial(1, { route, from })))
  expect(usersByRoute(tally)).toEqual(names.slice(0, MAX_ROLLOUT_ROUTES).map((name) => [name, 1]))
  expect(tally.figures.trial.users).toBe(100)
})

test("a route's name is cut and made printable, and keeps its table after a restart", () => {
  const route = `\0\x1b\u202e${'é'.repeat(5000)}`
  const tally = new Tally(1, tallyOf(trial(2, { route })).encode())
  fill(tally, trial(1, { route, from: 2 }))
  expect(usersByRoute(tally)).toEqual([[`   ${'é'.repeat(38)}`, 3]])
})

test('a user who has been folded into the totals is not counted again', () => {
  const tally = tallyOf(trial(1, { outcome: 'error' }))
  for (let round = 0; round < 5; round++)
    fill(tally, control(2000, { from: 2000 * round }), trial(1, { outcome: 'error' }))
  expect(tally.figures.trial).toEqual({ ...NOBODY, users: 1, errorPpm: 1_000_000 })
})

test('a full tally still counts new users', () => {
  const tally = tallyOf(control(3000), trial(10, { outcome: 'error' }))
  expect(tally.figures.trial).toEqual({ ...NOBODY, users: 10, errorPpm: 1_000_000 })
})

test('the users of a rare route are not displaced by those of a common one', () => {
  const tally = tallyOf(
    trial(1, { route: '/rare' }),
    trial(5000, { from: 1, route: '/' }),
    trial(1, { route: '/rare', outcome: 'error' }),
  )
  expect(tally.routes[0]?.outcomes.errors.trial).toEqual({
    users: 1,
    sum: 0.5,
    squares: 0.25,
    max: 0.5,
  })
})

test('hostile reports neither grow a tally beyond its limit nor spoil its figures', () => {
  const random = new Prng(1n, 'hostile')
  const tally = new Tally(16)
  const size = tally.encode().length
  for (let i = 0; i < 2000; i++) {
    const report = {
      user: random.pick([random.u32(), -1, 0.5, Number.NaN]),
      isTrial: random.chance(0.5),
      outcome: random.pick(['started', 'ok', 'error', 'clientError', 'redirect'] as const),
      route: String(random.u32()).repeat(100),
      fields: random.pick([random.u32(), -1]),
      durationMs: random.pick([-1, 2 ** 32, Number.NaN, Number.POSITIVE_INFINITY]),
      rejection: '\u{1f600}'.repeat(1000),
    }
    tally.add(report, random.u32())
  }
  expect([tally.encode().length, size <= MAX_TALLY_BYTES]).toEqual([size, true])
  const { trial, control } = tally.figures
  const isUint32 = (n: number) => n >>> 0 === n
  expect([trial, control].flatMap(Object.values).filter((n) => !isUint32(n))).toEqual([])
})

test('a decoded tally continues like the original', () => {
  const original = fill(new Tally(3), control(2000, { fields: 7, route: '/' }), trial(9))
  const row = new Uint8Array([0, ...original.encode()])
  const decoded = new Tally(3, row.subarray(1))
  for (const tally of [original, decoded]) fill(tally, control(2500, { outcome: 'error' }))
  expect(Buffer.compare(decoded.encode(), original.encode())).toBe(0)
})

test.each([
  ['no bytes', () => new Uint8Array(0)],
  ['a missing byte', (bytes: Uint8Array) => bytes.subarray(1)],
  ['a changed byte', (bytes: Uint8Array) => bytes.with(5000, 0xff)],
  ['the counts of 0.3.0', () => new Uint8Array(49_448).fill(1)],
])('%s decode to an empty tally', (_, damage) => {
  const decoded = new Tally(1, damage(tallyOf(trial(5)).encode()))
  expect(decoded.isEmpty).toBe(true)
  expect(Buffer.compare(decoded.encode(), new Tally(1).encode())).toBe(0)
})

test('a rejection is cut to 200 bytes, and has no control characters', () => {
  const tally = tallyOf(trial(1, { outcome: 'error', rejection: `a\x1b\n${'é'.repeat(500)}` }))
  expect(tally.rejection).toEqual({ text: `a  ${'é'.repeat(98)}`, isConfirmed: false })
})
