/**
 * A limit on everything that a caller can meet or that several rooms share, by subject. A limit's
 * comment says the unit and what is bounded; "Beyond it" says what happens then; "Test" says which
 * test goes to the edge of a limit that a caller can meet. etcd's flag is named where there is one.
 * `node scripts/limits.ts` writes the tables of docs/reference/limits.md from these comments.
 */

export * from './limits/answers.ts'
export * from './limits/auth.ts'
export * from './limits/calls.ts'
export * from './limits/clusters.ts'
export * from './limits/leases.ts'
export * from './limits/logging.ts'
export * from './limits/memory.ts'
export * from './limits/peers.ts'
export * from './limits/raft.ts'
export * from './limits/requests.ts'
export * from './limits/sessions.ts'
export * from './limits/sleep.ts'
export * from './limits/snapshots.ts'
export * from './limits/turns.ts'
export * from './limits/upkeep.ts'
export * from './limits/watches.ts'
