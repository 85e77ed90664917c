/** etcd's metrics for peer traffic: etcd_network_* and etcd_snap_*. */
import {
  counter,
  type Family,
  gauge,
  histogram,
  type Labels,
  type Sample,
} from '../../base/exposition.ts'
import type { MemberId } from '../../types.ts'
import type { Engine } from '../engine/engine.ts'
import type { TransferCount } from '../peer/transfer-counts.ts'

export const hex = (id: bigint): string => id.toString(16)
export const flag = (value: boolean): number => (value ? 1 : 0)

export function etcdPeerFamilies({ identity, membership, peers }: Engine): Family[] {
  const local = hex(identity.id)
  const peerStats = [...peers.stats()]
  const pair = (id: MemberId): Labels => ({ Local: local, Remote: hex(id) })
  return [
    gauge(
      'etcd_network_known_peers',
      'Known members, including this one.',
      membership.members.map(({ id }) => ({ labels: pair(id), value: 1 })),
    ),
    gauge(
      'etcd_network_active_peers',
      'Peers with an open stream. A sleeping member has none.',
      peerStats.map(({ info, streaming }) => ({ labels: pair(info.id), value: flag(streaming) })),
    ),
    counter(
      'etcd_network_disconnected_peers_total',
      'Broken peer streams. Excludes streams closed for sleep.',
      peerStats.map(({ info, counts }) => ({ labels: pair(info.id), value: counts.disconnects })),
    ),
    counter(
      'etcd_network_peer_sent_bytes_total',
      'Bytes sent to a peer.',
      peerStats.map(({ info, counts }) => ({
        labels: { To: hex(info.id) },
        value: counts.sentBytes,
      })),
    ),
    counter(
      'etcd_network_peer_received_bytes_total',
      'Bytes received from a peer.',
      peerStats.map(({ info, counts }) => ({
        labels: { From: hex(info.id) },
        value: counts.receivedBytes,
      })),
    ),
    counter(
      'etcd_network_peer_sent_failures_total',
      'Peer requests that got no response.',
      peerStats.map(({ info, counts }) => ({
        labels: { To: hex(info.id) },
        value: counts.failures,
      })),
    ),
  ]
}

export function etcdSnapshotFamilies({ catchUp, store }: Engine): Family[] {
  const { sends, receives } = catchUp.counts
  const count = (
    transfers: ReadonlyMap<MemberId, TransferCount>,
    label: string,
    value: (c: TransferCount) => number,
  ): Sample[] =>
    [...transfers].map(([id, c]) => ({ labels: { [label]: hex(id) }, value: value(c) }))
  const seconds = (transfers: ReadonlyMap<MemberId, TransferCount>, label: string) =>
    [...transfers].map(([id, c]) => ({ labels: { [label]: hex(id) }, histogram: c.seconds }))
  return [
    gauge(
      'etcd_server_snapshot_apply_in_progress_total',
      '1 while a Raft snapshot is being applied.',
      flag(store.restoring || store.importing !== null),
    ),
    counter(
      'etcd_network_snapshot_send_success',
      'Raft snapshots sent. Excludes snapshots that clients download.',
      count(sends.peers, 'To', (c) => c.successes),
    ),
    counter(
      'etcd_network_snapshot_send_failures',
      'Raft snapshots that failed to send.',
      count(sends.peers, 'To', (c) => c.failures),
    ),
    gauge(
      'etcd_network_snapshot_send_inflights_total',
      'Raft snapshots being sent.',
      count(sends.peers, 'To', (c) => c.inFlight),
    ),
    histogram(
      'etcd_network_snapshot_send_total_duration_seconds',
      'Time to send a Raft snapshot.',
      seconds(sends.peers, 'To'),
    ),
    counter(
      'etcd_network_snapshot_receive_success',
      'Raft snapshots received.',
      count(receives.peers, 'From', (c) => c.successes),
    ),
    counter(
      'etcd_network_snapshot_receive_failures',
      'Raft snapshots that failed to arrive.',
      count(receives.peers, 'From', (c) => c.failures),
    ),
    gauge(
      'etcd_network_snapshot_receive_inflights_total',
      'Raft snapshots being received.',
      count(receives.peers, 'From', (c) => c.inFlight),
    ),
    histogram(
      'etcd_network_snapshot_receive_total_duration_seconds',
      'Time to receive a Raft snapshot.',
      seconds(receives.peers, 'From'),
    ),
  ]
}
