/** Clusters and their members. */
import { KiB } from './units.ts'

/**
 * Members: learners of one cluster (etcd's --max-learners).
 * Beyond it: 400, 9 `etcdserver: too many learner members in cluster`.
 * Test: `test/member/membership/membership.test.ts: too many learner`
 */
export const MAX_LEARNERS = 1

/**
 * Members: of one cluster, including learners. Each stores all data and is billed to the owner.
 * Beyond it: 400, 9 `quorate: a cluster has at most 9 members`.
 * Test: `test/member/membership/membership.test.ts`
 */
export const MAX_MEMBERS = 9

/**
 * Members: removed from one cluster. Each leaves an object behind, and its ID in the membership.
 * Beyond it: adding a member: 400, 9 `quorate: no member can be added after 1000 removals`.
 */
export const MAX_REMOVED_MEMBERS = 1000

/**
 * Bytes: a request to add or to change a member, most of them peer URLs. What is known of all
 * members is one row, of which the platform takes 2 MB: an entry that makes it larger could never
 * be applied.
 * Beyond it: 400, 3 `etcdserver: request is too large`.
 * Test: `test/member/membership/membership.test.ts: 'refuses more peer URLs`
 */
export const MEMBER_CHANGE_BYTES = 16 * KiB

/**
 * Share: of the leader's log that a learner must hold to be promoted (etcd's
 * readyPercentThreshold).
 * Beyond it: with less 400, 9 `etcdserver: can only promote a learner member which is in sync with
 * leader`.
 */
export const LEARNER_READY = 0.9

/**
 * Alarms: of a cluster, which are one row, and of a file that a cluster is restored from. There are
 * two of a member; but as in etcd one may be raised for a member that never was.
 * Beyond it: 500, 2 `etcdserver: too many requests`; a file: 400.
 * Test: `test/member/api/maintenance.test.ts: 'no more alarms`
 */
export const MAX_ALARMS = 1000

/**
 * Changes: of members that wait at one member.
 * Beyond it: 503, 14 `quorate: too many requests`.
 */
export const MAX_MEMBER_CHANGES = 100

/**
 * Members: that a cluster is made with.
 * Beyond it: 400, 3 `quorate: a cluster is made of one to 9 members`.
 * Test: `test/worker/owner/clusters.test.ts`
 */
export const MAX_INITIAL_MEMBERS = MAX_MEMBERS

/**
 * Clusters: beside the default one; deleted ones count until all their members know.
 * Beyond it: 429, 8 `quorate: too many clusters`.
 * Test: `test/cluster/list.test.ts`
 */
export const MAX_CLUSTERS = 1000

/**
 * Bytes: the row of the default cluster that lists all, with names of members and regions; as much
 * again fits.
 * Beyond it: 429, 8 `quorate: too many clusters`.
 * Test: `test/cluster/list.test.ts`
 */
export const MAX_CLUSTER_LIST_BYTES = 768 * KiB

/** Calls: to members of deleted clusters that are out together. Beyond it: the next waits. */
export const WIPES_OUT = 2

/**
 * Milliseconds: that the caller of a deletion waits for the members.
 * Beyond it: the rest of them learn of it later.
 */
export const WIPE_WAIT_MS = 3000

/**
 * Rounds: in vain to reach a deleted cluster's members: two and a half days in all.
 * Beyond it: only when it is asked for again.
 */
export const WIPE_TRIES = 9

/** Milliseconds: until the second of those rounds; four times as long until each further one. */
export const WIPE_RETRY_MS = 10_000

/** Milliseconds: by which the other members' alarms for that are later than the leader's. */
export const WIPE_SLACK_MS = 30_000
