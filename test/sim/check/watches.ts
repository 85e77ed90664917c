/**
 * Checks each watch against the log. A watch must receive all of its events exactly once and in
 * order, and must not receive only part of a revision.
 */
import { violated } from '../../harness/faults.ts'
import type { Model } from '../model.ts'
import type { ReceivedEvent, WatchRecord, WatchSpec } from '../watcher.ts'
import { deepEqual } from './deep-equal.ts'

/** Returns the number of events compared. */
export function checkWatches(records: readonly WatchRecord[], model: Model): number {
  let compared = 0
  for (const record of records) {
    if (record.from === 0) continue
    if (record.compacted !== null && !model.compactions.has(record.compacted))
      fail(
        record,
        `canceled as compacted at ${record.compacted}, but the log has no such compaction`,
      )
    if (record.events.length > 0 && record.upTo > model.revision)
      fail(record, `received events beyond the last revision, ${model.revision}`)
    checkWatch(record, model)
    compared += record.events.length
  }
  return compared
}

function checkWatch(record: WatchRecord, model: Model): void {
  const { changes } = model
  let n = 0
  for (let i = firstFrom(model, record.from); i < changes.length; i++) {
    const change = changes[i] as (typeof changes)[number]
    if (change.revision > record.upTo) break
    if (!matches(record.spec, change.key, change.kv === null)) continue
    const event = record.events[n++]
    if (event === undefined || event.revision !== change.revision || event.key !== change.key)
      fail(
        record,
        `expected an event for ${change.key} at ${change.revision}, got ${event?.key} at ${event?.revision}`,
      )
    if (!deepEqual(event.kv, change.kv))
      fail(
        record,
        `received ${JSON.stringify(event.kv)}, but the log has ${JSON.stringify(change.kv)}`,
      )
    checkPrevious(record, event, model)
  }
  const extra = record.events[n]
  if (extra !== undefined) fail(record, `unexpected event for ${extra.key} at ${extra.revision}`)
}

/** Checks an event's previous value, which may be missing if it has been compacted. */
function checkPrevious(record: WatchRecord, event: ReceivedEvent, model: Model): void {
  const before = record.spec.prevKv ? model.get(event.key, event.revision - 1) : null
  if (deepEqual(event.prev, before)) return
  if (event.prev === null && event.revision - 1 < model.compacted) return
  fail(
    record,
    `the previous value at ${event.revision} is ${JSON.stringify(event.prev)}, but the log has ${JSON.stringify(before)}`,
  )
}

function matches(
  { key, end, noPut, noDelete }: WatchSpec,
  changed: string,
  deleted: boolean,
): boolean {
  if (deleted ? noDelete : noPut) return false
  if (end === '') return changed === key
  return changed >= key && (end === '\0' || changed < end)
}

/** Returns the index of the first change at or after `revision`. */
function firstFrom({ changes }: Model, revision: number): number {
  let lo = 0
  let hi = changes.length
  while (lo < hi) {
    const mid = (lo + hi) >> 1
    if ((changes[mid]?.revision ?? 0) < revision) lo = mid + 1
    else hi = mid
  }
  return lo
}

function fail({ spec, client, member, start, from, upTo }: WatchRecord, problem: string): never {
  const text = JSON.stringify({ spec, start, from, upTo })
  violated(`watcher ${client} at ${member}, ${text}: ${problem}`)
}
