/** Validated, atomic changes to a configuration. */

import { PLAIN } from '../base/check.ts'
import { QuorateError, toError } from '../base/errors.ts'
import { type KeySpace, type Range, toText } from '../base/keys.ts'
import { withJSON } from '../base/stringify.ts'
import { sleep, stopwatch } from '../base/time.ts'
import { settleWrite } from '../cache/settle.ts'
import type { Entry } from '../kv/entry.ts'
import type { HistoryOptions, HistoryPage, RollbackOptions, RollbackResult } from '../kv/history.ts'
import type * as op from '../kv/operations.ts'
import type { CommitOptions, Transaction } from '../kv/transaction.ts'
import type { Caller, CallOptions } from '../transport/caller.ts'
import { choiceOf, schemaOf, validateField } from './definition.ts'
import { configTransaction, type FieldChanges } from './transaction.ts'
import {
  type ConfigDefinition,
  ConfigError,
  type ConfigIssue,
  type ConfigRollbackResult,
  type ConfigSetOptions,
  RESET,
} from './types.ts'
import { frozenCopy, isFieldName, jsonIssue, parse } from './values.ts'

/** A configuration's definition and cluster. */
export interface ConfigTarget {
  readonly definition: ConfigDefinition
  /** A client whose namespace is the configuration's prefix. */
  readonly keys: {
    getAll(keys: Range, options: op.GetOptions & CallOptions): Promise<op.Entries>
    txn(): Transaction
    history(keys: Range, options: HistoryOptions): Promise<HistoryPage>
    rollback(keys: Range, revision: bigint, options: RollbackOptions): Promise<RollbackResult>
  }
  /** The key space of `keys`. */
  readonly space: KeySpace
  readonly caller: Caller
}

type Update = (current: object) => object

const ALL = { prefix: '' }
const ROUNDED = 'has an integer that JavaScript would round. Store it as a string'
const NOT_A_FIELD =
  'this key has changed too, and is not a field. To restore it too, use q.rollback'

/** Implements `config.set`. `update` is a patch, or a function that returns one. */
export function setConfig(
  target: ConfigTarget,
  update: object,
  { settle, ...options }: ConfigSetOptions,
): Promise<op.WriteResult> {
  const change =
    typeof update === 'function' ? (update as Update) : encode(target.definition, update)
  // Settle separately, because a commit with `settle` would also wait after every conflict.
  const write = () => commitUpdate(target, change, options)
  return settle ? settleWrite(target.caller, write, options) : write()
}

/** Implements `config.rollback`. */
export async function rollbackConfig(
  { definition, keys, caller }: ConfigTarget,
  revision: bigint,
  options: CommitOptions,
): Promise<ConfigRollbackResult> {
  const { signal, timeout = caller.timeout } = options
  const { changes } = await keys.rollback(ALL, revision, { dryRun: true, signal, timeout })
  const fields = changes.filter(({ key }) => schemaOf(definition, key))
  // The definition cannot vouch for other keys under the prefix, so do not restore them unasked.
  const others = changes.filter(({ key }) => !isFieldName(key))
  rejectIssues(
    definition,
    others.map(({ key }) => ({ path: [key], message: NOT_A_FIELD })),
  )
  const restored = new Map(fields.map(({ key, entry }) => [key, entry?.value ?? null]))
  requireValid(definition, restored)
  const { changes: _, changed: __, ...result } = await keys.rollback(ALL, revision, options)
  return withJSON(result)
}

/** A fixed patch is one unconditional write. A function runs again after a conflict. */
async function commitUpdate(
  target: ConfigTarget,
  update: Update | FieldChanges,
  { ifRevision, ...options }: ConfigSetOptions,
): Promise<op.WriteResult> {
  const { definition, keys, caller } = target
  const { signal, timeout = caller.timeout } = options
  const outdated = (problem: string) =>
    new QuorateError(
      'FAILED_PRECONDITION',
      `${summaryOf(definition)}: ${problem} revision ${ifRevision}. Read it again`,
    )
  const read = () =>
    keys.getAll(ALL, { revision: ifRevision, signal, timeout }).catch((error: unknown) => {
      throw toError(error).reason === 'compacted' ? outdated('it is compacted at') : error
    })
  const age = stopwatch()
  for (let conflicts = 1; ; conflicts++) {
    const entries = typeof update === 'function' || ifRevision ? await read() : undefined
    const stored = new Map(entries?.map((entry) => [entry.key, entry]))
    const { changes, used } =
      typeof update === 'function'
        ? runUpdate(definition, stored, update)
        : { changes: update, used: update.keys() }
    requireValid(definition, changes)
    const guard = entries && { stored, revision: ifRevision ?? entries.revision, scope: [...used] }
    const { succeeded, revision } = await configTransaction(keys, '', changes, { guard }).commit(
      options,
    )
    if (succeeded) return withJSON({ revision })
    if (ifRevision) throw outdated('a field has changed since')
    if (age() >= timeout)
      throw new QuorateError('ABORTED', `${summaryOf(definition)}: too many conflicts`, {
        retryable: true,
      })
    // Random backoff, so that conflicting writers do not collide again.
    await sleep(Math.random() * 20 * conflicts, signal)
  }
}

/**
 * Calls `update` with the stored values. Returns what it changes, and the fields that it has used.
 * A field that is invalid or missing would not have its declared type, so reading it throws.
 */
function runUpdate(
  definition: ConfigDefinition,
  stored: ReadonlyMap<string, Entry>,
  update: Update,
) {
  const names = [...new Set([...Object.keys(definition.fields), ...stored.keys()])]
  const fields = names.filter((name) => schemaOf(definition, name))
  const choices = new Map(
    fields.map((name) => [name, choiceOf(definition, name, stored.get(name))]),
  )
  const values: Record<string, unknown> = {}
  for (const [name, { entry, issues }] of choices)
    if (entry && !issues) values[name] = parse(name, entry.value).value
  const used = new Set<string>()
  const get = (current: object, name: string | symbol): unknown => {
    if (typeof name !== 'string' || !schemaOf(definition, name)) return Reflect.get(current, name)
    const issues = choices.get(name)?.issues
    const summary = `${summaryOf(definition)}. Set a value first`
    if (issues) throw new ConfigError('FAILED_PRECONDITION', summary, issues)
    used.add(name)
    return stored.has(name) ? Reflect.get(current, name) : undefined
  }
  const patch = update(new Proxy(frozenCopy(values), { get }))
  PLAIN(patch, 'set: the result of the function')
  const changes = encode(definition, patch)
  for (const [name, json] of changes) {
    used.add(name)
    const before = stored.get(name)?.value
    // An unchanged field is written too, so that it no longer expires. It keeps its exact text.
    if (before && JSON.stringify(parse(name, before).value) === json)
      changes.set(name, toText(before))
    else if (roundsInteger(before, json))
      throw new ConfigError('FAILED_PRECONDITION', summaryOf(definition), [
        { path: [name], message: ROUNDED },
      ])
  }
  return { changes, used }
}

/** Reports whether `json` has the rounded form of an integer in the JSON that it replaces. */
function roundsInteger(stored: Uint8Array | undefined, json: string | null): boolean {
  const tokens = (text = '') => text.match(/"[^"\\]*(?:\\.[^"\\]*)*"|[\d.]+/g) ?? []
  const written = new Set(tokens(json ?? ''))
  return tokens(stored && toText(stored)).some(
    (token) => /^\d{16,}$/.test(token) && !written.has(token) && written.has(String(Number(token))),
  )
}

function encode(definition: ConfigDefinition, patch: object): Map<string, string | null> {
  const fields = Object.entries(patch)
  rejectIssues(
    definition,
    fields.flatMap(([name, value]) => patchIssue(name, value) ?? []),
  )
  return new Map(
    fields.map(([name, value]) => [name, value === RESET ? null : JSON.stringify(value)]),
  )
}

function patchIssue(name: string, value: unknown): ConfigIssue | undefined {
  const path = [name]
  // A property that is missing from a request body must not reset a field by accident.
  if (value === undefined) return { path, message: 'undefined. To restore the default, pass RESET' }
  return value === RESET ? undefined : jsonIssue(value, path)
}

function requireValid(definition: ConfigDefinition, changes: FieldChanges): void {
  const issues = [...changes].flatMap(
    ([name, json]) => validateField(definition, name, json ?? undefined).issues ?? [],
  )
  rejectIssues(definition, issues)
}

function rejectIssues(definition: ConfigDefinition, issues: readonly ConfigIssue[]): void {
  if (issues.length > 0) throw new ConfigError('INVALID_ARGUMENT', summaryOf(definition), issues)
}

function summaryOf({ prefix }: ConfigDefinition): string {
  return `cannot update the configuration under "${prefix}"`
}
