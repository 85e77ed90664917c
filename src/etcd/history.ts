/** Decodes the requests and encodes the responses of Quorate's History and Rollback RPCs. */
import { EMPTY } from '../base/bytes.ts'
import type {
  HistoryPage,
  HistoryRequest,
  KeyChange,
  RollbackRequest,
  RollbackResponse,
} from '../mvcc/model/types.ts'
import { BYTES, ReverseWriter, VARINT } from '../proto/wire.ts'
import { forEachField } from './requests.ts'
import { type Header, writeHeader, writeKeyValue } from './responses.ts'

export function decodeHistory(body: Uint8Array): HistoryRequest {
  const q = { key: EMPTY, rangeEnd: EMPTY, maxRevision: 0, limit: 0, keysOnly: false }
  forEachField(body, (tag, r) => {
    if (tag === ((1 << 3) | BYTES)) q.key = r.bytes()
    else if (tag === ((2 << 3) | BYTES)) q.rangeEnd = r.bytes()
    else if (tag === ((3 << 3) | VARINT)) q.maxRevision = r.int64Clamped()
    else if (tag === ((4 << 3) | VARINT)) q.limit = r.int64Clamped()
    else if (tag === ((5 << 3) | VARINT)) q.keysOnly = r.bool()
    else return false
    return true
  })
  return q
}

export function decodeRollback(body: Uint8Array): RollbackRequest {
  const q = { key: EMPTY, rangeEnd: EMPTY, revision: 0, dryRun: false, ifUnchangedSince: 0 }
  let message = EMPTY
  forEachField(body, (tag, r) => {
    if (tag === ((1 << 3) | BYTES)) q.key = r.bytes()
    else if (tag === ((2 << 3) | BYTES)) q.rangeEnd = r.bytes()
    else if (tag === ((3 << 3) | VARINT)) q.revision = r.int64Clamped()
    else if (tag === ((4 << 3) | BYTES)) message = r.bytes()
    else if (tag === ((5 << 3) | VARINT)) q.dryRun = r.bool()
    else if (tag === ((6 << 3) | VARINT)) q.ifUnchangedSince = r.int64Clamped()
    else return false
    return true
  })
  return { kind: 'rollback', ...q, ...(message.length > 0 && { message }) }
}

/** Writes changes as a repeated field of etcd's Event messages. */
function writeEvents(w: ReverseWriter, field: number, events: readonly KeyChange[]): void {
  for (const { kv, deleted, prevKv } of events.toReversed()) {
    const mark = w.mark
    if (prevKv !== null) writeKeyValue(w, 3, prevKv)
    writeKeyValue(w, 2, kv)
    w.bool(1, deleted)
    w.submessage(field, mark)
  }
}

export function encodeHistoryResponse(header: Header, page: HistoryPage): Uint8Array {
  const w = new ReverseWriter()
  w.number(4, page.compactRevision)
  w.number(3, page.next)
  for (const changes of page.revisions.toReversed()) {
    const mark = w.mark
    w.bool(8, changes.truncated)
    writeEvents(w, 7, changes.events)
    w.number(6, changes.restored)
    w.number(5, changes.cause)
    w.string(4, changes.message)
    w.string(3, changes.user)
    w.number(2, changes.time)
    w.number(1, changes.revision)
    w.submessage(2, mark)
  }
  writeHeader(w, header)
  return w.finish()
}

export function encodeRollbackResponse(header: Header, response: RollbackResponse): Uint8Array {
  const w = new ReverseWriter()
  for (const key of response.skipped.toReversed()) w.bytes(4, key)
  writeEvents(w, 3, response.events)
  w.bool(2, response.changed)
  writeHeader(w, header)
  return w.finish()
}
