/** A JSON client for HTTPS with a client certificate, which `fetch` does not support. */
import type { IncomingMessage } from 'node:http'
import { Agent, request } from 'node:https'
import { text } from 'node:stream/consumers'
import type { ClientTls } from './kubeadm.ts'
import { WAIT_MS } from './until.ts'

export interface RequestOptions {
  readonly body?: object
  readonly accept?: string
  readonly signal?: AbortSignal
}

export class HttpsClient {
  readonly origin: string
  readonly #agent: Agent

  constructor(port: number, tls: ClientTls) {
    this.origin = `https://127.0.0.1:${port}`
    this.#agent = new Agent({ ...tls, keepAlive: true })
  }

  /** Sends a request, and resolves when the response's headers arrive. */
  open(method: string, path: string, options: RequestOptions = {}): Promise<IncomingMessage> {
    const { body, accept = '*/*', signal = AbortSignal.timeout(WAIT_MS) } = options
    const headers = { accept, 'content-type': 'application/json' }
    return new Promise((resolve, reject) => {
      request(this.origin + path, { method, headers, signal, agent: this.#agent }, resolve)
        .on('error', reject)
        .end(body && JSON.stringify(body))
    })
  }

  /** Sends a request and returns only the status of its response. */
  async status(method: string, path: string, body?: object): Promise<number | undefined> {
    const response = await this.open(method, path, body && { body })
    await text(response)
    return response.statusCode
  }

  /** Returns the body of a successful response, and throws for any other. */
  async text(method: string, path: string, options: RequestOptions = {}): Promise<string> {
    const response = await this.open(method, path, options)
    const body = await text(response)
    if ((response.statusCode ?? 0) < 300) return body
    throw new Error(`${method} ${path}: ${response.statusCode} ${body.slice(0, 500)}`)
  }
}
