/**
 * Leases. Grants and revocations go through the log, and the leader decides when a lease expires.
 */
export { LeaseClock } from './clock.ts'
export { leaseBytes, leaseColumn, leaseIdFromBytes } from './id.ts'
export { Lessor, type SweepCause } from './lessor.ts'
export {
  attach,
  capDueTimes,
  countOverdueKeys,
  type DueCursor,
  detach,
  detachAll,
  dropStagedLeases,
  findLease,
  firstDue,
  firstKeyFrom,
  type GrantedLease,
  insertLease,
  installStagedLeases,
  isDueTooLate,
  LEASE_TABLES,
  type LeaseKeys,
  listDue,
  listFirst,
  listGranted,
  listKeys,
  listLeases,
  listUnstaged,
  removeLease,
  setDue,
  stageLease,
} from './table.ts'
