/** The platform evicts an object that receives only stream messages. See SimNode. */
// @module-tag slow
import { expect, onTestFinished, test } from 'vitest'
import { EVICTION_GUARD_MS } from '../../../src/limits.ts'
import { Cluster, type ClusterOptions } from '../../harness/cluster.ts'
import { INACTIVITY_MS } from '../../harness/node.ts'

function createCluster(options: ClusterOptions = {}): Cluster {
  const cluster = new Cluster({ exact: true, ...options })
  onTestFinished(() => cluster.dispose())
  cluster.m1.put('a')
  return cluster
}

/** Keeps the cluster awake with reads at m2, for longer than the platform waits. */
function callFollower(cluster: Cluster): void {
  for (const end = cluster.now + INACTIVITY_MS + 5000; cluster.now < end; cluster.run(800))
    cluster.m2.get('a')
}

test('no member restarts if all calls go to one follower, and no alarm is left afterwards', () => {
  const cluster = createCluster()
  cluster.add('m4', { learner: true })
  cluster.addReplica('oc')
  cluster.sleep()
  callFollower(cluster)
  const { members } = cluster
  expect(members.map(({ node }) => node.incarnationCount)).toEqual([1, 1, 1, 1, 1])
  expect(members.map(({ alarmsSet }) => alarmsSet)).toEqual([2, 0, 2, 2, 2])
  cluster.sleep()
  const { steps } = cluster
  cluster.run(3_600_000)
  expect(cluster.steps).toBe(steps)
})

test('a lease expires on time after the guard has used the alarm', () => {
  const cluster = createCluster()
  cluster.m2.grant(7, 120)
  const granted = cluster.now
  callFollower(cluster)
  cluster.until(() => !cluster.hasLease(7), 200_000)
  expect(Math.round((cluster.now - granted) / 1000)).toBe(120)
})

test('a member that waits for a lost quorum does not keep itself in memory', () => {
  const cluster = createCluster()
  cluster.m1.grant(7, 5)
  for (const member of cluster.followers) member.kill()
  cluster.until(() => !cluster.m1.alive, 600_000)
})

test.each([
  { when: 'its alarms are late', alarmDelayMs: EVICTION_GUARD_MS + 5000, jumpMs: 0 },
  { when: 'its clock is set back', alarmDelayMs: 0, jumpMs: -3_600_000 },
])('a single member that is awake without calls stays in memory if $when', (options) => {
  const cluster = createCluster({ size: 1, alwaysAwake: true })
  const { node } = cluster.m1
  node.exactDelays = { commitMs: 0, alarmDelayMs: options.alarmDelayMs }
  node.jump(options.jumpMs)
  cluster.run(2 * INACTIVITY_MS)
  expect([node.alive, node.incarnationCount]).toEqual([true, 1])
})
