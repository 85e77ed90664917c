/** Serializes range cursors so that callers can store them between pages. */
import { quorate } from '../../proto/generated/storage.js'
import { toNumber } from '../../proto/int64.ts'
import { revision } from '../../types.ts'
import type { RangeCursor } from './types.ts'

const wire = quorate.storage

export function encodeCursor(c: RangeCursor): Uint8Array {
  return wire.PageCursor.encode({ format: 1, ...c }).finish()
}

/** Throws if the bytes are not a cursor or were written by a newer version. */
export function decodeCursor(bytes: Uint8Array): RangeCursor {
  const c = wire.PageCursor.decode(bytes)
  if (c.format !== 1) throw new Error(`unsupported cursor format ${c.format}, expected 1`)
  return {
    from: c.from,
    revision: revision(toNumber(c.revision)),
    headerRevision: revision(toNumber(c.headerRevision)),
    returned: toNumber(c.returned),
    count: toNumber(c.count),
    more: c.more,
  }
}
