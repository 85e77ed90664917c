/**
 * Checks writes against the schemas of their prefixes, before they are proposed. Apply never does,
 * so members with different validators cannot diverge. See docs/internals/schemas.md.
 */
import { ANONYMOUS_PRINCIPAL, AuthResult, type Principal } from '../../auth/index.ts'
import { compareBytes, concat, EMPTY, textOf } from '../../base/bytes.ts'
import { FairRateLimit } from '../../base/fair-rate-limit.ts'
import { Errors, type EtcdError } from '../../errors/index.ts'
import { MAX_SCHEMA_PREFIX_BYTES, SCHEMA_STEPS_PER_SECOND } from '../../limits.ts'
import {
  incrementsOf,
  type KeyValue,
  type PutRequest,
  type RangeRequest,
  type RequestOp,
  rangeRequest,
  resultToError,
  type Store,
  type WriteRequest,
} from '../../mvcc/index.ts'
import type { Clock } from '../../ports.ts'
import {
  Budget,
  BudgetError,
  PrefixSchema,
  SchemaError,
  STEPS,
  TOO_LARGE,
} from '../../schema/index.ts'
import { NO_LEASE } from '../../types.ts'
import { SCHEMA_KEYS, SchemaListing, SLASH, startsWith } from './schema-listing.ts'

/** The parts of a put that a schema concerns. */
interface Put extends Pick<PutRequest, 'key' | 'lease'> {
  /** Null for an increment, whose result is not known before it is applied. */
  readonly value: Uint8Array | null
  readonly ignoreValue?: boolean
  /** Whether a rollback restores the value. */
  readonly isRestored?: boolean
}

const NO_INCREMENT = 'its prefix has a schema, so it cannot be incremented. Use another prefix'

export class Schemas {
  readonly listing: SchemaListing
  readonly #store: Store
  /** Counts the steps of checking writes and of serving schemas. */
  readonly #rateLimit: FairRateLimit

  constructor(store: Store, clock: Clock) {
    this.listing = new SchemaListing(store, clock)
    this.#store = store
    this.#rateLimit = new FairRateLimit(clock, SCHEMA_STEPS_PER_SECOND)
  }

  /**
   * Runs `work` with one call's budget, and charges `account` for what it spends. Returns an error
   * if the account has used up its share. Check the permission first.
   */
  metered<T>(account: string, work: (budget: Budget) => T): T | EtcdError {
    if (!this.#rateLimit.tryTake(account)) return Errors.tooManyRequests()
    const budget = new Budget()
    try {
      return work(budget)
    } finally {
      this.#rateLimit.take(account, budget.spent)
    }
  }

  /** Returns the key that holds a prefix's schema, or null if it has none. */
  stored(prefix: Uint8Array, budget: Budget): KeyValue | null {
    const job = this.#store.read(rangeRequest({ key: concat([SCHEMA_KEYS, prefix]) }))
    const stored = job.step(Infinity, Infinity)?.kvs[0] ?? null
    // A miss costs less than the put itself. If it were charged, a user who overflows the listing
    // would make everyone's puts compete for steps.
    if (stored !== null) budget.spend(STEPS.read + stored.value.length * STEPS.byte)
    return stored
  }

  /** Reports whether a range may have a schema, or a key under one. */
  concerns(range: Pick<RangeRequest, 'key' | 'rangeEnd'>): boolean {
    const { prefixes, isComplete } = this.listing.current
    return !isComplete || [SCHEMA_KEYS, ...prefixes].some((prefix) => overlaps(range, prefix))
  }

  /** Checks the puts of a write, in both branches of a transaction. `account` pays for it. */
  checkWrite(
    request: WriteRequest,
    account: string,
    principal: Principal | null,
  ): EtcdError | null {
    if (request.kind !== 'txn' && (request.kind !== 'put' || !this.#mayCheck(request))) return null
    const counters = incrementsOf(request).map(({ key }) => ({ key, value: null, lease: NO_LEASE }))
    const puts = [...putsOf(request), ...counters].filter((put) => this.#mayCheck(put))
    // A retry gets here without a permission check, and the errors below reveal the schema.
    for (const { key } of puts) {
      const result = this.#store.auth.checkRange(
        principal ?? ANONYMOUS_PRINCIPAL,
        key,
        EMPTY,
        'write',
      )
      if (result !== AuthResult.Ok) return resultToError(result)
    }
    return this.checkPuts(puts, account)
  }

  /** Returns the error for the first invalid put, or null. Each is checked by itself. */
  checkPuts(all: readonly Put[], account: string): EtcdError | null {
    const puts = all.filter((put) => this.#mayCheck(put))
    if (puts.length === 0) return null
    const parsed = new Map<string, PrefixSchema | null>()
    return this.metered(account, (budget) => {
      let error: EtcdError | null = null
      for (const put of puts) error ??= this.#checkPut(put, budget, parsed)
      return error
    })
  }

  #checkPut(put: Put, budget: Budget, parsed: Map<string, PrefixSchema | null>): EtcdError | null {
    const isSchema = startsWith(put.key, SCHEMA_KEYS)
    try {
      return isSchema ? this.#checkSchema(put, budget) : this.#checkField(put, budget, parsed)
    } catch (error) {
      if (!(error instanceof BudgetError)) throw error
      return isSchema
        ? Errors.invalidSchema(quote(put.key.subarray(SCHEMA_KEYS.length)), error.message)
        : Errors.invalidValue(quote(put.key), TOO_LARGE)
    }
  }

  #mayCheck({ key }: Put): boolean {
    if (startsWith(key, SCHEMA_KEYS)) return true
    const length = key.lastIndexOf(SLASH) + 1
    if (!this.listing.current.isComplete) return length <= MAX_SCHEMA_PREFIX_BYTES
    return this.listing.has(key, length)
  }

  #checkField(
    { key, value, ignoreValue, isRestored }: Put,
    budget: Budget,
    parsed: Map<string, PrefixSchema | null>,
  ): EtcdError | null {
    const prefix = key.subarray(0, key.lastIndexOf(SLASH) + 1)
    if (ignoreValue || prefix.length === key.length) return null
    const id = prefix.join()
    if (!parsed.has(id)) {
      const stored = this.stored(prefix, budget)
      const schema = stored && parseSchema(stored.value, budget)
      // A restore can bring a malformed schema, which then enforces nothing.
      parsed.set(id, schema instanceof PrefixSchema ? schema : null)
    }
    const [schema, name] = [parsed.get(id), textOf(key.subarray(prefix.length))]
    if (value === null) return schema ? Errors.invalidValue(quote(key), NO_INCREMENT) : null
    // A field that has been retired since must not block a rollback.
    if (isRestored && schema?.ignoresOthers && !schema.fields.has(name)) return null
    const issue = schema?.check(name, value, budget)
    if (!issue) return null
    const at = issue.path.length > 0 ? ` at ${issue.path.join('.').slice(0, 200)}` : ''
    return Errors.invalidValue(quote(key) + at, issue.message)
  }

  #checkSchema({ key, value, lease, ignoreValue }: Put, budget: Budget): EtcdError | null {
    const prefix = key.subarray(SCHEMA_KEYS.length)
    const fail = (problem: string): EtcdError => Errors.invalidSchema(quote(prefix), problem)
    if (key.at(-1) !== SLASH) return fail('its prefix must be empty or end with "/"')
    if (prefix.length > MAX_SCHEMA_PREFIX_BYTES)
      return fail(`its prefix is longer than ${MAX_SCHEMA_PREFIX_BYTES} bytes`)
    if (lease !== NO_LEASE) return fail('it cannot have a lease')
    if (value === null) return fail('it cannot be incremented')
    const schema = ignoreValue ? null : parseSchema(value, budget)
    return schema instanceof SchemaError ? fail(schema.message) : null
  }
}

/** Throws if the budget runs out, because that must not make a schema count as malformed. */
function parseSchema(json: Uint8Array, budget: Budget): PrefixSchema | SchemaError {
  try {
    return new PrefixSchema(json, { budget })
  } catch (error) {
    if (!(error instanceof SchemaError) || error instanceof BudgetError) throw error
    budget.spend(STEPS.error)
    return error
  }
}

function quote(key: Uint8Array): string {
  return JSON.stringify(textOf(key.subarray(0, 2 * MAX_SCHEMA_PREFIX_BYTES)))
}

/** Returns the puts in all branches. */
function putsOf(op: RequestOp): PutRequest[] {
  if (op.kind === 'txn') return [...op.success, ...op.failure].flatMap(putsOf)
  return op.kind === 'put' ? [op] : []
}

/** Reports whether a key or a range, as in etcd's requests, includes a key that has `prefix`. */
function overlaps(
  { key, rangeEnd = EMPTY }: Pick<RangeRequest, 'key' | 'rangeEnd'>,
  prefix: Uint8Array,
): boolean {
  if (startsWith(key, prefix)) return true
  const isOpenEnded = rangeEnd.length === 1 && rangeEnd[0] === 0
  return compareBytes(key, prefix) < 0 && (isOpenEnded || compareBytes(rangeEnd, prefix) > 0)
}
