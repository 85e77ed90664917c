/**
 * Checks the Prometheus files in docs/ with promtool: each alert must fire when expected and then
 * clear. The series have one sample per minute: `0+10x15` expands to 0, 10, 20, … 150.
 */
import { execFileSync, spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest'

interface Case {
  readonly series: Readonly<Record<string, string>>
  /** Minutes from the start of the series. */
  readonly fires: number
  readonly cleared: number
}

const rules = fileURLToPath(new URL('../../../docs/alerts.yml', import.meta.url))
const read = (name: string) =>
  readFileSync(new URL(`../../../docs/${name}`, import.meta.url), 'utf8')

/** Returns a gauge series that stays at `high` for 15 minutes. */
const gaugeSpike = (normal: number, high: number) => `${normal}+0x4 ${high}+0x14 ${normal}+0x60`
/** Returns a counter series that grows by `perMinute` for 15 minutes and then stays flat. */
const counterBurst = (perMinute: number) => `0+0x4 0+${perMinute}x14 ${perMinute * 14}+0x60`
const shortIncident = (series: Case['series']): Case => ({ series, fires: 19, cleared: 50 })
const M1 = 'instance="m1"'

const CASES: Readonly<Record<string, Case>> = {
  QuorateMemberDown: shortIncident({ [`up{job="quorate",${M1}}`]: gaugeSpike(1, 0) }),
  QuorateNoLeader: shortIncident({ [`etcd_server_has_leader{${M1}}`]: gaugeSpike(1, 0) }),
  QuorateLeaderChanges: shortIncident({
    [`etcd_server_leader_changes_seen_total{${M1}}`]: counterBurst(1),
    [`etcd_server_has_leader{${M1}}`]: '1+0x80',
  }),
  QuorateHeartbeatsLate: shortIncident({
    [`etcd_server_heartbeat_send_failures_total{${M1}}`]: counterBurst(3),
  }),
  QuorateProposalsFailing: shortIncident({
    [`etcd_server_proposals_failed_total{${M1}}`]: counterBurst(1),
  }),
  QuorateReadsFailing: shortIncident({
    [`etcd_server_read_indexes_failed_total{${M1}}`]: counterBurst(1),
  }),
  QuorateDatabaseNearQuota: shortIncident({
    [`etcd_mvcc_db_total_size_in_bytes{${M1}}`]: gaugeSpike(100, 900),
    [`etcd_server_quota_backend_bytes{${M1}}`]: '1000+0x80',
  }),
  QuorateNoSpace: shortIncident({ [`quorate_alarms{alarm="NOSPACE",${M1}}`]: gaugeSpike(0, 1) }),
  QuorateSafeMode: shortIncident({ [`quorate_safe_mode_index{${M1}}`]: gaugeSpike(0, 7) }),
  QuorateCorrupt: shortIncident({ [`quorate_alarms{alarm="CORRUPT",${M1}}`]: gaugeSpike(0, 1) }),
  QuorateMemberLostData: shortIncident({
    [`quorate_member_lost_data{member="m2",${M1}}`]: gaugeSpike(0, 1),
  }),
  QuoratePeerUnreachable: shortIncident({ [`quorate_peer_up{peer="m2",${M1}}`]: gaugeSpike(1, 0) }),
  QuorateSlowApply: shortIncident({ [`etcd_server_slow_apply_total{${M1}}`]: counterBurst(1) }),
  QuorateSlowCommit: {
    series: {
      [`quorate_wait_seconds_bucket{on="commit",le="2",${M1}}`]: '0+0x80',
      [`quorate_wait_seconds_bucket{on="commit",le="4",${M1}}`]: '0+0x4 0+60x24 1440+0x60',
      [`quorate_wait_seconds_bucket{on="commit",le="+Inf",${M1}}`]: '0+0x4 0+60x24 1440+0x60',
    },
    fires: 25,
    cleared: 60,
  },
  QuorateLimited: {
    series: { [`quorate_limited_total{at="edge",limit="calls",${M1}}`]: '0+0x4 0+1x24 24+0x60' },
    fires: 25,
    cleared: 60,
  },
  QuorateServerErrors: {
    series: {
      [`quorate_edge_requests_total{status="200",job="quorate",${M1}}`]: '0+60x80',
      [`quorate_edge_requests_total{status="503",job="quorate",${M1}}`]: '0+0x4 0+6x24 144+0x60',
    },
    fires: 25,
    cleared: 60,
  },
  QuorateWatchersSlow: {
    series: { [`etcd_debugging_mvcc_slow_watcher_total{${M1}}`]: '0+0x4 3+0x24 0+0x60' },
    fires: 25,
    cleared: 60,
  },
  QuorateNeverAsleep: {
    series: {
      [`quorate_awake{${M1}}`]: '1+0x400 0+0x20',
      [`quorate_calls_total{method="KV_PUT",${M1}}`]: '0+0.5x420',
      [`quorate_calls_total{method="metrics",${M1}}`]: '0+5x420',
    },
    fires: 390,
    cleared: 410,
  },
  QuorateWakeStorm: {
    series: { [`quorate_wakes_total{reason="write",${M1}}`]: '0+12x70 840+0x90' },
    fires: 65,
    cleared: 150,
  },
}

test('every alert has a test case', () => {
  const alerts = read('alerts.yml').matchAll(/- alert: (\w+)/g)
  expect(Object.keys(CASES)).toEqual([...alerts].map(([, name]) => name))
})

describe('promtool', () => {
  beforeAll(() => {
    if (spawnSync('promtool', ['--version']).status !== 0)
      throw new Error(
        'promtool is not on the PATH. Install Prometheus: `apt-get install prometheus`, `brew install prometheus`, or https://prometheus.io/download/',
      )
  })

  /** Runs promtool on `file`. An object is written as JSON, which is valid YAML. */
  function promtool(args: readonly string[], file: string | object): void {
    const dir = mkdtempSync(join(tmpdir(), 'quorate-alerts-'))
    onTestFinished(() => rmSync(dir, { recursive: true, force: true }))
    const path = join(dir, 'file.yml')
    writeFileSync(path, typeof file === 'string' ? file : JSON.stringify(file))
    execFileSync('promtool', [...args, path], { stdio: 'pipe' })
  }

  test('each alert fires and then clears', () => {
    const tests = Object.entries(CASES).map(([name, { series, fires, cleared }]) => {
      const expr = `count(ALERTS{alertname="${name}",alertstate="firing"})`
      return {
        interval: '1m',
        input_series: Object.entries(series).map(([selector, values]) => ({
          series: selector,
          values,
        })),
        promql_expr_test: [
          { expr, eval_time: '4m' },
          { expr, eval_time: `${fires}m`, exp_samples: [{ labels: '{}', value: 1 }] },
          { expr, eval_time: `${cleared}m` },
        ],
      }
    })
    promtool(['test', 'rules'], { rule_files: [rules], tests })
  })

  test("the dashboard's queries are valid", () => {
    const queries: string[] = []
    JSON.parse(read('dashboard.json'), (key, value: unknown) => {
      if (key === 'expr' && typeof value === 'string') queries.push(value)
      return value
    })
    expect(queries.length).toBeGreaterThan(30)
    const rules = queries.map((expr, i) => ({
      record: `panel_${i}`,
      expr: expr.replaceAll('$__rate_interval', '5m'),
    }))
    promtool(['check', 'rules'], { groups: [{ name: 'dashboard', rules }] })
  })

  test('the documented scrape configuration is valid', () => {
    const [, config = ''] =
      /```yaml\n(scrape_configs:.*?)```/s.exec(read('reference/metrics.md')) ?? []
    promtool(['check', 'config'], config)
  })
})
