/**
 * What the cluster is told of a client who has shown a certificate: a token that names the user,
 * and that only those can make who know the cluster's QUORATE_GRPC_SECRET. So it does not matter
 * who else reaches the cluster, nor what headers a caller sends. The Worker reads it
 * (src/worker/identity/certificate.ts). A client's address is reported in the same way
 * (src/worker/identity/client-address.ts).
 */
import { createHmac } from 'node:crypto'

/** The header that carries the assertion of a client's address. */
export const CLIENT_HEADER = 'quorate-client-token'
/** Asserted instead of an address when the port opens a session for all its clients. */
export const PORT_ITSELF = 'port'

/** Short, so that one which is overheard is soon of no use. */
const LIFETIME_MS = 600_000
/** Users whose tokens are kept. */
const MAX_KNOWN = 10_000

interface Made {
  readonly token: string
  /** Until then it is given again, so that a session has few logins of each user. */
  readonly freshUntil: number
}

/** Guards the tokens that were made lately. */
export class Vouching {
  readonly #secret: string
  readonly #known = new Map<string, Made>()

  constructor(secret: string) {
    this.#secret = secret
  }

  /** A token for this user. */
  token(user: string): string {
    return `certificate.${this.#assertion('quorate', user)}`
  }

  /** The assertion of a client's address, for `CLIENT_HEADER` and `Login.client`. */
  address(address: string): string {
    return this.#assertion('quorate-client', address)
  }

  #assertion(aud: string, sub: string): string {
    const now = Date.now()
    const key = `${aud} ${sub}`
    const known = this.#known.get(key)
    if (known !== undefined && now < known.freshUntil) return known.token
    if (this.#known.size >= MAX_KNOWN) this.#known.clear()
    const token = this.#sign({ aud, sub, exp: Math.ceil((now + LIFETIME_MS) / 1000) })
    this.#known.set(key, { token, freshUntil: now + LIFETIME_MS / 2 })
    return token
  }

  /** A JSON Web Token. */
  #sign(claims: object): string {
    const text = [{ alg: 'HS256', typ: 'JWT' }, claims]
      .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
      .join('.')
    return `${text}.${createHmac('sha256', this.#secret).update(text).digest('base64url')}`
  }
}
