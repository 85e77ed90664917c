/**
 * All limits that affect clients or that several modules share, grouped by topic.
 *
 * `npm run generate` generates the tables in docs/reference/limits.md from the doc comments.
 * Each comment has a description, optionally followed by "If exceeded:" and the consequence. The
 * tables list only the limits whose comment ends with "Test:" and the test that covers the
 * boundary. The suffix of a name gives its unit.
 */

export * from './limits/auth.ts'
export * from './limits/calls.ts'
export * from './limits/clusters.ts'
export * from './limits/leases.ts'
export * from './limits/logging.ts'
export * from './limits/maintenance.ts'
export * from './limits/memory.ts'
export * from './limits/peers.ts'
export * from './limits/raft.ts'
export * from './limits/requests.ts'
export * from './limits/responses.ts'
export * from './limits/schemas.ts'
export * from './limits/sessions.ts'
export * from './limits/sleep.ts'
export * from './limits/snapshots.ts'
export * from './limits/turns.ts'
export * from './limits/watches.ts'
