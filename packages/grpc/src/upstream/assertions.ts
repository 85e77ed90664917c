/**
 * Assertions are signed statements about a client: its address, or the user named in its
 * certificate. Clients cannot forge them, because signing requires the cluster's
 * QUORATE_GRPC_SECRET. The Worker verifies them in src/worker/identity/certificate.ts and
 * client-address.ts.
 */
import { createHmac } from 'node:crypto'

/** The header that carries the assertion of a client's address. */
export const CLIENT_HEADER = 'quorate-client-token'
/**
 * The placeholder address that the proxy asserts when it opens a session shared by all its clients.
 */
export const PROXY_ADDRESS = 'port'

/** The lifetime is short so that a leaked assertion soon becomes useless. */
const LIFETIME_MS = 600_000
const MAX_CACHED = 10_000

/**
 * Signs and caches assertions. Each assertion is reused for half its lifetime, because a new
 * assertion requires a new login in the session.
 */
export class Assertions {
  readonly #secret: string
  readonly #cache = new Map<string, { readonly jwt: string; readonly reuseUntil: number }>()

  constructor(secret: string) {
    this.#secret = secret
  }

  /** Returns a token that authenticates as `user`. */
  token(user: string): string {
    return `certificate.${this.#assertion('quorate', user)}`
  }

  /** Returns the assertion of a client's address, for `CLIENT_HEADER` and `Login.client`. */
  address(address: string): string {
    return this.#assertion('quorate-client', address)
  }

  #assertion(aud: string, sub: string): string {
    const now = Date.now()
    const key = `${aud} ${sub}`
    const cached = this.#cache.get(key)
    if (cached !== undefined && now < cached.reuseUntil) return cached.jwt
    if (this.#cache.size >= MAX_CACHED) this.#cache.clear()
    const jwt = this.#sign({ aud, sub, exp: Math.ceil((now + LIFETIME_MS) / 1000) })
    this.#cache.set(key, { jwt, reuseUntil: now + LIFETIME_MS / 2 })
    return jwt
  }

  #sign(claims: object): string {
    const text = [{ alg: 'HS256', typ: 'JWT' }, claims]
      .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
      .join('.')
    return `${text}.${createHmac('sha256', this.#secret).update(text).digest('base64url')}`
  }
}
