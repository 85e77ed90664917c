import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { costInDollars, PRICES } from '../../../src/base/billing.ts'
import { parseVitals } from '../../../src/base/vitals.ts'
import { Meter } from '../src/cluster/bill.ts'

const metrics = (boot: string, rows: number) => `# TYPE quorate_info gauge
quorate_info{version="0.1.0",cluster="default",member="m1",boot="${boot}"} 1
quorate_member_colo{member="m2",colo="LHR"} 1
quorate_member_colo{member="m1",colo="AMS"} 1
quorate_awake 1
quorate_wakes_total{reason="peer message"} 2
quorate_wakes_total{reason="write"} 3
quorate_rows_written_total ${rows}
quorate_calls_total{method="put"} 10
quorate_peer_stream_messages_total 40
quorate_peer_request_duration_seconds_bucket{peer="m2",le="+Inf"} 4
quorate_peer_request_duration_seconds_sum{peer="m2"} 0.5
quorate_peer_request_duration_seconds_count{peer="m2"} 4
quorate_peer_request_duration_seconds_sum{peer="m3"} 0
quorate_peer_request_duration_seconds_count{peer="m3"} 0
`

test('parses a member’s metrics', () => {
  expect(parseVitals(metrics('a', 7), 'm1')).toMatchObject({
    boot: 'a',
    isAwake: true,
    wakes: new Map([
      ['peer message', 2],
      ['write', 3],
    ]),
    colo: 'AMS',
    usage: { requests: 12, rowsWritten: 7 },
    roundTrips: new Map([['m2', 125]]),
  })
})

test('sums usage across samples, including after a member restarts', () => {
  const meter = new Meter()
  const sample = (atMs: number, boot: string, rows: number) =>
    meter.add({ atMs, members: [{ id: 1n, vitals: parseVitals(metrics(boot, rows), 'm1') }] })
  expect(sample(0, 'a', 100)).toBeNull()
  expect(sample(1000, 'a', 150)).toMatchObject({ ms: 1000, usage: { rowsWritten: 50 }, wakes: [] })
  expect(sample(2000, 'b', 30)).toMatchObject({
    ms: 2000,
    usage: { rowsWritten: 80 },
    wakes: [
      ['write', 3],
      ['peer message', 2],
    ],
  })
  // Usage older than an hour is dropped.
  expect(sample(3_601_500, 'b', 31)).toMatchObject({ usage: { rowsWritten: 1 } })
})

test('uses the prices in docs/reference/pricing.md', () => {
  const text = readFileSync(new URL('../../../docs/reference/pricing.md', import.meta.url), 'utf8')
  const priceOf = (item: string) =>
    Number(new RegExp(`^\\| ${item} +\\| +([\\d.]+) `, 'm').exec(text)?.[1])
  expect(PRICES).toEqual({
    requests: priceOf('Requests'),
    gbSeconds: priceOf('GB-seconds'),
    rowsRead: priceOf('Rows read'),
    rowsWritten: priceOf('Rows written'),
  })
  const usage = { requests: 0, awakeSeconds: 1e6, rowsRead: 0, rowsWritten: 1e6 }
  expect(costInDollars(usage)).toBeCloseTo(2.6)
})
