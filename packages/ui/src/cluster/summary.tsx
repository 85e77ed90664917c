import { formatBytes } from '../keys/raw.ts'
import { Stats } from '../parts/facts.tsx'
import type { ClusterInfo } from './poll.ts'

/** The cluster's key figures. */
export function Summary({ cluster }: { readonly cluster: ClusterInfo }) {
  const { members, leader, revision, hasQuorum } = cluster
  const voters = members.filter(({ isLearner }) => !isLearner)
  const reachable = voters.filter(({ status }) => status !== null).length
  const spare = Math.max(0, reachable - Math.floor(voters.length / 2) - 1)
  const tolerance = `Tolerates ${spare || 'no'} ${spare === 1 ? 'failure' : 'failures'}`
  const status = leader?.status ?? members.find((member) => member.status !== null)?.status
  const size = (bytes = 0n) => (bytes === 0n ? 'unknown' : formatBytes(Number(bytes)))
  return (
    <Stats
      stats={[
        [
          'Reachable voters',
          `${reachable} of ${voters.length}`,
          hasQuorum ? tolerance : 'No quorum',
        ],
        ['Leader', leader?.name ?? 'none', `Term ${status?.raftTerm ?? 'unknown'}`],
        ['Revision', revision.toLocaleString('en'), `etcd API ${status?.version ?? 'unknown'}`],
        ['Database', size(status?.dbSize), `Quota: ${size(status?.dbSizeQuota)}`],
      ]}
    />
  )
}
