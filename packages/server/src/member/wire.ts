/** What the starter and the Worker (own.worker.ts) say to each other. */
import type { Position } from './position.ts'

/** Has the peer URLs of the member that a request is for, the starter's to choose from. */
export const PEER_URLS_HEADER = 'quorate-peer-urls'

/** Has the digest of the `--initial-cluster-token` of a founder that calls another member. */
export const TOKEN_HEADER = 'quorate-cluster-token'

/** What a member is called until its cluster has given it a name. */
export const ADDED = 'added-member'

export interface Status {
  readonly state: /** It has not been made a member yet. */
    | 'uninitialized'
    /** It is one, and has no leader, or the others don't know where its clients reach it. */
    | 'starting'
    | 'ready'
    /** It was a member, and is none any more. */
    | 'removed'
    /** Its storage is lost or damaged, and it takes no part in the cluster. */
    | 'damaged'
  /** What is wrong with the storage; in other states, why the member last restarted itself. */
  readonly failure?: string
  /** Durable in the database. */
  readonly position?: Position
  /** There is a root password, and auth is not enabled. */
  readonly needsAuth?: boolean
  readonly member?: string
  readonly cluster?: string
  /** As its object is called. */
  readonly name?: string
  readonly members?: number
}
