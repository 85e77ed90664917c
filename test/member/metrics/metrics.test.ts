import { describe, expect, it, onTestFinished, test } from 'vitest'
import { AlarmAction, AlarmType } from '../../../src/etcd/maintenance.ts'
import { SLOW_APPLY_MS } from '../../../src/limits.ts'
import { rejectionMessage } from '../../harness/call-errors.ts'
import { Cluster } from '../../harness/cluster.ts'
import type { ClusterMember } from '../../harness/member.ts'
import { sampleValue } from '../../harness/prometheus.ts'
import { del, deleteOp, manyPuts, putOp, rangeOp } from '../../harness/requests.ts'

const rpc = (service: string, method: string) => ({
  grpc_service: `etcdserverpb.${service}`,
  grpc_method: method,
  grpc_type: 'unary',
})

test('the output is valid Prometheus text after various requests', () => {
  const cluster = new Cluster({ seed: 5 })
  cluster.m1.metrics()
  cluster.m2.put('a')
  cluster.m2.put('', '')
  cluster.m2.watch({ create_request: { key: 'YQ==' } })
  cluster.m1.grant(0, 5)
  cluster.m1.compact(2)
  cluster.run(10_000)
  for (const m of cluster.members) expect(m.metrics().size).toBeGreaterThan(70)
})

test('sleeps, wakes and calls are counted, and a scrape wakes no member', () => {
  const cluster = new Cluster({ seed: 5 })
  cluster.run(10_000)
  const before = cluster.m2.metrics()
  expect(sampleValue(before, 'quorate_awake')).toBe(0)
  expect(sampleValue(before, 'quorate_wakes_total', { reason: 'peer message' })).toBe(1)
  expect(sampleValue(before, 'quorate_sleeps_total')).toBe(1)
  expect(sampleValue(before, 'etcd_server_has_leader')).toBe(1)
  cluster.run(1000)
  const { messages, alarmsSet } = cluster
  const written = sampleValue(before, 'quorate_rows_written_total')
  const after = cluster.m2.metrics()
  expect(sampleValue(after, 'quorate_calls_total', { method: 'metrics' })).toBe(2)
  expect(sampleValue(after, 'quorate_peer_requests_total')).toBe(
    sampleValue(before, 'quorate_peer_requests_total'),
  )
  expect(sampleValue(after, 'quorate_wakes_total', { reason: 'peer message' })).toBe(1)
  expect(sampleValue(after, 'quorate_rows_written_total')).toBe(written)
  expect([cluster.messages, cluster.alarmsSet]).toEqual([messages, alarmsSet])
})

test('the last log index includes uncommitted entries', () => {
  const cluster = new Cluster({ seed: 5 })
  cluster.m1.put('a')
  cluster.run(1000)
  const { leader } = cluster
  for (const follower of cluster.bothFollowers) follower.kill()
  const index = () => sampleValue(leader.metrics(), 'quorate_log_last_index') ?? 0
  const committed = () =>
    sampleValue(leader.metrics(), 'etcd_server_proposals_committed_total') ?? 0
  const before = committed()
  expect(index()).toBe(before)
  expect(rejectionMessage(() => leader.put('b'))).toMatch(/timed out/)
  expect(committed()).toBe(before)
  expect(index()).toBeGreaterThan(before)
  expect(sampleValue(leader.metrics(), 'quorate_log_last_term')).toBeGreaterThan(0)
})

test('awake seconds exclude sleep and reset on restart', () => {
  const cluster = new Cluster({ seed: 5 })
  cluster.run(10_000)
  const first = sampleValue(cluster.m2.metrics(), 'quorate_awake_seconds_total') ?? 0
  expect(first).toBeGreaterThan(0.5)
  cluster.run(60_000)
  expect(sampleValue(cluster.m2.metrics(), 'quorate_awake_seconds_total')).toBe(first)
  cluster.m2.evict()
  const next = cluster.m2.metrics()
  expect(sampleValue(next, 'quorate_awake_seconds_total')).toBe(0)
  expect(sampleValue(next, 'etcd_mvcc_put_total')).toBe(0)
})

describe('etcd-compatible metrics', () => {
  it('key operations are counted on every member', () => {
    const cluster = new Cluster({ seed: 5 })
    const { m1, members } = cluster
    m1.put('a', '12345')
    m1.put('b', 'v')
    m1.txn([putOp('c', ''), rangeOp('a'), deleteOp('zz')], { failure: [putOp('d', '')] })
    m1.del('a', { rangeEnd: 'z' })
    m1.get('a')
    cluster.run(2000)
    for (const member of members) {
      const m = member.metrics()
      expect(sampleValue(m, 'etcd_mvcc_put_total')).toBe(3)
      expect(sampleValue(m, 'etcd_mvcc_delete_total')).toBe(2)
      expect(sampleValue(m, 'etcd_mvcc_txn_total')).toBe(1)
      expect(sampleValue(m, 'etcd_mvcc_range_total')).toBe(member === m1 ? 2 : 1)
      expect(sampleValue(m, 'etcd_debugging_mvcc_total_put_size_in_bytes')).toBe(9)
      expect(
        sampleValue(m, 'etcd_server_apply_duration_seconds_count', {
          op: 'Put',
          success: 'true',
          version: 'v3',
        }),
      ).toBe(2)
    }
  })

  it('calls are counted by method and code on the member that received them', () => {
    const cluster = new Cluster({ seed: 5 })
    cluster.m2.put('a')
    expect(rejectionMessage(() => cluster.m2.revoke(7))).toBe(
      'etcdserver: requested lease not found',
    )
    const m = cluster.m2.metrics()
    expect(sampleValue(m, 'grpc_server_started_total', rpc('KV', 'Put'))).toBe(1)
    expect(
      sampleValue(m, 'grpc_server_handled_total', { ...rpc('KV', 'Put'), grpc_code: 'OK' }),
    ).toBe(1)
    expect(
      sampleValue(m, 'grpc_server_handled_total', {
        ...rpc('Lease', 'LeaseRevoke'),
        grpc_code: 'NotFound',
      }),
    ).toBe(1)
    expect(
      sampleValue(m, 'etcd_server_request_duration_seconds_count', {
        type: 'LeaseRevoke',
        success: 'false',
      }),
    ).toBe(1)
    expect(sampleValue(m, 'quorate_wait_seconds_count', { on: 'commit' })).toBe(2)
    expect(sampleValue(m, 'quorate_wait_seconds_sum', { on: 'commit' })).toBeGreaterThan(0.01)
    expect(sampleValue(cluster.m3.metrics(), 'grpc_server_started_total', rpc('KV', 'Put'))).toBe(0)
  })

  it('leases are counted, with their TTLs', () => {
    const cluster = new Cluster({ seed: 5 })
    cluster.m1.grant(9, 5)
    cluster.m1.keepAlive(9)
    cluster.run(8000)
    const m = cluster.m1.metrics()
    expect(sampleValue(m, 'etcd_debugging_lease_granted_total')).toBe(1)
    expect(sampleValue(m, 'etcd_debugging_lease_renewed_total')).toBe(1)
    expect(sampleValue(m, 'etcd_debugging_lease_revoked_total')).toBe(1)
    expect(sampleValue(m, 'etcd_debugging_server_lease_expired_total')).toBe(1)
    expect(sampleValue(m, 'etcd_debugging_lease_ttl_total_bucket', { le: '4' })).toBe(0)
    expect(sampleValue(m, 'etcd_debugging_lease_ttl_total_bucket', { le: '8' })).toBe(1)
  })

  it('watch streams, watchers and delivered events are counted', () => {
    const cluster = new Cluster({ seed: 5 })
    const request = { create_request: { key: 'YQ==' } }
    cluster.m1.watch(request, request)
    cluster.m1.watch(request)
    cluster.m1.put('a')
    const m = cluster.m1.metrics()
    expect(sampleValue(m, 'etcd_debugging_mvcc_watch_stream_total')).toBe(2)
    expect(sampleValue(m, 'etcd_debugging_mvcc_watcher_total')).toBe(3)
    expect(sampleValue(m, 'etcd_debugging_mvcc_events_total')).toBe(3)
  })

  it('the key count follows puts and deletes and survives a restart', () => {
    const cluster = new Cluster({ seed: 5 })
    const keys = () => sampleValue(cluster.m1.metrics(), 'etcd_debugging_mvcc_keys_total')
    for (const key of ['a', 'b', 'b', 'c']) cluster.m1.put(key)
    cluster.m1.call(del('a'))
    expect(keys()).toBe(2)
    cluster.m1.kill(10)
    cluster.run(50)
    cluster.m1.put('d')
    expect(keys()).toBe(3)
  })

  it('compaction counts the versions that it removed', () => {
    const cluster = new Cluster({ seed: 5 })
    for (let i = 0; i < 5; i++) cluster.m1.put('a', String(i))
    cluster.m1.compact(6)
    cluster.run(3000)
    const m = cluster.m1.metrics()
    expect(sampleValue(m, 'etcd_debugging_mvcc_db_compaction_keys_total')).toBe(4)
    expect(
      sampleValue(m, 'etcd_debugging_mvcc_db_compaction_total_duration_milliseconds_count'),
    ).toBe(1)
    expect(sampleValue(m, 'etcd_debugging_mvcc_db_compaction_last')).toBeGreaterThan(0)
  })

  it('an unreachable peer is reported as down, and as up once it returns', () => {
    const cluster = new Cluster({ seed: 5 })
    const { m1, m3 } = cluster
    m3.partition([m1])
    for (let i = 0; i < 5; i++) {
      m1.put('a')
      cluster.run(2000)
    }
    const during = m1.metrics()
    expect(sampleValue(during, 'quorate_peer_up', { peer: 'm3' })).toBe(0)
    expect(sampleValue(during, 'quorate_peer_up', { peer: 'm2' })).toBe(1)
    const failures = during
      .get('etcd_network_peer_sent_failures_total')
      ?.series.reduce((sum, s) => sum + s.value, 0)
    expect(failures).toBeGreaterThan(0)
    m3.heal([m1])
    m1.put('a')
    cluster.run(3000)
    expect(sampleValue(m1.metrics(), 'quorate_peer_up', { peer: 'm3' })).toBe(1)
  })

  it('a snapshot is counted by both the sender and the receiver', () => {
    const cluster = Cluster.alwaysAwake(7, { log: { tailRows: 4 } })
    onTestFinished(() => cluster.dispose())
    const [behind, other] = cluster.bothFollowers
    behind.partition()
    for (let i = 0; i < 40; i++) other.put(`k${i}`)
    behind.heal()
    const { leader } = cluster
    cluster.until(() => behind.inspection?.revision === 41)
    cluster.run(2000)
    const sum = (member: ClusterMember, name: string): number =>
      member
        .metrics()
        .get(name)
        ?.series.reduce((all, s) => all + s.value, 0) ?? Number.NaN
    expect(sum(leader, 'etcd_network_snapshot_send_success')).toBe(1)
    expect(sum(leader, 'etcd_network_snapshot_send_inflights_total')).toBe(0)
    expect(sum(behind, 'etcd_network_snapshot_receive_success')).toBe(1)
    expect(sum(behind, 'etcd_server_snapshot_apply_in_progress_total')).toBe(0)
  })

  it('NOSPACE is reported while the alarm is active', () => {
    const cluster = new Cluster({ seed: 5 })
    const raised = () => sampleValue(cluster.m2.metrics(), 'quorate_alarms', { alarm: 'NOSPACE' })
    expect(raised()).toBe(0)
    cluster.m1.alarm(AlarmAction.Activate, AlarmType.NoSpace, 1n)
    cluster.run(1000)
    expect(raised()).toBe(1)
    cluster.m1.alarm(AlarmAction.Deactivate, AlarmType.NoSpace, 1n)
    cluster.run(1000)
    expect(raised()).toBe(0)
  })

  it('a slow apply is counted and logged once', { tags: 'slow' }, () => {
    // A very large delete becomes visible only after a second entry, which takes another round
    // trip.
    const cluster = new Cluster({ seed: 5, latencyMs: SLOW_APPLY_MS })
    const { m1 } = cluster
    for (let k = 0; k < 30; k++) m1.call(manyPuts(100, (i) => `k${k}-${i}`))
    m1.del('k', { rangeEnd: 'l', timeoutMs: 60_000 })
    const m = m1.metrics()
    expect(sampleValue(m, 'etcd_server_slow_apply_total')).toBeGreaterThan(0)
    const lines = cluster.log.filter(
      (line) => line.includes('slow apply') && line.includes('default/m1'),
    )
    expect(lines).toHaveLength(1)
    expect(lines[0]).toContain('DeleteRange')
  })
})

test('counts reported by the edge are summed, with a cap on the number of series', () => {
  const cluster = Cluster.alwaysAwake(7)
  onTestFinished(() => cluster.dispose())
  const { m1 } = cluster
  const report = (path: string, status: number, count: number, limited = 0): void =>
    m1.incarnation?.member.onEdgeCounts([{ path, status, count }], limited)
  report('/v3/kv/put', 200, 3, 2)
  report('/v3/kv/put', 200, 4)
  report('other', 404, 1)
  for (let i = 0; i < 5000; i++) report(`/${i}`, 200, 1)
  const m = m1.metrics()
  expect(sampleValue(m, 'quorate_edge_requests_total', { path: '/v3/kv/put', status: '200' })).toBe(
    7,
  )
  expect(sampleValue(m, 'quorate_edge_requests_total', { path: 'other', status: '404' })).toBe(1)
  expect(sampleValue(m, 'quorate_limited_total', { at: 'edge', limit: 'requests' })).toBe(2)
  expect(m.get('quorate_edge_requests_total')?.series).toHaveLength(1000)
})

test('a member that lost its data is reported until it is replaced', () => {
  const cluster = new Cluster()
  const { m1, m2 } = cluster
  m1.put('a')
  const { id } = cluster.m3
  const lost = () =>
    [m1, m2].map((m) => sampleValue(m.metrics(), 'quorate_member_lost_data', { member: 'm3' }))
  expect(lost()).toEqual([0, 0])
  cluster.m3.wipe()
  m1.put('b')
  cluster.run(3000)
  expect(Math.max(...lost().map(Number))).toBe(1)
  cluster.remove(id, [m1, m2])
  cluster.add('m3', { at: [m1, m2] })
  m1.put('c')
  cluster.run(5000)
  expect(lost().map((value) => value ?? 0)).toEqual([0, 0])
})
