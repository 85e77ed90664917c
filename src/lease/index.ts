/** Leases. The log grants and revokes them; the leader decides when they end. */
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
