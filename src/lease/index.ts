/**
 * Leases. Grants and revocations go through the log, and the leader decides when a lease expires.
 */
export { LeaseClock } from './clock.ts'
export { leaseBytes, leaseColumn, leaseOfBytes } from './id.ts'
export { type Expired, Lessor } from './lessor.ts'
export {
  attach,
  type DueCursor,
  detach,
  detachAll,
  dropStagedLeases,
  findLease,
  firstDue,
  type GrantedLease,
  insertLease,
  keyFrom,
  keysOf,
  LEASE_TABLES,
  listDue,
  listGranted,
  listKeys,
  listLeases,
  listUnstaged,
  removeLease,
  setDue,
  showStagedLeases,
  stageLease,
} from './table.ts'
