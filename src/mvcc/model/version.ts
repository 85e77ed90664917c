/** One version of a key, and its conversions to what clients see. */
import type { LeaseId, Revision } from '../../types.ts'
import type { Event, KeyValue } from './types.ts'

/** One version of a key. `version` 0: a tombstone. `value` is empty if it was not asked for. */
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

/** A change, as etcd's watchers see it. */
export function eventOf(version: Version): Event {
  return { kv: keyValueOf(version), deleted: version.version === 0, sub: version.sub }
}
