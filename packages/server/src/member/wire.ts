/** The protocol between the starter and the Worker (member.worker.ts). */
import type { Position } from './position.ts'

/** The header that lists the target member's peer URLs. The starter connects to one of them. */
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
  /**
   * If the state is 'damaged', describes the damage. In other states, the reason for the member's
   * last self-restart.
   */
  readonly failure?: string
  /** The latest position that is durable in the database. */
  readonly position?: Position
  /** Whether a root password is set but auth is not enabled yet. */
  readonly needsAuth?: boolean
  readonly member?: string
  readonly cluster?: string
  /** The name that identifies the member in its Durable Object name. */
  readonly name?: string
  readonly members?: number
}
