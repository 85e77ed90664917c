/** Shows the cluster's usage and estimated cost since the page was opened. */

import { costInDollars, GB } from '../../../../src/base/billing.ts'
import { Facts } from '../parts/facts.tsx'
import type { Bill } from './bill.ts'

const MINUTE_MS = 60_000
const MONTH_MS = 730 * 60 * MINUTE_MS

export function Spending({ bill }: { readonly bill: Bill | null }) {
  if (bill === null) return <p class="hint">Measuring usage…</p>
  const { ms, usage, wakes } = bill
  const dollars = costInDollars(usage)
  const minutes = Math.max(1, Math.round(ms / MINUTE_MS))
  const count = (number: number) => Math.round(number).toLocaleString('en')
  return (
    <>
      <p>
        <b class="price">{inDollars(dollars)}</b>{' '}
        {minutes === 1 ? 'in the last minute' : `in the last ${minutes} minutes`}
        {ms > MINUTE_MS && `; ${inDollars((dollars * MONTH_MS) / ms)} per month at this rate`}
      </p>
      <Facts
        facts={[
          ['Requests', count(usage.requests)],
          ['GB-seconds', count(usage.awakeSeconds * GB)],
          ['Rows written', count(usage.rowsWritten)],
          ['Rows read', count(usage.rowsRead)],
          ['Wake-ups', count(wakes.reduce((sum, [, times]) => sum + times, 0))],
        ]}
      />
      {wakes.length > 0 && (
        <p>
          Wake-up causes: {wakes.map(([cause, times]) => `${cause} (${count(times)})`).join(', ')}.
        </p>
      )}
      <p class="hint fine-print">
        At Cloudflare's rates beyond a plan's included usage, for up to an hour since you opened the
        dashboard. Includes its own requests, but not the edge Worker or storage.
      </p>
    </>
  )
}

function inDollars(dollars: number): string {
  if (dollars < 0.00001) return '$0.00'
  return `$${dollars < 0.01 ? dollars.toFixed(5) : dollars.toFixed(2)}`
}
