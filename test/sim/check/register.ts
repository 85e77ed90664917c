/**
 * A second, independent linearizability checker that treats each key as a register. It uses Wing
 * and Gong's search with Lowe's memoization, and ignores revisions and the log. A multi-key
 * operation is projected onto each of its keys. This is valid because a linearizable history is
 * also linearizable for each key on its own. It does not support keys that are incremented,
 * because each increment with an unknown outcome would double the number of states.
 */
import { violated } from '../../harness/faults.ts'
import { formatOp, type Op } from '../history.ts'
import { isLeased, type KvResponse, type Model, type RollbackOp, type TxnStep } from '../model.ts'

/** A register's value, or null if the key does not exist. */
export type Value = string | null

export interface RegisterOp {
  readonly invoked: number
  /** Infinity if the operation may take effect at any later time, or never. */
  readonly returned: number
  /**
   * The operation's possible effects. `seen` is the value that the register must have, or undefined
   * if any value is allowed. `set` is the new value, or undefined if the value does not change.
   */
  readonly choices: readonly { readonly seen?: Value; readonly set?: Value }[]
  readonly label: () => string
}

export type SearchResult = 'yes' | 'no' | 'undecided'

interface Event {
  readonly op: number
  readonly call: boolean
  previous: Event | null
  next: Event | null
  match: Event | null
}

/** Searches for a valid order in which each operation takes effect between invoke and return. */
export function linearizable(ops: readonly RegisterOp[], maxSteps = 200_000): SearchResult {
  const head = link(ops)
  const seen = new Set<string>()
  const stack: { event: Event; choice: number; state: Value }[] = []
  const done = new Uint32Array((ops.length + 31) >> 5)
  let open = ops.filter((op) => op.returned !== Number.POSITIVE_INFINITY).length
  let state: Value = null
  let event = head.next
  let from = 0
  for (let steps = 0; open > 0; steps++) {
    if (steps > maxSteps) return 'undecided'
    if (event?.call) {
      const op = ops[event.op] as RegisterOp
      let chosen = -1
      for (let c = from; c < op.choices.length && chosen < 0; c++) {
        const choice = op.choices[c] as RegisterOp['choices'][number]
        if (choice.seen !== undefined && choice.seen !== state) continue
        const after: Value = choice.set === undefined ? state : choice.set
        flip(done, event.op)
        const key = `${done.join(',')}|${after}`
        if (seen.has(key)) flip(done, event.op)
        else {
          seen.add(key)
          chosen = c
          stack.push({ event, choice: c, state })
          state = after
        }
      }
      from = 0
      if (chosen < 0) event = event.next
      else {
        if (op.returned !== Number.POSITIVE_INFINITY) open--
        lift(event)
        event = head.next
      }
      continue
    }
    // Reached the return of an unordered operation, or the end of the list, so backtrack.
    const last = stack.pop()
    if (last === undefined) return 'no'
    state = last.state
    flip(done, last.event.op)
    if ((ops[last.event.op] as RegisterOp).returned !== Number.POSITIVE_INFINITY) open++
    unlift(last.event)
    event = last.event
    from = last.choice + 1
  }
  return 'yes'
}

function flip(bits: Uint32Array, i: number): void {
  bits[i >> 5] = (bits[i >> 5] as number) ^ (1 << (i & 31))
}

function link(ops: readonly RegisterOp[]): Event {
  const events: { at: number; event: Event }[] = []
  ops.forEach((op, i) => {
    const call: Event = { op: i, call: true, previous: null, next: null, match: null }
    events.push({ at: op.invoked, event: call })
    if (op.returned === Number.POSITIVE_INFINITY) return
    const ret: Event = { op: i, call: false, previous: null, next: null, match: call }
    call.match = ret
    events.push({ at: op.returned, event: ret })
  })
  events.sort((a, b) => a.at - b.at)
  const head: Event = { op: -1, call: false, previous: null, next: null, match: null }
  let last = head
  for (const { event } of events) {
    last.next = event
    event.previous = last
    last = event
  }
  return head
}

function lift(call: Event): void {
  for (const e of [call, call.match]) {
    if (e === null) continue
    if (e.previous !== null) e.previous.next = e.next
    if (e.next !== null) e.next.previous = e.previous
  }
}

function unlift(call: Event): void {
  for (const e of [call.match, call]) {
    if (e === null) continue
    if (e.previous !== null) e.previous.next = e
    if (e.next !== null) e.next.previous = e
  }
}

function covers(key: string, end: string, at: string): boolean {
  if (end === '') return key === at
  return at >= key && (end === '\0' || at < end)
}

type Choice = { seen?: Value; set?: Value }

/** The past versions of the keys. It is the only use of revisions, and only for rollbacks. */
type Past = Pick<Model, 'get' | 'changes'>

/** Projects an operation onto one key. Returns null if it does not constrain the key. */
export function project(op: Op, key: string, past?: Past): RegisterOp | null {
  if (op.outcome === 'rejected') return null
  const { request } = op
  const choices =
    request.kind === 'rollback'
      ? rollbackEffects(request, key, past)
      : op.outcome === 'unknown'
        ? possibleEffects(op, key)
        : knownEffects(op, key)
  if (choices === null) return null
  return {
    invoked: op.invoked,
    returned: op.outcome === 'unknown' ? Number.POSITIVE_INFINITY : op.returned,
    choices,
    label: () => formatOp(op),
  }
}

/** A rollback skips a key that had a lease at its revision, or whose current value has one. */
function rollbackEffects(request: RollbackOp, key: string, past?: Past): Choice[] | null {
  if (past === undefined) throw new Error('a history with rollbacks needs the past values')
  const wanted = past.get(key, request.revision)
  if (!covers(request.key, request.end, key) || isLeased(wanted)) return null
  const leased = past.changes.filter((change) => change.key === key && isLeased(change.kv))
  return [{ set: wanted?.value ?? null }, ...leased.map(({ kv }) => ({ seen: kv?.value ?? null }))]
}

function knownEffects(op: Op, key: string): Choice[] | null {
  const { request, response } = op
  if (response === null || op.serializable || request.kind === 'rollback') return null
  if (request.kind === 'revoke') return [{}, { set: null }]
  if (request.kind === 'compact' || request.kind === 'grant' || request.kind === 'keepalive')
    return null
  if (op.headerOnly && op.attempts > 1 && request.kind !== 'put') return possibleEffects(op, key)
  const choice: Choice = {}
  if (!recordEffect(request, response as KvResponse, key, choice)) return null
  return [choice]
}

/** Records a request's effect on the key in `into`. Returns false if the key is not involved. */
function recordEffect(request: TxnStep, result: KvResponse, key: string, into: Choice): boolean {
  if (request.kind === 'put' && request.key === key) {
    into.set = request.value
    return true
  }
  if (request.kind === 'delete' && covers(request.key, request.end, key)) {
    if (
      result.kind === 'delete' &&
      request.end === '' &&
      result.deleted === 0 &&
      into.set === undefined &&
      into.seen === undefined
    )
      into.seen = null
    into.set = null
    return true
  }
  if (
    request.kind === 'range' &&
    result.kind === 'range' &&
    covers(request.key, request.end, key)
  ) {
    if (
      request.keysOnly ||
      request.countOnly ||
      request.limit > 0 ||
      request.revision > 0 ||
      into.set !== undefined
    )
      return false
    into.seen = result.kvs.find((kv) => kv.key === key)?.value ?? null
    return true
  }
  if (request.kind === 'txn' && result.kind === 'txn') {
    let touched = false
    if (result.succeeded) {
      for (const c of request.compare) {
        if (c.key !== key || c.target !== 'value' || c.result !== 'equal') continue
        into.seen = c.operand
        touched = true
      }
    }
    const branch = result.succeeded ? request.success : request.failure
    branch.forEach((o, i) => {
      const response = result.responses[i]
      if (response !== undefined && recordEffect(o, response, key, into)) touched = true
    })
    return touched
  }
  return false
}

/** Returns every effect that an operation with an unknown outcome may have had on the key. */
function possibleEffects(op: Op, key: string): Choice[] | null {
  const { request } = op
  if (request.kind === 'revoke') return [{ set: null }]
  if (request.kind === 'rollback') return null
  const { kind } = request
  if (kind === 'compact' || kind === 'grant' || kind === 'keepalive' || kind === 'range')
    return null
  const sets = effects(request, key)
  const choices = sets.filter((v) => v !== undefined).map((v) => ({ set: v }))
  if (choices.length === 0) return null
  return op.outcome === 'unknown' ? choices : [{}, ...choices]
}

/** Returns the values that the key may have after a request. Undefined means unchanged. */
function effects(request: TxnStep, key: string): (Value | undefined)[] {
  if (request.kind === 'put') return [request.key === key ? request.value : undefined]
  if (request.kind === 'delete') return [covers(request.key, request.end, key) ? null : undefined]
  if (request.kind === 'range' || request.kind === 'increment') return [undefined]
  const ends = [request.success, request.failure].flatMap((branch) => {
    let after: (Value | undefined)[] = [undefined]
    for (const o of branch) {
      const inner = effects(o, key)
      after = after.flatMap((before) => inner.map((v) => (v === undefined ? before : v)))
    }
    return after
  })
  return [...new Set(ends)]
}

/** Checks each key, and returns the number of searches that hit the step limit. */
export function checkRegisters(ops: readonly Op[], keys: readonly string[], past?: Past): number {
  let undecided = 0
  for (const key of keys) {
    const projected = ops.map((op) => project(op, key, past)).filter((p) => p !== null)
    const result = linearizable(projected)
    if (result === 'no') {
      if (process.env.SIM_DEBUG)
        for (const p of projected)
          console.log(p.invoked, p.returned, JSON.stringify(p.choices), p.label())
      violated(
        `the history of key ${JSON.stringify(key)} is not linearizable (${projected.length} ops)`,
      )
    }
    if (result === 'undecided') undecided++
  }
  return undecided
}
