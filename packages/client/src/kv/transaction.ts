import { COMMIT, check, invalid, is, listOf, type Rule, settings } from '../base/check.ts'
import { malformedResponseError } from '../base/errors.ts'
import { isBytes, KeySpace } from '../base/keys.ts'
import { withJSON } from '../base/stringify.ts'
import type { Input } from '../base/wire.ts'
import type { RequestOp, ResponseOp, TxnRequest, TxnResponse } from '../generated/messages.ts'
import type { CallOptions } from '../transport/caller.ts'
import type { LeaseFor } from './grant.ts'
import { type Condition, type Operation, revisionOf, type WriteResult } from './operations.ts'

type Operations = readonly Operation<unknown>[]
type Results<Ops extends Operations> = {
  readonly [Index in keyof Ops]: Ops[Index] extends Operation<infer Result> ? Result : never
}

/**
 * The result of a transaction. `succeeded` is true if all conditions were true. `results` has one
 * element for each operation in the branch that ran, in order.
 */
export type TransactionResult<Then extends Operations, Else extends Operations> = WriteResult &
  (
    | { readonly succeeded: true; readonly results: Results<Then> }
    | { readonly succeeded: false; readonly results: Results<Else> }
  )

/** Options for a transaction's `commit`. All other writes accept them too. */
export interface CommitOptions extends CallOptions {
  /**
   * Says why the change was made, in up to 1,024 bytes. It is stored with the revision and returned
   * by `q.history`. etcd ignores it.
   */
  readonly message?: string | undefined
  /**
   * Resolves only when every cached read that starts afterward, in any process, sees the write,
   * unless its reader is in an outage. This takes about 8 seconds by default, or 35 if a member is
   * missing. If the write succeeds but settling fails, the call rejects with a `SettleError`. See
   * `q.settle`.
   */
  readonly settle?: boolean | undefined
}

/** Executes an operation against the cluster. */
export type RunOperation = <T>(operation: Operation<T>, options?: CommitOptions) => Promise<T>

/**
 * A transaction builder, returned by `q.txn`. If all conditions are true, the `then` operations
 * run. Otherwise the `else` operations run. The whole transaction is atomic. Builders are
 * immutable: `if`, `then` and `else` each return a new one.
 */
export class Transaction<Then extends Operations = [], Else extends Operations = []>
  implements Operation<TransactionResult<Then, Else>>
{
  readonly kind = 'txn'
  readonly #run: RunOperation
  readonly #conditions: readonly Condition[]
  readonly #then: Then
  readonly #else: Else

  constructor(run: RunOperation, conditions: readonly Condition[], then: Then, otherwise: Else) {
    this.#run = run
    this.#conditions = conditions
    this.#then = then
    this.#else = otherwise
  }

  /**
   * Adds a condition from `op.compare()` or `lock.guard()`, or a non-empty array of them.
   *
   * ```ts
   * await q
   *   .txn()
   *   .if(op.compare('a', 'version', '>', 0))
   *   .if(op.compare('b', 'value', '==', 'on'))
   *   .then(op.delete('a'))
   *   .commit()
   * ```
   */
  if(condition: Condition | readonly Condition[]): Transaction<Then, Else> {
    check('if', arguments, { condition: CONDITIONS })
    const conditions = this.#conditions.concat(condition)
    return new Transaction(this.#run, conditions, this.#then, this.#else)
  }

  /**
   * Sets the operations to run if all conditions are true. Pass them all in one call: a second call
   * throws a `TypeError`.
   *
   * ```ts
   * await q.txn().then(op.put('a', '1'), op.delete('b')).commit()
   * ```
   */
  // biome-ignore lint/suspicious/noThenProperty: matches the etcd3 package. Await commit().
  then<Ops extends Operations>(...operations: Ops): Transaction<Ops, Else> {
    OPERATIONS(operations, 'then: operations')
    assertUnset('then', this.#then)
    return new Transaction(this.#run, this.#conditions, operations, this.#else)
  }

  /**
   * Sets the operations to run if any condition is false. Pass them all in one call: a second call
   * throws a `TypeError`.
   *
   * ```ts
   * const room = await q
   *   .txn()
   *   .if(op.compare('rooms/12', 'version', '==', 0))
   *   .then(op.put('rooms/12', 'ann'))
   *   .else(op.get('rooms/12'))
   *   .commit()
   * ```
   */
  else<Ops extends Operations>(...operations: Ops): Transaction<Then, Ops> {
    OPERATIONS(operations, 'else: operations')
    assertUnset('else', this.#else)
    return new Transaction(this.#run, this.#conditions, this.#then, operations)
  }

  /**
   * Sends the transaction and resolves to `{ succeeded, revision, results }`. A false condition is
   * not an error: it sets `succeeded` to false.
   *
   * ```ts
   * const { succeeded, results } = await q.txn().then(op.get('a')).commit()
   * ```
   */
  async commit(options?: CommitOptions): Promise<TransactionResult<Then, Else>> {
    check('commit', arguments, { options: settings(COMMIT) })
    return this.#run(this, options)
  }

  request(space: KeySpace, leaseFor: LeaseFor): Input<TxnRequest> {
    return {
      compare: this.#conditions.map((condition) => condition(space)),
      success: requestsOf(this.#then, space, leaseFor),
      failure: requestsOf(this.#else, space, leaseFor),
    }
  }

  result(space: KeySpace, response: TxnResponse): TransactionResult<Then, Else> {
    const { header, succeeded, responses } = response
    const operations: Operations = succeeded ? this.#then : this.#else
    const results = operations.map((operation, i) => {
      const part = responses[i]?.[fieldOf('response', operation) as keyof ResponseOp]
      if (part === undefined) throw malformedResponseError(`has no result for operation ${i + 1}`)
      // The header of a nested transaction is empty, as in etcd.
      const whole = operation.kind === 'txn' ? { ...part, header } : part
      return operation.result(space, whole as never)
    })
    const result = { succeeded, revision: revisionOf(response), results }
    return withJSON(result) as TransactionResult<Then, Else>
  }
}

/** Returns the name of an operation's field in a `RequestOp` or a `ResponseOp`. */
function fieldOf(message: 'request' | 'response', { kind }: Operation<unknown>): string {
  return `${kind === 'increment' ? 'quorate' : message}_${kind}`
}

/** Returns a branch of a transaction's request. */
export function requestsOf(
  operations: Operations,
  space: KeySpace,
  leaseFor: LeaseFor,
): Input<RequestOp>[] {
  return operations.map((operation) => ({
    [fieldOf('request', operation)]: operation.request(space, leaseFor),
  }))
}

/**
 * Throws if a branch is already set, because setting it again would silently drop its operations.
 */
function assertUnset(method: string, operations: Operations): void {
  if (operations.length > 0) invalid(`${method}: called twice. Pass all operations in one call`)
}

/**
 * Validates a condition. It calls the function in order to reject other functions, such as
 * `lock.guard` passed without parentheses.
 */
const CONDITION = is(
  'the result of op.compare() or guard()',
  (value: unknown) =>
    typeof value === 'function' && isBytes(value(new KeySpace(new Uint8Array(0)))?.key),
)

/** Validates one or more conditions. An empty array would silently leave a write unguarded. */
export const CONDITIONS: Rule = (value, path) => {
  if (!Array.isArray(value)) return CONDITION(value, path)
  if (value.length === 0) invalid(`${path} is an empty array. Omit it to write unconditionally`)
  listOf(CONDITION)(value, path)
}

/**
 * Validates a list of operations. This catches two common mistakes: passing `q.put(…)` instead of
 * `op.put(…)`, and awaiting a transaction without `commit()`, which calls `then` with two
 * functions.
 */
const OPERATIONS = listOf(
  is(
    'an operation such as op.put() (a transaction runs on commit())',
    (value) => typeof value?.request === 'function' && typeof value.result === 'function',
  ),
)
