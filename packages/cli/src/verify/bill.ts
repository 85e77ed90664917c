/** Measures what one put to a sleeping cluster costs, and projects a monthly bill from it. */
import { costInDollars, mapUsage } from '../../../../src/base/billing.ts'
import { CommandError } from '../errors.ts'
import { type Check, outcome } from './check.ts'
import { untilAsleep } from './idle.ts'

const MINUTES_PER_MONTH = 730 * 60
/** The monthly cost of one put per minute, for one member of a new cluster. */
const ESTIMATE_PER_MEMBER = 0.71 / 3
/** Distance and failed attempts to sleep add awake time. A cluster that never sleeps is at 18. */
const MAX_ESTIMATE_FACTOR = 5

export const checkBill: Check = async (context) => {
  const { cluster, signal } = context
  const client = await cluster.client()
  // Keep the cost of the login out of the measurement.
  await client.get('bill', { signal })
  const { members: before } = await untilAsleep(context)
  await client.put('bill', '', { signal })
  const { members: after, polls } = await untilAsleep(context)
  if (after.some(({ boot }, i) => boot !== before[i]?.boot))
    return { status: 'unknown', summary: 'a member restarted and lost its counters', figures: {} }

  const total = mapUsage((key) =>
    after.reduce((sum, { usage }, i) => sum + usage[key] - (before[i]?.usage[key] ?? 0), 0),
  )
  const usage = { ...total, requests: total.requests - polls * after.length }
  if (usage.rowsWritten <= 0 || Object.values(usage).some((n) => n < 0))
    throw new CommandError("the members' usage counters do not reflect the put")
  const monthly = costInDollars(usage) * MINUTES_PER_MONTH
  const limit = ESTIMATE_PER_MEMBER * after.length * MAX_ESTIMATE_FACTOR
  const round = (n: number) => Number(n.toFixed(2))
  const perPut = `${usage.rowsWritten} rows written and ${usage.awakeSeconds.toFixed(1)} member-seconds awake`
  return outcome(
    `$${monthly.toFixed(2)} per month at one put per minute (each: ${perPut})`,
    {
      dollars_per_month: round(monthly),
      limit_dollars: round(limit),
      requests: round(usage.requests),
      awake_seconds: round(usage.awakeSeconds),
      rows_read: usage.rowsRead,
      rows_written: usage.rowsWritten,
    },
    monthly > limit && `the limit is $${limit.toFixed(2)}`,
  )
}
