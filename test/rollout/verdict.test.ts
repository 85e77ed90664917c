import { describe, expect, test } from 'vitest'
import { MAX_HELD_REQUESTS, MAX_ROLLOUT_HOLD_MS } from '../../src/limits.ts'
import {
  DEFAULTS,
  decide,
  FIRST_SETTING,
  type Plan,
  type Setting,
  Tally,
} from '../../src/rollout/index.ts'
import { control, fill, type Group, tallyOf, trial } from './reports.ts'

const { stages, bakeMs: BAKE, minUsers, durationMs: DEADLINE } = DEFAULTS
const PLAN: Plan = {
  fields: ['tax'],
  stages,
  bakeMs: BAKE,
  minUsers,
  ignore: [],
  deadline: DEADLINE,
}
const TIMEOUT = BAKE + MAX_ROLLOUT_HOLD_MS
const NO_REPORTS =
  'Waiting for requests. The app must serve them with config.run or the middleware.'
const BAKING = 'Waiting for the bake time to pass.'

const setting = (stage: number, trialOneIn = 1, controlOneIn = 1) => ({
  stage,
  trialOneIn,
  controlOneIn,
})
const LAST = setting(3)

function verdict(at: Setting, tally: Tally, now: number, plan: Partial<Plan> = {}) {
  return decide({ ...PLAN, ...plan }, { ...at, stepStartedAt: 0 }, tally, now)
}

/** Returns a tally whose reports span the bake time. The last request is still running. */
function baked(groups: readonly Group[], fields = 1): Tally {
  return fill(new Tally(fields), ...groups, control(1, { at: BAKE, outcome: 'started' }))
}

const final = (groups: readonly Group[], plan: Partial<Plan> = {}) =>
  verdict(LAST, baked(groups, plan.fields?.length), BAKE, plan)
const wait = (until: number, reason: string) => ({ kind: 'wait', until, reason })
const abort = (reason: string) => ({ kind: 'abort', reason })
const step = (setting: Setting) => ({ kind: 'step', setting })
const promote = (
  users: number,
  missed: string,
  signals = 'errors, 4xx, redirects, latency, traffic',
) => ({
  kind: 'promote',
  reason: `Compared ${users} users in the trial with 25 outside it (${signals}). Harm to ${missed} of users, or to a rare route, could be missed.`,
})
const TEN = { requests: 10 }
const HEALTHY = [trial(25, TEN), control(25, TEN)] as const

describe('sampling', () => {
  test('without reports, stage 0 raises it twice, says what is wrong, and times out', () => {
    const empty = new Tally(1)
    expect([
      verdict(FIRST_SETTING, empty, 9999),
      verdict(FIRST_SETTING, empty, 10_000),
      verdict(setting(0, 1, 16), empty, 10_000),
      verdict(setting(0), empty, 10_000),
      verdict(setting(0), empty, TIMEOUT),
    ]).toEqual([
      wait(10_000, 'Measuring the traffic.'),
      step(setting(0, 1, 16)),
      step(setting(0)),
      wait(TIMEOUT, NO_REPORTS),
      abort(`The stage has timed out. ${NO_REPORTS}`),
    ])
  })

  test('a short bake time shortens stage 0', () => {
    expect(verdict(setting(0), tallyOf(control(1)), 2000, { bakeMs: 2000 })).toEqual(
      step(setting(1)),
    )
  })

  /** Returns a tally with 50 requests per second for ten seconds. */
  const steady = (users: number) =>
    tallyOf(...Array.from({ length: 500 }, (_, i) => control(1, { from: i % users, at: 20 * i })))

  test('it aims at 25 requests per second in each group', () => {
    expect(verdict(setting(0, 1, 100), steady(500), 10_000)).toEqual(step(setting(1, 2, 198)))
  })

  test('it keeps all of a few busy users', () => {
    expect(verdict(setting(0), steady(10), 10_000)).toEqual(step(setting(1)))
  })

  test.each([
    ['lowers it', [], step(setting(1, 1, 4))],
    [
      'does not erase a doubt',
      [trial(2, { outcome: 'error' }), trial(8, { from: 2 })],
      expect.objectContaining({ kind: 'wait' }),
    ],
  ])('a spike %s', (_, groups, expected) => {
    const spike = [control(500), control(500, { from: 500, at: 10_000 }), ...groups]
    const plan = { ignore: ['traffic'] } as const
    expect(verdict(setting(1), tallyOf(...spike), 10_000, plan)).toEqual(expected)
  })

  test.each([
    ['anonymous', '1 request had no user ID. Pass one to config.run or to the middleware.'],
    [
      'denied',
      "Reports are denied. That is expected for a preview. Otherwise, grant the app's user write permission on `.rollout/report` under the prefix.",
    ],
  ] as const)('%s reports are explained, and are no evidence', (outcome, reason) => {
    const tally = new Tally(1)
    tally.add({ user: 0, isTrial: false, outcome, route: '', fields: 1, durationMs: 0 }, 0)
    expect(verdict(setting(0), tally, BAKE)).toEqual(wait(TIMEOUT, reason))
  })
})

describe('an early stage', () => {
  test('passes without trial users if that fits its share', () => {
    expect(verdict(setting(1), baked([control(30)]), BAKE)).toEqual(step(setting(2)))
  })

  test('holds and then aborts if the trial lacks users', () => {
    const tally = baked([control(990)])
    const reason =
      'The trial has 0 users instead of about 10, so its requests may be getting killed. This blocks the rollout.'
    expect([verdict(setting(1), tally, BAKE), verdict(setting(1), tally, TIMEOUT)]).toEqual([
      wait(TIMEOUT, reason),
      abort(`The stage has timed out. ${reason}`),
    ])
  })

  test("allows for each group's sampling", () => {
    const tally = baked([trial(100), control(100)])
    expect(verdict(setting(1, 1, 99), tally, BAKE - 1)).toEqual(wait(BAKE, BAKING))
    expect(verdict(setting(1, 1, 990), tally, BAKE - 1)).toMatchObject({ until: TIMEOUT })
  })

  test('does not pass on the reports of one user', () => {
    expect(verdict(setting(1), baked([control(1, TEN)]), BAKE)).toEqual(
      wait(TIMEOUT, 'Waiting for requests from 2 users outside the trial.'),
    )
  })

  test('does not pass after the reports have stopped', () => {
    expect(verdict(setting(1), tallyOf(control(30)), BAKE)).toEqual(
      wait(TIMEOUT, 'Requests are no longer being reported. Waiting for the next one.'),
    )
  })
})

describe('harm', () => {
  const figures = 'in the trial, against 0% in the control group (25 and 25 users).'
  const KINDS = [
    ['errors', { outcome: 'error' }, `100% failed ${figures}`],
    ['4xx', { outcome: 'clientError' }, `100% got a 4xx status ${figures}`],
    ['redirects', { outcome: 'redirect' }, `100% were redirected ${figures}`],
    [
      'latency',
      { durationMs: 8000 },
      'the mean duration was 8000 ms in the trial, against 50 ms in the control group (25 and 25 users).',
    ],
  ] as const

  test.each(KINDS)('%s abort, unless they are ignored', (signal, effect, text) => {
    const groups = [trial(25, { ...TEN, ...effect }), control(25, TEN)]
    expect(final(groups)).toEqual(abort(`Of the compared requests, ${text}`))
    expect(final(groups, { ignore: [signal] }).kind).toBe('promote')
  })

  test('five failing users abort at once', () => {
    const tally = tallyOf(trial(5, { outcome: 'error' }), control(25))
    expect(verdict(setting(1, 1, 20), tally, 1000).kind).toBe('abort')
  })

  test('a clear but small difference does not count', () => {
    expect(final([trial(25, { ...TEN, durationMs: 150 }), control(25, TEN)]).kind).toBe('promote')
  })

  test('a rare route is not diluted by a common one', () => {
    const rare = { route: '/pay' }
    const common = [trial(200, TEN), control(200, TEN)]
    const groups = [...common, trial(10, { ...rare, outcome: 'clientError' }), control(10, rare)]
    expect(final(groups)).toEqual(
      abort(
        'Of the requests to `/pay`, 100% got a 4xx status in the trial, against 0% in the control group (10 and 10 users).',
      ),
    )
  })

  test('one failing user in the trial does not block a promotion', () => {
    const crawler = trial(1, { from: 25, requests: 5000, outcome: 'error' })
    expect(final([...HEALTHY, crawler])).toEqual(promote(26, '20%'))
  })

  test('one failing user in the control group does not hide harm', () => {
    const visitor = control(1, { from: 25, requests: 5000, outcome: 'error' })
    expect(final([...HEALTHY, trial(25, { outcome: 'error' }), visitor]).kind).toBe('abort')
  })

  test('three failing users hold the last stage', () => {
    const failing = trial(3, { ...TEN, from: 25, outcome: 'error' })
    expect(final([...HEALTHY, failing])).toEqual(
      wait(
        DEADLINE,
        'Of the compared requests, 11% failed in the trial, against 0% in the control group (28 and 25 users). It may be chance.',
      ),
    )
  })

  test.each([
    [29, 'wait'],
    [30, 'abort'],
  ])('two users who fail %i times each: %s', (requests, kind) => {
    const groups = [trial(2, { requests, outcome: 'error' }), control(3, { requests })]
    expect(final(groups).kind).toBe(kind)
  })

  test.each(['ok', 'redirect'] as const)('a repair passes, with slow %s responses', (outcome) => {
    const broken = control(25, { ...TEN, outcome: 'error', durationMs: 1 })
    expect(final([trial(25, { ...TEN, outcome, durationMs: 900 }), broken])).toEqual(
      promote(25, '11%'),
    )
  })

  test('a change is not promoted while both groups fail', () => {
    const failing = { ...TEN, outcome: 'error' } as const
    expect(final([trial(25, failing), control(25, failing)])).toEqual(
      wait(DEADLINE, 'Most requests fail in both groups, which could hide any harm.'),
    )
  })

  test('unfinished requests hold while they may be in flight, and then abort', () => {
    const groups = [trial(25, { requests: 5 }), trial(25, { requests: 5, outcome: 'started' })]
    const text =
      'Of all requests, 50% did not finish in the trial, against 0% in the control group (25 and 25 users).'
    const early = tallyOf(...groups, control(25, { ...TEN, at: 5000 }))
    expect(verdict(LAST, early, 5000, { bakeMs: 1000 })).toEqual(
      wait(DEADLINE, `${text} It may be chance.`),
    )
    const late = tallyOf(...groups, control(25, { ...TEN, at: BAKE }))
    expect(verdict(LAST, late, BAKE)).toEqual(abort(text))
  })

  test('fewer requests per user block even the last stage, unless traffic is ignored', () => {
    const groups = [trial(25, TEN), control(25, { requests: 20 })]
    expect(final(groups)).toEqual(
      wait(
        TIMEOUT,
        'Users in the trial report fewer requests than the others, so some may be getting killed. This blocks the rollout.',
      ),
    )
    expect(final(groups, { ignore: ['traffic'] })).toEqual(
      promote(25, '11%', 'errors, 4xx, redirects, latency'),
    )
  })

  test("one user's rejection blocks, and a second user's aborts", () => {
    const rejected = { outcome: 'error', rejection: 'tax: too high' } as const
    const reason = 'The app rejected the change: tax: too high'
    const plan = { ignore: ['errors'] } as const
    expect(final([...HEALTHY, trial(1, { ...TEN, ...rejected })], plan)).toEqual(
      wait(DEADLINE, reason),
    )
    expect(final([...HEALTHY, trial(2, rejected)], plan)).toEqual(abort(reason))
  })
})

describe('the last stage', () => {
  test('promotes after the bake time, and states what it could not exclude', () => {
    expect(verdict(LAST, baked(HEALTHY), BAKE - 1)).toEqual(wait(BAKE, BAKING))
    expect(final(HEALTHY)).toEqual(promote(25, '11%'))
  })

  test('counts the bake time from the first report, so lost counts delay it', () => {
    const tally = tallyOf(...HEALTHY.map((group) => ({ ...group, at: BAKE })))
    expect(verdict(LAST, tally, BAKE)).toEqual(wait(2 * BAKE, BAKING))
  })

  test('waits for users in each group', () => {
    expect([final([trial(13), control(15)]), final([trial(15), control(14)])]).toEqual([
      wait(DEADLINE, 'Waiting for 2 more users in the trial.'),
      wait(DEADLINE, 'Waiting for 1 more user outside the trial.'),
    ])
  })

  test('does not wait for a route that is rare, is in one group, or always fails', () => {
    const broken = { route: '/broken', outcome: 'error' } as const
    const routes = [trial(3, broken), control(3, broken), trial(9, { route: '/new' })]
    expect(final([...HEALTHY, ...routes])).toEqual({
      kind: 'promote',
      reason: expect.stringContaining('25 outside it, overall and on 1 route ('),
    })
  })

  test('does not wait because a few more of its users are always redirected', () => {
    const loggedOut = { ...TEN, outcome: 'redirect', from: 100 } as const
    const groups = [trial(18, TEN), trial(7, loggedOut), control(22, TEN), control(3, loggedOut)]
    expect(final(groups).kind).toBe('promote')
  })

  test('waits for enough requests to notice a loss, and fewer if minUsers is low', () => {
    const groups = [trial(25), control(25)]
    expect(final(groups)).toEqual(wait(DEADLINE, 'Waiting for 125 more requests in the trial.'))
    expect(final(groups, { minUsers: 5 })).toEqual(promote(25, '11%'))
  })

  test('waits for the deadline if it has no reports', () => {
    expect([TIMEOUT, DEADLINE].map((now) => verdict(LAST, new Tally(1), now))).toEqual([
      wait(DEADLINE, NO_REPORTS),
      abort(`The deadline has passed. ${NO_REPORTS}`),
    ])
  })

  test('is not promoted after the deadline', () => {
    expect(final(HEALTHY, { deadline: BAKE }).kind).toBe('abort')
  })
})

describe('requests that could try only a part of the change', () => {
  const plan = { fields: ['tax', 'card'] }
  const whole = { ...TEN, fields: 0b11, from: 1000 }
  const note =
    'Some requests could not try `card`, and are no evidence. Their app lacks the field, AsyncLocalStorage or a current client.'

  test('neither cause nor block a promotion', () => {
    expect([
      final(HEALTHY, plan),
      final([...HEALTHY, trial(25, whole), control(25, whole)], plan),
    ]).toEqual([
      wait(DEADLINE, `Waiting for 15 more users in the trial. ${note}`),
      { kind: 'promote', reason: `${promote(25, '11%').reason} ${note}` },
    ])
  })

  test('do not hide harm to the others', () => {
    const others = [trial(10, { ...whole, outcome: 'clientError' }), control(10, whole)]
    expect(final([trial(500), control(500), ...others], plan).kind).toBe('abort')
  })

  test('abort the rollout if that part breaks them', () => {
    expect(final([trial(25, { outcome: 'error' }), control(25)], plan).kind).toBe('abort')
  })
})

describe('the reason of a promotion', () => {
  test('covers users who got a 4xx status, unless that is exempt', () => {
    const refused = trial(2, { ...TEN, from: 23, outcome: 'clientError' })
    const groups = [trial(23, TEN), refused, control(25, TEN)]
    expect(final(groups)).toEqual(promote(25, '27%'))
    expect(final(groups, { ignore: ['4xx'] })).toEqual(
      promote(25, '11%', 'errors, redirects, latency, traffic'),
    )
  })

  test('says that requests without a user ID are not evidence', () => {
    expect(final([...HEALTHY, control(1, { outcome: 'anonymous', from: 1 })])).toEqual({
      kind: 'promote',
      reason: `${promote(25, '11%').reason} Requests without a user ID did not try it.`,
    })
  })
})

describe('a change that harms only some', () => {
  test('is aborted if one request in seven takes 8 seconds', () => {
    const slow = trial(25, { requests: 1, durationMs: 8000 })
    expect(final([trial(25, { requests: 6 }), slow, control(25, TEN)]).kind).toBe('abort')
  })

  test.each([
    [2, 15, 'error'],
    [6, 25, 'clientError'],
    [3, 4, 'redirect'],
  ] as const)('is held if %d of %d users always get the outcome %s', (harmed, users, outcome) => {
    const others = trial(users - harmed, { ...TEN, from: harmed })
    const groups = [trial(harmed, { ...TEN, outcome }), others, control(users, TEN)]
    expect(final(groups, { minUsers: 2 })).toMatchObject({ kind: 'wait', until: DEADLINE })
  })
})

test.each([
  [MAX_HELD_REQUESTS - 200, DEADLINE],
  [MAX_HELD_REQUESTS, TIMEOUT],
])('after %d requests that are no evidence, the last stage waits until %d', (requests, until) => {
  const untried = { requests: requests / 200, fields: 0 }
  expect(final([trial(100, untried), control(100, untried)])).toMatchObject({ kind: 'wait', until })
})
