/** A minimal client for the JSON API of a real server or an in-process deployment. */

export type Json = Record<string, unknown>

export interface Reply {
  readonly status: number
  readonly body: Json
}

type Fetch = (path: string, init: RequestInit) => Promise<Response>

let keys = 0

/** Returns an unused idempotency key, the value of `Quorate-Request-Id`. */
export function newKey(): string {
  return `feed${(++keys).toString(16).padStart(28, '0')}`
}

export class Api {
  readonly fetch: Fetch

  constructor(fetch: Fetch) {
    this.fetch = fetch
  }

  static at(url: string): Api {
    return new Api((path, init) => fetch(url + path, init))
  }

  cluster(name: string): Api {
    return new Api((path, init) => this.fetch(`/clusters/${name}${path}`, init))
  }

  /** Returns the API of member `m<number>`. If `number` is 0, the edge chooses the member. */
  member(number: number): Api {
    if (number === 0) return this
    return new Api((path, init) => this.fetch(`/members/m${number}${path}`, init))
  }

  /** Sends a request. A string body is sent unchanged, and `key` is the idempotency key. */
  async send(
    method: string,
    path: string,
    body?: object | string,
    token?: string,
    key?: string,
  ): Promise<Reply> {
    const headers: Record<string, string> = {}
    if (token !== undefined) headers.authorization = token
    if (key !== undefined) headers['quorate-request-id'] = key
    const init: RequestInit = { method, headers }
    if (body !== undefined) init.body = typeof body === 'string' ? body : JSON.stringify(body)
    const response = await this.fetch(path, init)
    const text = await response.text()
    return { status: response.status, body: text.startsWith('{') ? JSON.parse(text) : { text } }
  }

  post(path: string, body: object | string = {}, token?: string, key?: string): Promise<Reply> {
    return this.send('POST', path, body, token, key)
  }

  /** Returns the response body. Throws unless the status is 200. */
  async ok(path: string, body: object = {}, token?: string): Promise<Json> {
    const reply = await this.post(path, body, token)
    if (reply.status !== 200) throw new Error(`${path}: ${JSON.stringify(reply)}`)
    return reply.body
  }
}
