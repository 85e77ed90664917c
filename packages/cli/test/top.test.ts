/** How `quorate top` aggregates and displays member metrics. */
import { expect, test } from 'vitest'
import { renderTop } from '../src/top/draw.ts'
import { callCount, callsBetween, parseMetrics, quantile } from '../src/top/metrics.ts'
import type { ClusterSample, MemberSample } from '../src/top/sample.ts'

/** The metrics of a member that has served `puts` puts, 90% of them within a millisecond. */
function metricsAfter(puts: number) {
  const line = (le: string, n: number, success = 'true') =>
    `etcd_server_request_duration_seconds_bucket{type="Put",success="${success}",le="${le}"} ${n}`
  return parseMetrics(
    [
      '# HELP x y {',
      ...[line('0.001', puts * 0.9), line('0.002', puts), line('+Inf', puts)],
      ...[line('0.001', 0, 'false'), line('0.002', 0, 'false'), line('+Inf', 0, 'false')],
      'quorate_member_region{member="m1",region="we\\"ur"} 1',
    ].join('\n'),
  )
}

test('counts calls since the previous sample, or from zero if the member restarted', () => {
  const since = (before: number, after: number) =>
    callsBetween(metricsAfter(before), metricsAfter(after)).get('Put') ?? new Map()
  expect(callCount(since(100, 150))).toBe(50)
  expect(callCount(since(100, 30))).toBe(30)
  expect(quantile(since(0, 100), 0.45)).toBeCloseTo(0.0005)
  expect(quantile(since(0, 100), 0.95)).toBeCloseTo(0.0015)
  expect(quantile(since(100, 100), 0.5)).toBeUndefined()
})

test('the member table fits the terminal and includes unreachable members', () => {
  const status = { leader: 1n, raftTerm: 3n, raftIndex: 9n, raftAppliedIndex: 9n, dbSize: 1000n }
  const member = (id: bigint, rest: object) =>
    ({
      id,
      name: `m${id}`,
      rttMs: 2,
      status: undefined,
      metrics: undefined,
      ...rest,
    }) as MemberSample
  const sample = (at: number, puts: number): ClusterSample => ({
    ...{ at, leases: 2, alarms: ['NOSPACE'] },
    members: [
      member(1n, { status, metrics: metricsAfter(puts) }),
      member(2n, { status: { ...status, raftAppliedIndex: 7n } }),
      member(3n, {}),
    ],
  })
  const draw = (columns: number) =>
    renderTop(sample(2000, 150), sample(1000, 100), { columns, rows: 20 }, (_, text) => text)
  expect(draw(80)).toEqual([
    'leader m1, term 3, 2 leases',
    'Alarms: NOSPACE',
    '',
    'MEMBER  REGION  ROLE      LAG  CALLS/S     P50     P99     RTT  WATCHES    SIZE',
    'm1      we\\"ur  leader      0     50.0  0.6 ms  1.9 ms  2.0 ms        -  1.0 kB',
    'm2      -       follower    2        -       -       -  2.0 ms        -  1.0 kB',
    'm3      -       no reply',
    '',
    'CALL  CALLS/S     P50     P99',
    'Put      50.0  0.6 ms  1.9 ms',
  ])
  expect(Math.max(...draw(40).map((line) => line.length))).toBeLessThanOrEqual(40)
})
