/** A key version, and its conversions to the types that clients see. */
import type { LeaseId, Revision } from '../../types.ts'
import type { Event, KeyValue } from './types.ts'

/**
 * One version of a key. `version` is 0 for a tombstone. `value` is empty if it was not requested.
 */
export interface Version {
  readonly key: Uint8Array
  readonly rev: Revision
  readonly sub: number
  readonly createRev: Revision
  readonly version: number
  readonly lease: LeaseId
  readonly value: Uint8Array
}

export function keyValueOf(v: Version): KeyValue {
  return {
    key: v.key,
    createRevision: v.createRev,
    modRevision: v.rev,
    version: v.version,
    value: v.value,
    lease: v.lease,
  }
}

/** Copies a pair's bytes. A view would keep the whole row that it was read from in memory. */
export function copyOf(kv: KeyValue): KeyValue {
  return { ...kv, key: kv.key.slice(), value: kv.value.slice() }
}

/** Converts a version to a watch event. */
export function eventOf(version: Version): Event {
  return { kv: keyValueOf(version), deleted: version.version === 0, sub: version.sub }
}
