/** An invented shop with six routes, and some changes to it. */
import { hash } from './model.ts'
import type { Change, Served } from './scenarios.ts'

/** `share` is of all requests, and `ms` is the median duration. */
const ROUTES = [
  { route: '/', share: 0.38, ms: 30, outcome: 'ok' },
  { route: '/product', share: 0.4, ms: 80, outcome: 'ok' },
  { route: '/search', share: 0.12, ms: 500, outcome: 'ok' },
  { route: '/login', share: 0.04, ms: 150, outcome: 'redirect' },
  { route: '/missing', share: 0.04, ms: 5, outcome: 'clientError' },
  { route: '/checkout', share: 0.02, ms: 900, outcome: 'ok' },
] as const
const PAGES = ['/', '/product', '/search']
const BACKGROUND_ERRORS = 0.003

/** Turns two uniform numbers into a log-normal factor. */
const spread = (sigma: number, a: number, b: number) =>
  Math.exp(sigma * Math.sqrt(-2 * Math.log(1 - a)) * Math.cos(2 * Math.PI * b))

/** Each user has their own mix of routes, and their own distance from the database. */
function usual(user: number, random: { float(): number }): Served {
  const seed = hash(user, 0) * 2 ** 32
  const trait = (n: number, sigma: number) => spread(sigma, hash(seed, n), hash(seed, ~n))
  const weights = ROUTES.map(({ share }, i) => share * trait(i + 1, 0.7))
  let left = random.float() * weights.reduce((a, b) => a + b)
  const chosen = weights.findIndex((weight) => {
    left -= weight
    return left < 0
  })
  const { route, ms, outcome } = ROUTES[chosen] ?? ROUTES[0]
  return {
    route,
    outcome: random.float() < BACKGROUND_ERRORS ? 'error' : outcome,
    durationMs: ms * trait(0, 0.4) * spread(0.4, random.float(), random.float()),
    isHarmed: false,
  }
}

/** `harm` returns what differs for a request in the trial, or false. */
function harmful(harm: (served: Served, user: number) => Partial<Served> | false): Change {
  return {
    isHarmless: false,
    serve(isTrial, user, random) {
      const served = usual(user, random)
      const effect = isTrial && harm(served, user)
      return effect ? { ...served, ...effect, isHarmed: true } : served
    },
  }
}

export const SHOP_CHANGES = {
  harmless: { isHarmless: true, serve: (_, user, random) => usual(user, random) },
  'harmless, a fifth are logged out': {
    isHarmless: true,
    serve: (_, user, random) => ({
      ...usual(user, random),
      ...(user % 5 === 0 && { outcome: 'redirect' }),
    }),
  },
  'every page fails': harmful(({ route }) => PAGES.includes(route) && { outcome: 'error' }),
  '429 for three users in five': harmful((_, user) => user % 5 < 3 && { outcome: 'clientError' }),
  '429 for one user in five': harmful((_, user) => user % 5 === 0 && { outcome: 'clientError' }),
  'fails for one user in five': harmful((_, user) => user % 5 === 0 && { outcome: 'error' }),
  'every checkout fails': harmful(({ route }) => route === '/checkout' && { outcome: 'error' }),
  'search is four times slower': harmful(
    ({ route, durationMs }) => route === '/search' && { durationMs: 4 * durationMs },
  ),
} satisfies Record<string, Change>
