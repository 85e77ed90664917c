/**
 * Encodes a lease ID for storage as 8 big-endian bytes in two's complement. An INTEGER column would
 * not work, because Durable Object SQLite loses the bits that a double cannot hold.
 */
import { type LeaseId, leaseId, NO_LEASE } from '../types.ts'

export function leaseBytes(id: LeaseId): Uint8Array {
  const bytes = new Uint8Array(8)
  new DataView(bytes.buffer).setBigInt64(0, id)
  return bytes
}

/** Decodes a stored lease ID. Throws a RangeError if there are fewer than 8 bytes. */
export function leaseIdFromBytes(bytes: Uint8Array): LeaseId {
  return leaseId(new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength).getBigInt64(0))
}

/** Encodes a lease ID for a nullable column, in which NULL means no lease. */
export function leaseColumn(id: LeaseId): Uint8Array | null {
  return id === NO_LEASE ? null : leaseBytes(id)
}
