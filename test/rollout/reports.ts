/** Builds tallies from short descriptions of traffic. */
import { type Report, Tally } from '../../src/rollout/index.ts'

/** `users` users with consecutive hashes from `from`, who each send `requests` requests. */
export interface Users extends Partial<Omit<Report, 'user' | 'isTrial'>> {
  readonly users: number
  readonly from?: number
  readonly requests?: number
  /** When the reports arrive. */
  readonly at?: number
}

export const trial = (users: number, more: Omit<Users, 'users'> = {}) => ({
  users,
  isTrial: true,
  ...more,
})
export const control = (users: number, more: Omit<Users, 'users'> = {}) => ({
  users,
  isTrial: false,
  ...more,
})
export type Group = ReturnType<typeof trial>

/** A request with the outcome `started` never ends. */
export function fill(tally: Tally, ...groups: readonly Group[]): Tally {
  for (const { users, from = 0, requests = 1, at = 0, ...more } of groups) {
    for (let i = 0; i < users * requests; i++) {
      const user = (more.isTrial ? 1e9 : 0) + from + (i % users)
      const report: Report = { user, outcome: 'ok', route: '', fields: 1, durationMs: 50, ...more }
      tally.add({ ...report, outcome: 'started', fields: 0, rejection: undefined }, at)
      if (report.outcome !== 'started') tally.add(report, at)
    }
  }
  return tally
}

export const tallyOf = (...groups: readonly Group[]): Tally => fill(new Tally(1), ...groups)
