/** Checks a member's history of changes, with the time and user of each, against the log. */
import type { HistoryPage, Origin } from '../../../src/mvcc/index.ts'
import { quorate } from '../../../src/proto/generated/member.js'
import { violated } from '../../harness/faults.ts'
import type { SimNode } from '../../harness/node.ts'
import { bytesOf, num, text } from '../codec.ts'
import { Model } from '../model.ts'
import type { WitnessedWrite } from './linear.ts'
import type { Committed } from './steps.ts'

/** A member scans its history for the first range, and follows the keys' links for the second. */
const RANGES = [
  ['\0', '\xff'],
  ['k', 'l'],
] as const

export function checkOrigins(
  committed: readonly Committed[],
  witness: readonly WitnessedWrite[],
  nodes: readonly SimNode[],
): void {
  const model = new Model()
  const origins = new Map<number, Origin>()
  for (const write of witness) {
    const before = model.revision
    if (write.error === null) model.apply(write.request, write.firstLease)
    if (model.revision > before) origins.set(model.revision, originOf(write, committed))
  }
  for (const { object: name, incarnation } of nodes)
    for (const [key, end] of RANGES) {
      const pages = incarnation?.member?.inspect().history(bytesOf(key), bytesOf(end))
      if (pages === undefined) continue
      const expected = expectedEvents(model, key, end, pages[0]?.compactRevision ?? 0)
      const actual = pages.flatMap((page) => page.revisions)
      if (actual.map((r) => r.revision).join() !== [...expected.keys()].reverse().join())
        violated(`the history of ${name} from ${JSON.stringify(key)} lists the wrong revisions`)
      for (const { revision, events, truncated, ...origin } of actual) {
        const all = expected.get(revision) ?? []
        const [got, wanted] = [
          [origin, events.map(describeEvent)],
          [origins.get(revision), truncated ? all.slice(-events.length) : all],
        ].map((value) => JSON.stringify(value))
        if (got !== wanted)
          violated(
            `the history of ${name} is wrong at revision ${revision}\n  ${got?.slice(0, 400)}\n  expected ${wanted?.slice(0, 400)}`,
          )
      }
    }
}

function originOf(
  { index, request, internal }: WitnessedWrite,
  committed: readonly Committed[],
): Origin {
  const entry = quorate.member.LogEntry.decode(committed[index]?.data ?? new Uint8Array(0))
  if (num(entry.time) === 0) violated(`entry ${index} created a revision but has no time`)
  const isRollback = request.kind === 'rollback'
  return {
    time: num(entry.time),
    user: internal ? '' : entry.user,
    message: request.kind === 'txn' ? (request.message ?? '') : '',
    cause: isRollback ? 3 : internal ? 2 : request.kind === 'revoke' ? 1 : 0,
    restored: isRollback ? request.revision : 0,
  }
}

type Event = HistoryPage['revisions'][number]['events'][number]

function describeEvent({ kv, deleted, prevKv }: Event): unknown {
  return [text(kv.key), deleted ? null : text(kv.value), prevKv && text(prevKv.value)]
}

/** Returns the events in the form of `describeEvent`, by revision in ascending order. */
function expectedEvents(model: Model, from: string, end: string, compacted: number) {
  const events = new Map<number, unknown[]>()
  for (const { revision, key, kv } of model.changes) {
    if (key < from || key >= end) continue
    if (revision <= compacted && (kv === null || model.get(key, compacted) !== kv)) continue
    const previous = revision > compacted ? model.get(key, revision - 1) : null
    const list = events.get(revision) ?? []
    list.push([key, kv?.value ?? null, previous?.value ?? null])
    events.set(revision, list)
  }
  return events
}
