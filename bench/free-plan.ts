import { GB, type Usage } from '../src/base/billing.ts'

/** The daily limits of the free plan. */
export const FREE_PLAN: Usage = {
  requests: 100_000,
  rowsWritten: 100_000,
  rowsRead: 5_000_000,
  awakeSeconds: 13_000 / GB,
}
