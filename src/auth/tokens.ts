/** Simple tokens, `<secret>.<log index>`: the entry at that index made the token. */
import { MAX_TOKENS, TOKEN_SKEW_MS, TOKENS_SWEPT } from '../limits.ts'
import type { Sql } from '../ports.ts'
import { type LogIndex, logIndex } from '../types.ts'
import { countTokens, readToken, removeTokens, removeTokensOfMost, writeToken } from './rows.ts'
import type { AuthOp, TokenUse } from './types.ts'

/** Guards the rows of tokens. They are bounded in number, and rows of tokens that ended go. */
export class Tokens {
  readonly #sql: Sql
  readonly #isValidFor: (index: LogIndex, user: string) => boolean
  /** Null: not counted yet. */
  #count: number | null = null

  /** `isValidFor`: whether the user, as it is now, may have a token that was made at this index. */
  constructor(sql: Sql, isValidFor: (index: LogIndex, user: string) => boolean) {
    this.#sql = sql
    this.#isValidFor = isValidFor
  }

  /** The rows were replaced. */
  reload(): void {
    this.#count = null
  }

  /** The user and end of a token; null: it is not valid. */
  find(text: string, now: number): TokenUse | null {
    const index = indexOfToken(text)
    const token = index === null ? null : readToken(this.#sql, index)
    if (index === null || token === null) return null
    if (!this.#isValidFor(index, token.user) || now >= token.expires) return null
    return sameText(text.slice(0, text.indexOf('.')), token.secret)
      ? { user: token.user, index, expires: token.expires }
      : null
  }

  /** The whole token that the entry at `index` made for this user; null: it is gone. */
  madeAt(index: LogIndex, user: string): string | null {
    const token = readToken(this.#sql, index)
    return token === null || token.user !== user ? null : `${token.secret}.${index}`
  }

  make(op: AuthOp & { kind: 'authenticate' }, index: LogIndex): void {
    this.#sweep(op.now)
    writeToken(this.#sql, index, { user: op.name, secret: op.secret, expires: op.expires }, null)
    if (this.#count !== null) this.#count++
  }

  /** Several members may propose the same use of a token; the first proposal counts. */
  use(op: AuthOp & { kind: 'use' }): void {
    this.#sweep(op.now)
    const token = readToken(this.#sql, op.index)
    if (token === null || !this.#isValidFor(op.index, token.user)) return
    if (op.expires - token.expires < (op.expires - op.now) / 2) return
    writeToken(this.#sql, op.index, { ...token, expires: op.expires }, token)
  }

  /**
   * Removes a few expired tokens. At MAX_TOKENS it also removes valid tokens of the user who has
   * the most.
   */
  #sweep(now: number): void {
    this.#count ??= countTokens(this.#sql)
    this.#count -= removeTokens(this.#sql, Math.max(0, now - TOKEN_SKEW_MS), TOKENS_SWEPT)
    if (this.#count >= MAX_TOKENS) this.#count -= removeTokensOfMost(this.#sql, TOKENS_SWEPT)
  }
}

/** The log index in a token; null: the text does not have a token's form. */
export function indexOfToken(text: string): LogIndex | null {
  const digits = /^[^.]*\.(\d{1,16})$/.exec(text)?.[1]
  const index = digits === undefined ? Number.NaN : Number(digits)
  return Number.isSafeInteger(index) ? logIndex(index) : null
}

/** Compares in a time that does not tell where the texts differ. */
function sameText(a: string, b: string): boolean {
  let differ = a.length ^ b.length
  for (let i = 0; i < b.length; i++) differ |= a.charCodeAt(i) ^ b.charCodeAt(i)
  return differ === 0
}
