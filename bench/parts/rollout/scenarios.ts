/** The changes that the benchmark rolls out, in the model and in workerd. */
import { type ConfigSchema, defineConfig } from '../../../packages/client/src/index.ts'

export type Settings = { readonly mode: string }

export function defineSettings(prefix: string) {
  const text: ConfigSchema<string> = {
    '~standard': { validate: (value) => ({ value: `${value}` }) },
  }
  return defineConfig(prefix, { fields: { mode: text }, failClosed: true })
}

/** What happens to a request. A `killed` one reports only its start, and a `lost` one nothing. */
export interface Served {
  readonly outcome: 'ok' | 'error' | 'clientError' | 'redirect' | 'killed' | 'lost'
  readonly route: string
  readonly durationMs: number
  readonly isHarmed: boolean
}

export interface Change {
  readonly isHarmless: boolean
  serve(isTrial: boolean, user: number, random: { float(): number }): Served
}

const BACKGROUND_ERRORS = 0.005
const RARE_ROUTE = 0.01

/** Most requests take 20 to 100 ms, and one in twenty takes a second. */
function usual(random: { float(): number }, errors = BACKGROUND_ERRORS, route = '/'): Served {
  const speed = random.float()
  const outcome = random.float() < errors ? 'error' : 'ok'
  return { outcome, route, durationMs: speed < 0.05 ? 1000 : 20 + 80 * speed, isHarmed: false }
}

function harmless(serve: Change['serve']): Change {
  return { isHarmless: true, serve }
}

function harmful(share: number, effect: Partial<Served>): Change {
  return {
    isHarmless: false,
    serve: (isTrial, _, random) =>
      isTrial && random.float() < share
        ? { ...usual(random), ...effect, isHarmed: true }
        : usual(random),
  }
}

const failsSome = harmful(0.2, { outcome: 'error' })

export const CHANGES = {
  'fails every request': harmful(1, { outcome: 'error' }),
  '429 on every request': harmful(1, { outcome: 'clientError' }),
  'redirects every request': harmful(1, { outcome: 'redirect' }),
  '8 s pages': harmful(1, { durationMs: 8000 }),
  '8 s for one request in seven': harmful(1 / 7, { durationMs: 8000 }),
  'kills half, after the start report': harmful(0.5, { outcome: 'killed' }),
  'kills half, with the start report': harmful(0.5, { outcome: 'lost' }),
  'breaks a route with 1% of requests': {
    isHarmless: false,
    serve(isTrial, _, random) {
      if (random.float() >= RARE_ROUTE) return usual(random)
      const served = usual(random, BACKGROUND_ERRORS, '/rare')
      return isTrial ? { ...served, outcome: 'error', isHarmed: true } : served
    },
  },
  'fails 20%, and one visitor always fails': {
    ...failsSome,
    serve: (isTrial, user, random) =>
      user === 0 ? usual(random, 1) : failsSome.serve(isTrial, user, random),
  },
  'fails 2%': harmful(0.02, { outcome: 'error' }),
  'harmless, 0.5% errors': harmless((_isTrial, _user, random) => usual(random)),
  'harmless, one user always fails': harmless((_, user, random) => usual(random, user ? 0 : 1)),
  'harmless, a fifth are redirected': harmless((_, user, random) => ({
    ...usual(random),
    ...(user % 5 === 0 && { outcome: 'redirect' }),
  })),
  'repairs an outage': harmless((isTrial, _, random) =>
    usual(random, isTrial ? BACKGROUND_ERRORS : 1),
  ),
} satisfies Record<string, Change>

export type ChangeName = keyof typeof CHANGES

/** A call of the app's Worker, which serves `count` requests of random users. */
export interface Batch {
  readonly prefix: string
  readonly change: ChangeName
  readonly users: number
  readonly count: number
}

export interface BatchResult {
  /** When each request started, and whether it read a new value. */
  readonly served: readonly { at: number; isNew: boolean; isHarmed: boolean }[]
  /** The reports that the isolate has sent since its last response. */
  readonly reports: number
}
