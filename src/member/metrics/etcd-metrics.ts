/** The metrics that have the same names, types, labels and buckets as in etcd. */
import {
  counter,
  type Family,
  gauge,
  type Histogram,
  histogram,
  type Labels,
  type Sample,
} from '../../base/exposition.ts'
import { Code } from '../../errors/index.ts'
import { RPCS, type Rpc } from '../../etcd/generated/rpcs.ts'
import { quorate } from '../../proto/generated/member.js'
import { Role } from '../../raft/index.ts'
import { ETCD_CLUSTER_VERSION, ETCD_VERSION } from '../../version.ts'
import type { Engine } from '../engine/engine.ts'
import { etcdPeerFamilies, etcdSnapshotFamilies, flag, hex } from './etcd-network-metrics.ts'

const { Method } = quorate.member

const infoSample = (labels: Labels): readonly Sample[] => [{ labels, value: 1 }]

/** `size` is the database size in bytes. */
export function etcdFamilies(engine: Engine, size: number): Family[] {
  return [
    ...serverFamilies(engine),
    ...proposalFamilies(engine),
    ...grpcFamilies(engine),
    ...storeFamilies(engine, size),
    ...watchFamilies(engine),
    ...leaseFamilies(engine),
    ...etcdPeerFamilies(engine),
    ...etcdSnapshotFamilies(engine),
  ]
}

function serverFamilies(engine: Engine): Family[] {
  const { identity, counters, store, quota } = engine
  const minor = ETCD_CLUSTER_VERSION.split('.').slice(0, 2).join('.')
  return [
    gauge('etcd_server_id', "The member's ID.", [...infoSample({ server_id: hex(identity.id) })]),
    gauge(
      'etcd_server_version',
      'The etcd version that Quorate implements.',
      infoSample({ server_version: ETCD_VERSION }),
    ),
    gauge(
      'etcd_cluster_version',
      'The major and minor etcd version.',
      infoSample({ cluster_version: minor }),
    ),
    gauge(
      'etcd_server_has_leader',
      '1 if a leader is known. Also 1 while the member is asleep or has just woken.',
      flag(engine.mayHaveLeader),
    ),
    gauge('etcd_server_is_leader', '1 on the leader.', flag(engine.role === Role.Leader)),
    gauge('etcd_server_is_learner', '1 on a learner.', flag(engine.isLearner)),
    counter(
      'etcd_server_leader_changes_seen_total',
      'Leader changes, including the new term after an evicted cluster wakes.',
      counters.leaderChanges,
    ),
    counter(
      'etcd_server_learner_promote_successes',
      'Promotions, counted by the leader.',
      counters.learnersPromoted,
    ),
    counter(
      'etcd_server_heartbeat_send_failures_total',
      'Leader ticks that were more than two heartbeat intervals apart.',
      counters.lateTicks,
    ),
    gauge(
      'etcd_server_quota_backend_bytes',
      'The storage quota. Negative if unlimited.',
      quota.bytes,
    ),
    gauge(
      'etcd_debugging_auth_revision',
      'The revision of users, roles and permissions.',
      store.auth.revision,
    ),
  ]
}

function proposalFamilies(engine: Engine): Family[] {
  const { counters, store, reads } = engine
  return [
    gauge('etcd_server_proposals_committed_total', 'The commit index.', engine.commit),
    gauge('etcd_server_proposals_applied_total', 'The applied index.', store.appliedIndex),
    gauge('etcd_server_proposals_pending', 'Writes waiting at this member.', engine.writes.size),
    counter('etcd_server_proposals_failed_total', 'Writes that timed out.', engine.writes.timedOut),
    counter(
      'etcd_server_slow_apply_total',
      'Entries that took over 100 ms from commit to apply.',
      counters.slowApplies,
    ),
    histogram(
      'etcd_server_apply_duration_seconds',
      'Time from commit to apply. Nonzero only for entries that had to wait.',
      bySuccess(counters.applySeconds, (op, success) => ({ version: 'v3', op, success })),
    ),
    counter(
      'etcd_server_slow_read_indexes_total',
      'ReadIndex rounds retried after 500 ms.',
      reads.slow,
    ),
    counter(
      'etcd_server_read_indexes_failed_total',
      'Reads that timed out waiting for a quorum.',
      reads.failed,
    ),
  ]
}

/** The RPCs that are counted as unary calls, by member method. */
const COUNTED_RPCS = new Map<quorate.member.Method, Rpc>([
  ...Object.values(RPCS).flatMap((rpc) =>
    rpc.member === null ? [] : [[rpc.member, rpc] as const],
  ),
  [Method.AUTHENTICATE, RPCS.Authenticate],
  [Method.SNAPSHOT, RPCS.Snapshot],
])

function grpcLabels({ grpcPath, name, requestStream }: Rpc): Record<string, string> {
  return {
    grpc_service: grpcPath.slice(1, grpcPath.lastIndexOf('/')),
    grpc_method: name,
    grpc_type: requestStream ? 'bidi_stream' : 'unary',
  }
}

function grpcFamilies({ counters, watches }: Engine): Family[] {
  const labels = grpcLabels(RPCS.Watch)
  const keepAlive = grpcLabels(RPCS.LeaseKeepAlive)
  const keepAlives = counters.calls.get(Method.LEASE_KEEP_ALIVE)
  const named = [...COUNTED_RPCS].map(([method, rpc]) => ({ method, labels: grpcLabels(rpc) }))
  const durations = new Map(
    [...counters.calls].flatMap(([method, { succeeded, failed }]) => {
      const rpc = COUNTED_RPCS.get(method)
      return rpc === undefined ? [] : [[rpc.name, [succeeded, failed] as const] as const]
    }),
  )
  return [
    counter(
      'grpc_server_started_total',
      'Calls that reached this member. Excludes those that the edge rejected.',
      [
        ...named.map(({ method, labels }) => ({
          labels,
          value: counters.calls.get(method)?.calls ?? 0,
        })),
        { labels, value: watches.counts.opened },
      ],
    ),
    counter(
      'grpc_server_handled_total',
      'Completed calls. Codes that have not occurred are omitted.',
      named.flatMap(({ method, labels }) =>
        [...(counters.calls.get(method)?.codes ?? [])].map(([code, value]) => ({
          labels: { ...labels, grpc_code: codeName(code) },
          value,
        })),
      ),
    ),
    counter('grpc_server_msg_received_total', 'Watch and keepalive messages received.', [
      { labels, value: watches.counts.received },
      { labels: keepAlive, value: keepAlives?.calls ?? 0 },
    ]),
    counter('grpc_server_msg_sent_total', 'Watch and keepalive messages sent.', [
      { labels, value: watches.counts.sent },
      { labels: keepAlive, value: keepAlives?.codes.get(Code.OK) ?? 0 },
    ]),
    histogram(
      'etcd_server_request_duration_seconds',
      'Request latency at this member.',
      bySuccess(durations, (type, success) => ({ type, success })),
    ),
    counter(
      'etcd_network_client_grpc_received_bytes_total',
      'Protobuf bytes received from the edge.',
      counters.receivedBytes,
    ),
    counter(
      'etcd_network_client_grpc_sent_bytes_total',
      'Protobuf bytes sent to the edge, excluding watches.',
      counters.sentBytes,
    ),
  ]
}

function storeFamilies({ store, counters }: Engine, size: number): Family[] {
  return [
    gauge('etcd_mvcc_db_total_size_in_bytes', 'The database size, excluding free pages.', size),
    gauge('etcd_mvcc_db_total_size_in_use_in_bytes', 'Always equal to the database size.', size),
    counter(
      'etcd_mvcc_range_total',
      'Ranges served here, plus those in applied transactions.',
      counters.ranges,
    ),
    counter('etcd_mvcc_put_total', 'Puts applied.', counters.puts),
    counter(
      'etcd_mvcc_delete_total',
      'Delete operations applied. A revoked or expired lease counts once per key.',
      counters.deletes,
    ),
    counter('etcd_mvcc_txn_total', 'Transactions with more than one operation.', counters.txns),
    gauge(
      'etcd_debugging_mvcc_total_put_size_in_bytes',
      'The total size of applied puts.',
      counters.putBytes,
    ),
    ...(store.keyCount === null
      ? []
      : [
          gauge(
            'etcd_debugging_mvcc_keys_total',
            'Keys that exist at the current revision.',
            store.keyCount,
          ),
        ]),
    gauge('etcd_debugging_mvcc_current_revision', 'The latest applied revision.', store.revision),
    gauge(
      'etcd_debugging_mvcc_compact_revision',
      'The last compacted revision.',
      store.compactRevision,
    ),
    histogram(
      'etcd_debugging_mvcc_db_compaction_total_duration_milliseconds',
      'Duration of physical compaction, including pauses.',
      counters.compactionMs,
    ),
    gauge(
      'etcd_debugging_mvcc_db_compaction_last',
      'When this member last compacted, in Unix seconds.',
      counters.compactedAt / 1000,
    ),
    counter(
      'etcd_debugging_mvcc_db_compaction_keys_total',
      'Versions removed by compaction.',
      store.removedVersions,
    ),
  ]
}

function watchFamilies({ watches }: Engine): Family[] {
  const { all, slow } = watches.hub.watcherCounts
  return [
    gauge('etcd_debugging_mvcc_watch_stream_total', 'Open watch streams.', watches.size),
    gauge('etcd_debugging_mvcc_watcher_total', 'Active watches.', all),
    gauge(
      'etcd_debugging_mvcc_slow_watcher_total',
      'Watches that are catching up or waiting for a slow client.',
      slow,
    ),
    counter(
      'etcd_debugging_mvcc_events_total',
      'Events sent, counted once per watch.',
      watches.hub.eventsSent,
    ),
  ]
}

function leaseFamilies({ counters }: Engine): Family[] {
  return [
    counter('etcd_debugging_lease_granted_total', 'Leases granted.', counters.leasesGranted),
    counter(
      'etcd_debugging_lease_revoked_total',
      'Leases revoked or expired.',
      counters.leasesRevoked,
    ),
    counter('etcd_debugging_lease_renewed_total', 'Lease renewals.', counters.leasesRenewed),
    histogram('etcd_debugging_lease_ttl_total', 'TTLs of granted leases.', counters.leaseTTL),
    counter(
      'etcd_debugging_server_lease_expired_total',
      'Leases that this member expired as leader.',
      counters.leasesExpired,
    ),
  ]
}

function bySuccess(
  histograms: ReadonlyMap<string, readonly [succeeded: Histogram, failed: Histogram]>,
  labels: (name: string, success: string) => Labels,
): { readonly labels: Labels; readonly histogram: Histogram }[] {
  return [...histograms].flatMap(([name, [succeeded, failed]]) => [
    ...(succeeded.count > 0 ? [{ labels: labels(name, 'true'), histogram: succeeded }] : []),
    ...(failed.count > 0 ? [{ labels: labels(name, 'false'), histogram: failed }] : []),
  ])
}

/** Returns the gRPC name of a status code. */
function codeName(code: number): string {
  return Object.entries(Code).find(([, value]) => value === code)?.[0] ?? 'Unknown'
}
