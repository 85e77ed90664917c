/**
 * Reads the results of rollouts. They are outside their prefix, but belong to it: the history
 * of a range includes the results of each prefix that lies wholly within the range.
 */
import { compareBytes, EMPTY, equalBytes, textOf } from '../../base/bytes.ts'
import { decode, encode, type Messages } from '../../etcd/codec.ts'
import { MAX_ROLLOUT_BYTES, MAX_ROLLOUT_FIELDS } from '../../limits.ts'
import {
  byteString,
  type HistoryRequest,
  inSpan,
  type KeySelection,
  type KeyValue,
  RESULT_SPAN,
  type RevisionChanges,
  rangeRequest,
  type Store,
  spanOf,
} from '../../mvcc/index.ts'
import { parseResult, prefixOfResult } from '../../rollout/index.ts'
import { prefixEnd } from '../access/schema-listing.ts'
import { messageOf, oldResultKeyOf, resultKeyOf } from '../apply/running-rollout.ts'

type Rollout = Messages['Rollout']

/** The values of Rollout.State. */
const STATES = { promoted: 1, aborted: 2 }

/** Returns null if the prefix has no result. */
export function lastResult(store: Store, prefix: Uint8Array): Rollout | null {
  const read = (key: Uint8Array) =>
    store.read(rangeRequest({ key })).step(Infinity, Infinity)?.kvs[0]
  const stored = read(resultKeyOf(prefix)) ?? read(oldResultKeyOf(prefix))
  return stored ? toRollout(stored) : null
}

/** Returns the keys to read for a request, and how to present each revision that changed them. */
export function historyWithResults(request: HistoryRequest & { readonly rolloutsOnly: boolean }) {
  const span = spanOf(request.key, request.rangeEnd)
  const start = equalBytes(span.start, Uint8Array.of(0)) ? EMPTY : span.start
  const isWithin = (prefix: Uint8Array | null): boolean =>
    prefix !== null &&
    compareBytes(start, prefix) <= 0 &&
    (span.end === null || (prefix.length > 0 && compareBytes(prefixEnd(prefix), span.end) <= 0))
  const isRequested = (key: Uint8Array): boolean => inSpan(key, span)
  const results = { start: resultKeyOf(start), single: false }
  const spans = request.rolloutsOnly
    ? [resultKeyOf(start), oldResultKeyOf(start)].map((key) => spanOf(key, EMPTY))
    : [span, { ...results, end: span.end ? resultKeyOf(span.end) : RESULT_SPAN.end }]
  const selection: KeySelection = {
    spans: span.single || request.keysOnly ? [span] : spans,
    includes: (key) => isRequested(key) || isWithin(prefixOf(key)),
  }
  const present = (changes: RevisionChanges) => ({
    ...changes,
    events: changes.events.filter(({ kv }) => !request.rolloutsOnly && isRequested(kv.key)),
    rollouts: changes.events.flatMap(({ kv }) => toRollout(kv, changes.message) ?? []),
  })
  return { selection, present }
}

function prefixOf(key: Uint8Array): Uint8Array | null {
  const prefix = prefixOfResult(byteString(key))
  return prefix === null ? null : Uint8Array.from(prefix, (char) => char.charCodeAt(0))
}

/** Returns null unless the key holds a result. */
function toRollout(
  { key, value, modRevision }: KeyValue,
  revisionMessage?: string,
): Rollout | null {
  const prefix = prefixOf(key)
  const result = prefix && value.length <= 2 * MAX_ROLLOUT_BYTES ? parseResult(value) : undefined
  if (result === undefined || result.fields.length > MAX_ROLLOUT_FIELDS) return null
  const { state, reason, fields } = result
  const rollout = {
    ...result,
    prefix,
    state: STATES[state],
    changes: fields.map((field) => ({ field })),
    revision: modRevision,
    overridden:
      revisionMessage !== undefined && revisionMessage !== textOf(messageOf(result, state, reason)),
  }
  return decode('Rollout', encode('Rollout', rollout))
}
