/** Clusters and their members. */
import { KiB } from './units.ts'

/**
 * The default maximum number of learners per cluster (etcd's --max-learners). Read replicas do not
 * count. If exceeded: `tooManyLearners`. Test:
 * `test/member/membership/membership.test.ts: too many learner`
 */
export const MAX_LEARNERS = 1

/**
 * The maximum number of members per cluster, including learners and read replicas. Each member
 * stores, and is billed for, a full copy of the data. If exceeded: `tooManyMembers`. Test:
 * `test/member/membership/membership.test.ts`
 */
export const MAX_MEMBERS = 9

/**
 * The maximum number of members removed over a cluster's lifetime. Each leaves behind an object and
 * an ID in the membership. If exceeded: adding a member fails with `tooManyRemoved`.
 */
export const MAX_REMOVED_MEMBERS = 1000

/**
 * The maximum size of a request to add or update a member, which is mostly peer URLs. The whole
 * membership must fit in one 2 MB row, or the entry could never be applied. If exceeded:
 * `requestTooLarge`. Test: `test/member/membership/membership.test.ts`
 */
export const MEMBER_CHANGE_BYTES = 16 * KiB

/**
 * The fraction of the leader's log that a learner needs before it can be promoted (etcd's
 * readyPercentThreshold). Until then, promotion fails with `learnerNotReady`.
 */
export const LEARNER_READY = 0.9

/**
 * The maximum number of alarms in a cluster or snapshot file. They are stored in one row. A member
 * has at most two, but as in etcd, an alarm can name a member that does not exist. If exceeded:
 * `etcdserver: too many requests`, or HTTP 400 for a restore. Test:
 * `test/member/api/maintenance.test.ts`
 */
export const MAX_ALARMS = 1000

/**
 * The maximum number of pending membership changes on one member. If exceeded: `tooManyRequests`.
 * Test: `test/member/membership/membership.test.ts`
 */
export const MAX_MEMBER_CHANGES = 100

/**
 * The maximum number of members in a new cluster. If exceeded: HTTP 400. Test:
 * `test/worker/admin/clusters.test.ts`
 */
export const MAX_INITIAL_MEMBERS = MAX_MEMBERS

/**
 * The maximum number of clusters in addition to the default cluster. A deleted cluster counts until
 * all its members have been notified. If exceeded: HTTP 429. Test: `test/cluster/list.test.ts`
 */
export const MAX_CLUSTERS = 1000

/**
 * The maximum size of the cluster list, including member names and regions. It is stored in one
 * row, which has space for twice as much. If exceeded: HTTP 429. Test: `test/cluster/list.test.ts`
 */
export const MAX_CLUSTER_LIST_BYTES = 768 * KiB

/**
 * The maximum number of concurrent requests to members of deleted clusters. If exceeded: further
 * requests are queued.
 */
export const MAX_WIPES_IN_FLIGHT = 2

/**
 * How long a call that deletes a cluster waits for its members to confirm. If exceeded: the
 * remaining members are notified in the background.
 */
export const WIPE_WAIT_MS = 3000

/**
 * The maximum number of attempts to reach a deleted cluster's members. They span two and a half
 * days. If exceeded: there are no more attempts unless the deletion is requested again.
 */
export const WIPE_ATTEMPTS = 9

/**
 * The initial backoff between attempts to reach a deleted cluster's members. It quadruples with
 * each retry.
 */
export const WIPE_RETRY_MS = 10_000

/**
 * How much later than the leader the other members set their alarms to retry a cluster deletion.
 */
export const WIPE_SLACK_MS = 30_000
