/**
 * A compact notation for Raft's state and messages, which keeps the tests readable:
 *
 * - `12.3=foo`: the entry with index 12, term 3 and data "foo". `12.3` has no data, and
 *   `12.3~v2,r3` is a configuration change.
 * - `v1,2,3 o1 l4 auto`: a configuration with voters (v), outgoing voters (o), learners (l), next
 *   learners (n) and auto-leave.
 * - `1>2 App t3 at 11.2 commit 11 + 12.3=foo`: a message from node 1 to node 2 in term 3. `at`
 *   gives its index and log term, and `no, try 9` is a rejection with its hint.
 * - `2 replicate 14<17 paused window 3 full`: the leader's progress for peer 2, with match < next.
 */

import type { ConfChangeSingle } from '../../src/raft/confchange.ts'
import {
  ConfChangeType,
  type ConfState,
  type Entry,
  EntryType,
  encodeConfChange,
  type HardState,
  type Message,
  MessageType,
  type ProgressStatus,
  Role,
  type SnapshotMeta,
} from '../../src/raft/index.ts'
import { logIndex, type MemberId, memberId, term } from '../../src/types.ts'
import { confChangeOf, multiChange } from './conf-changes.ts'

export function nameOf(values: Readonly<Record<string, number>>, n: number): string {
  return Object.keys(values).find((k) => values[k] === n) ?? `?${n}`
}

const LETTER: Record<ConfChangeType, string> = { 0: 'v', 1: 'r', 2: 'u', 3: 'l' }

export function showEntry(e: Entry): string {
  const at = `${e.index}.${e.term}`
  if (e.type === EntryType.Normal)
    return e.data.length === 0 ? at : `${at}=${new TextDecoder().decode(e.data)}`
  return `${at}~${confChangeOf(e)
    .changes.map((c) => LETTER[c.type] + c.id)
    .join(',')}`
}

/** Parses a list of changes such as `v1,l2,r3`, as it appears after the ~ in an entry. */
export function parseChanges(text: string): ConfChangeSingle[] {
  const types: Record<string, ConfChangeType> = {
    v: ConfChangeType.AddNode,
    l: ConfChangeType.AddLearner,
    r: ConfChangeType.RemoveNode,
    u: ConfChangeType.UpdateNode,
  }
  return text
    .split(',')
    .filter((t) => t !== '')
    .map((t) => {
      const type = types[t[0] ?? '']
      if (type === undefined) throw new Error(`invalid change: ${t}`)
      return { type, id: memberId(BigInt(t.slice(1))) }
    })
}

export function showConf(c: ConfState): string {
  const list = (letter: string, ids: readonly MemberId[]) =>
    ids.length > 0 || letter === 'v' ? [letter + ids.join(',')] : []
  return [
    ...list('v', c.voters),
    ...list('o', c.votersOutgoing),
    ...list('l', c.learners),
    ...list('n', c.learnersNext),
    ...(c.autoLeave ? ['auto'] : []),
  ].join(' ')
}

export function showSnapshot(s: SnapshotMeta): string {
  return `${s.index}.${s.term} ${showConf(s.conf)}`
}

export function showHardState(h: HardState): string {
  return `t${h.term} vote ${h.vote} commit ${h.commit}`
}

export function showRole(role: Role): string {
  return nameOf(Role, role).toLowerCase()
}

export function showMessage(m: Message): string {
  let s = `${m.from}>${m.to} ${nameOf(MessageType, m.type)} t${m.term}`
  if (m.index !== 0 || m.logTerm !== 0) s += ` at ${m.index}.${m.logTerm}`
  if (m.reject) s += ` no, try ${m.rejectHint}`
  if (m.commit !== 0) s += ` commit ${m.commit}`
  if (m.entries.length > 0) s += ` + ${m.entries.map(showEntry).join(' ')}`
  if (m.snapshot !== null) s += ` snapshot ${showSnapshot(m.snapshot)}`
  return s
}

export function showProgress(id: MemberId, p: ProgressStatus, full: boolean): string {
  let s = `${id} ${p.state} ${p.match}<${p.next}`
  if (p.isLearner) s += ' learner'
  if (p.paused) s += ' paused'
  if (p.pendingSnapshot > 0) s += ` snapshot ${p.pendingSnapshot}`
  if (!p.recentActive) s += ' inactive'
  if (p.inflightCount > 0) s += ` window ${p.inflightCount}`
  if (p.inflightCount > 0 && full) s += ' full'
  return s
}

export function parseEntry(text: string): Entry {
  const m = /^(\d+)\.(\d+)(?:=(.*)|~(.*))?$/.exec(text)
  if (m === null) throw new Error(`invalid entry: ${text}`)
  const change = m[4]
  return {
    index: logIndex(Number(m[1])),
    term: term(Number(m[2])),
    type: change === undefined ? EntryType.Normal : EntryType.ConfChange,
    data:
      change === undefined
        ? new TextEncoder().encode(m[3] ?? '')
        : encodeConfChange(multiChange(parseChanges(change))),
  }
}

/** Returns entries with the given terms, starting at index `first`. */
export function entriesOf(terms: readonly number[], first = 1): Entry[] {
  return terms.map((t, i) => parseEntry(`${first + i}.${t}`))
}

const MESSAGE =
  /^(\d+)>(\d+) (\w+) t(\d+)(?: at (\d+)\.(\d+))?( no)?(?:, try (\d+))?(?: commit (\d+))?(?: \+ (.*?))?(?: snapshot (\d+)\.(\d+) v([\d,]+))?$/

/** Parses a message in the format of showMessage(). */
export function parseMessage(text: string, context: Uint8Array = new Uint8Array(0)): Message {
  const m = MESSAGE.exec(text)
  if (m === null) throw new Error(`invalid message: ${text}`)
  const n = (i: number) => Number(m[i] ?? 0)
  const ids = (m[13] ?? '').split(',').map((s) => memberId(BigInt(s)))
  const conf = { voters: ids, votersOutgoing: [], learners: [], learnersNext: [], autoLeave: false }
  return {
    from: memberId(BigInt(n(1))),
    to: memberId(BigInt(n(2))),
    type: MessageType[m[3] as keyof typeof MessageType],
    term: term(n(4)),
    index: logIndex(n(5)),
    logTerm: term(n(6)),
    reject: m[7] !== undefined,
    rejectHint: logIndex(n(8)),
    commit: logIndex(n(9)),
    entries: m[10] === undefined ? [] : m[10].split(' ').map(parseEntry),
    snapshot: m[11] === undefined ? null : { index: logIndex(n(11)), term: term(n(12)), conf },
    context,
  }
}
