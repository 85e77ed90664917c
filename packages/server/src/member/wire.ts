/** The protocol between the starter and the Worker (member.worker.ts). */
import type { Position } from './position.ts'

/** The header with the target member's peer URLs, from which the starter picks one. */
export const PEER_URLS_HEADER = 'quorate-peer-urls'

/** The header in which an initial member sends the hash of its `--initial-cluster-token`. */
export const TOKEN_HEADER = 'quorate-cluster-token'

/** The placeholder name of a joining member, until the cluster assigns it one. */
export const JOINING_NAME = 'added-member'

export interface WorkerStatus {
  readonly state: /** The member has not been bootstrapped or added yet. */
    | 'uninitialized'
    /** The member has no leader, or has not published its client URLs yet. */
    | 'starting'
    | 'ready'
    /** The member was removed from the cluster. */
    | 'removed'
    /** The member's storage is lost or damaged, so it takes no part in the cluster. */
    | 'damaged'
  /** What is wrong with the storage; in other states, why the member last restarted itself. */
  readonly failure?: string
  /** The latest position that is durable in the database. */
  readonly position?: Position
  /** Whether a root password is set but auth is not enabled yet. */
  readonly needsAuth?: boolean
  readonly member?: string
  readonly cluster?: string
  /** The member's name within its object name. */
  readonly name?: string
  readonly members?: number
}
