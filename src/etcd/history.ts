/** Decodes the requests and encodes the responses of Quorate's History and Rollback RPCs. */
import type {
  HistoryPage,
  HistoryRequest,
  KeyChange,
  RollbackRequest,
  RollbackResponse,
} from '../mvcc/model/types.ts'
import { clamp, decode, encode } from './codec.ts'
import type { Header } from './responses.ts'

const encoder = new TextEncoder()

export function decodeHistory(body: Uint8Array): HistoryRequest {
  const request = decode('HistoryRequest', body)
  return { ...request, maxRevision: clamp(request.maxRevision), limit: clamp(request.limit) }
}

export function decodeRollback(body: Uint8Array): RollbackRequest {
  const { revision, ifUnchangedSince, message, ...rest } = decode('RollbackRequest', body)
  return {
    kind: 'rollback',
    ...rest,
    revision: clamp(revision),
    ifUnchangedSince: clamp(ifUnchangedSince),
    ...(message.length > 0 && { message: encoder.encode(message) }),
  }
}

function toEvents(changes: readonly KeyChange[]) {
  return changes.map(({ deleted, kv, prevKv }) => ({ type: Number(deleted), kv, prevKv }))
}

export function encodeHistoryResponse(header: Header, page: HistoryPage): Uint8Array {
  const revisions = page.revisions.map((changes) => ({
    ...changes,
    restoredRevision: changes.restored,
    events: toEvents(changes.events),
  }))
  const { next: nextRevision, compactRevision } = page
  return encode('HistoryResponse', { header, revisions, nextRevision, compactRevision })
}

export function encodeRollbackResponse(header: Header, response: RollbackResponse): Uint8Array {
  const { changed, events, skipped } = response
  return encode('RollbackResponse', { header, changed, events: toEvents(events), skipped })
}
