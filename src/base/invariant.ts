/**
 * Assertions that stay enabled in production. A violation throws and aborts the whole turn, so the
 * member restarts before it can persist or send anything based on the bad state.
 */
type Fact = number | bigint | string

/** An invariant violation, caused by a bug or by stored data that this code did not write. */
export class InvariantError extends Error {
  constructor(text: string, a?: Fact, b?: Fact) {
    const facts = a === undefined ? '' : b === undefined ? ` (${a})` : ` (${a}, ${b})`
    super(`invariant violated: ${text}${facts}`)
    this.name = 'InvariantError'
  }
}

/**
 * Throws an InvariantError unless `condition` is true. `text` states the invariant, and `a` and `b`
 * are the observed values.
 */
export function invariant(holds: boolean, text: string, a?: Fact, b?: Fact): asserts holds {
  if (!holds) broken(text, a, b)
}

/**
 * Throws an InvariantError unconditionally. Use it after an explicit check to avoid building an
 * expensive message on the success path.
 */
export function broken(text: string, a?: Fact, b?: Fact): never {
  throw new InvariantError(text, a, b)
}
