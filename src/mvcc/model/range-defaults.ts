import { EMPTY } from '../../base/bytes.ts'
import type { RangeRequest } from './types.ts'

/** Returns a new range request with every field at its default. */
export function emptyRange(): { -readonly [K in keyof RangeRequest]: RangeRequest[K] } {
  return {
    kind: 'range',
    key: EMPTY,
    rangeEnd: EMPTY,
    limit: 0,
    revision: 0,
    sortOrder: 0,
    sortTarget: 0,
    serializable: false,
    keysOnly: false,
    countOnly: false,
    minModRevision: 0,
    maxModRevision: 0,
    minCreateRevision: 0,
    maxCreateRevision: 0,
  }
}

/** Returns a range request with `options` applied over the defaults. */
export function rangeRequest(options: Partial<RangeRequest>): RangeRequest {
  return Object.assign(emptyRange(), options)
}
