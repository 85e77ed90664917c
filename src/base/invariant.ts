/**
 * Assertions that stay enabled in production. A violation throws and aborts the whole turn, so the
 * member restarts before it can persist or send anything based on the bad state.
 */
type Detail = number | bigint | string

/** An invariant violation, caused by a bug or by stored data that this code did not write. */
export class InvariantError extends Error {
  constructor(text: string, a?: Detail, b?: Detail) {
    const details = a === undefined ? '' : b === undefined ? ` (${a})` : ` (${a}, ${b})`
    super(`invariant violated: ${text}${details}`)
    this.name = 'InvariantError'
  }
}

/**
 * Throws an InvariantError unless `condition` is true. `text` states the invariant, and `a` and `b`
 * are the observed values.
 */
export function invariant(
  condition: boolean,
  text: string,
  a?: Detail,
  b?: Detail,
): asserts condition {
  if (!condition) failInvariant(text, a, b)
}

/**
 * Throws an InvariantError unconditionally. Use it after an explicit check to avoid building an
 * expensive message on the success path.
 */
export function failInvariant(text: string, a?: Detail, b?: Detail): never {
  throw new InvariantError(text, a, b)
}

/** Ends an exhaustive switch. The call does not compile if a case is missing. */
export function assertNever(value: never): never {
  throw new InvariantError('a switch must handle every value', value)
}
