/**
 * The subset of `fetch` that the client needs, built on node:http. Compared with Node's `fetch`, it
 * loads in a quarter of the time, supports client certificates, and has no response timeout.
 */
import type * as HTTP from 'node:http'
import { createRequire } from 'node:module'
import { pipeline, Readable } from 'node:stream'
import { text } from 'node:stream/consumers'
import { QuorateError } from '@quorate/client'
import { warn } from './output/terminal.ts'

// Load these modules with `require`. An `import` would also load all of their lazy exports,
// including Node's fetch, which takes 45 ms.
const require = createRequire(import.meta.url)

const BEHIND_ACCESS =
  'Cloudflare Access blocked the request. Pass a --service-token that a Service Auth policy allows'

export interface TLS {
  readonly ca?: string | undefined
  readonly cert?: string | undefined
  readonly key?: string | undefined
  readonly rejectUnauthorized: boolean
}

export function fetchWith(tls: TLS): (url: string, init: RequestInit) => Promise<Response> {
  const openers: { http?: Open; https?: Open } = {}
  return (url, { method = 'GET', headers, body, signal }) =>
    new Promise((resolve, reject) => {
      const scheme = url.startsWith('https:') ? 'https' : 'http'
      openers[scheme] ??= createOpener(scheme, tls)
      const open = openers[scheme]
      const options = { method, headers: headers as HTTP.OutgoingHttpHeaders }
      const request = startRequest(() => open(url, { ...options, ...(signal && { signal }) }))
      request.on('response', (response) => {
        if (!response.headers.location?.includes('/cdn-cgi/access/login'))
          return resolve(toResponse(response))
        response.destroy()
        reject(new QuorateError('PERMISSION_DENIED', BEHIND_ACCESS))
      })
      request.on('error', (error) => {
        if (!signal?.aborted) onFailure(error.message)
        reject(tlsError(error) ?? error)
      })
      // The callback ignores errors, because body stream errors are also emitted on the request.
      if (body instanceof Readable) pipeline(body, request, () => {})
      else request.end(body as string | undefined)
    })
}

type Open = (url: string, options: HTTP.RequestOptions) => HTTP.ClientRequest

function createOpener(scheme: 'http' | 'https', tls: TLS): Open {
  const { Agent, request }: typeof HTTP = require(`node:${scheme}`)
  const agent = new Agent({ keepAlive: true, ...(scheme === 'https' && tls) })
  return (url, options) => request(url, { ...options, agent })
}

/** The last connection error. The client's own timeout error does not include the cause. */
export let lastFailure: string | undefined

/** The retry notice is shown only between these times after startup. */
const [NOTICE_FROM_MS, NOTICE_UNTIL_MS] = [1000, 5000]
let hasWarned = false

/** Records a connection error. In a terminal, prints one notice that the client is retrying. */
function onFailure(message: string): void {
  lastFailure = message
  const age = performance.now()
  if (hasWarned || !process.stderr.isTTY || age < NOTICE_FROM_MS || age > NOTICE_UNTIL_MS) return
  hasWarned = true
  warn(`${message}: retrying\n`)
}

/** Makes synchronous errors, such as a key that does not match its certificate, non-retryable. */
function startRequest<T>(start: () => T): T {
  try {
    return start()
  } catch (error) {
    const reason = (error as Error).message.replace(/^error:\w+:/, '')
    throw new QuorateError('INVALID_ARGUMENT', reason)
  }
}

/**
 * Returns a non-retryable error for a TLS failure. Otherwise, the client would keep retrying until
 * it timed out.
 */
function tlsError({ code = '', message }: NodeJS.ErrnoException): QuorateError | undefined {
  if (!/CERT|^ERR_(SSL|TLS)|UNABLE_TO_VERIFY/.test(code)) return undefined
  const [, alert] = /:SSL routines:[^:]*:([^:]+)/.exec(message) ?? []
  const reason = alert ?? message.replace(/;.*/s, '')
  return new QuorateError('UNAVAILABLE', reason, { retryable: false })
}

/** Returns a non-retryable error if the response exceeds the maximum string length. */
function tooLargeError(error: unknown): QuorateError | undefined {
  if (!(error instanceof RangeError)) return undefined
  const message = 'the response is too large to read at once'
  return new QuorateError('RESOURCE_EXHAUSTED', message, {
    reason: 'responseTooLarge',
    retryable: false,
    outcome: 'unknown',
  })
}

/** Returns the subset of `Response` that the client uses. */
function toResponse(message: HTTP.IncomingMessage): Response {
  const { statusCode: status = 500, headers } = message
  // Ignore errors on a response that the caller has abandoned.
  message.on('error', () => {})
  return {
    status,
    ok: status >= 200 && status < 300,
    headers: {
      has: (name: string) => name in headers,
      get: (name: string) => headers[name] ?? null,
    },
    text: () => text(message).catch((error) => Promise.reject(tooLargeError(error) ?? error)),
    get body() {
      return Readable.toWeb(message)
    },
  } as unknown as Response
}
