/**
 * Simple tokens have the form `<secret>.<log index>`, where the index identifies the entry that
 * issued the token.
 */
import { MAX_TOKENS, TOKEN_SKEW_MS, TOKEN_SWEEP_BATCH } from '../limits.ts'
import type { Sql } from '../ports.ts'
import { type LogIndex, logIndex } from '../types.ts'
import { countTokens, evictTokens, readToken, removeExpiredTokens, writeToken } from './rows.ts'
import type { AuthOp, ValidToken } from './types.ts'

/** Stores simple tokens, limits their number and removes expired ones. */
export class TokenStore {
  readonly #sql: Sql
  readonly #isValidFor: (index: LogIndex, user: string) => boolean
  /** Null until the tokens are first counted. */
  count: number | null = null

  /** `isValidFor` reports whether a token issued at `index` is still valid for the user. */
  constructor(sql: Sql, isValidFor: (index: LogIndex, user: string) => boolean) {
    this.#sql = sql
    this.#isValidFor = isValidFor
  }

  /** Returns the user and expiry of a token, or null if it is invalid. */
  find(text: string, now: number): ValidToken | null {
    const index = parseTokenIndex(text)
    const token = index === null ? null : readToken(this.#sql, index)
    if (index === null || token === null) return null
    if (!this.#isValidFor(index, token.user) || now >= token.expires) return null
    return timingSafeEqual(text.slice(0, text.indexOf('.')), token.secret)
      ? { user: token.user, index, expires: token.expires }
      : null
  }

  /**
   * Returns the token that the entry at `index` issued to `user`, or null if it no longer exists.
   */
  issuedAt(index: LogIndex, user: string): string | null {
    const token = readToken(this.#sql, index)
    return token === null || token.user !== user ? null : `${token.secret}.${index}`
  }

  issue(op: AuthOp & { kind: 'authenticate' }, index: LogIndex): void {
    this.#sweep(op.now)
    writeToken(this.#sql, index, { user: op.name, secret: op.secret, expires: op.expires }, null)
    if (this.count !== null) this.count++
  }

  /**
   * Extends a token's lifetime. If several members propose the same extension, only the first
   * proposal takes effect.
   */
  use(op: AuthOp & { kind: 'use' }): void {
    this.#sweep(op.now)
    const token = readToken(this.#sql, op.index)
    if (token === null || !this.#isValidFor(op.index, token.user)) return
    if (op.expires - token.expires < (op.expires - op.now) / 2) return
    writeToken(this.#sql, op.index, { ...token, expires: op.expires }, token)
  }

  /**
   * Removes a few expired tokens. If the count is still at MAX_TOKENS, it also evicts valid tokens
   * from the users that have the most.
   */
  #sweep(now: number): void {
    this.count ??= countTokens(this.#sql)
    this.count -= removeExpiredTokens(
      this.#sql,
      Math.max(0, now - TOKEN_SKEW_MS),
      TOKEN_SWEEP_BATCH,
    )
    if (this.count >= MAX_TOKENS) this.count -= evictTokens(this.#sql, TOKEN_SWEEP_BATCH)
  }
}

/** Returns the log index in a token, or null if the token is malformed. */
export function parseTokenIndex(text: string): LogIndex | null {
  const digits = /^[^.]*\.(\d{1,16})$/.exec(text)?.[1]
  const index = digits === undefined ? Number.NaN : Number(digits)
  return Number.isSafeInteger(index) ? logIndex(index) : null
}

/** Compares two strings without leaking the position of a mismatch through timing. */
function timingSafeEqual(a: string, b: string): boolean {
  let diff = a.length ^ b.length
  for (let i = 0; i < b.length; i++) diff |= a.charCodeAt(i) ^ b.charCodeAt(i)
  return diff === 0
}
