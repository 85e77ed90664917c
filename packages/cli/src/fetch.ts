/**
 * What the client needs of `fetch`, on Node's own HTTP: it loads in a quarter of the time, shows
 * certificates, and lets an answer take as long as it takes.
 */
import type * as HTTP from 'node:http'
import type * as HTTPS from 'node:https'
import { createRequire } from 'node:module'
import { pipeline, Readable } from 'node:stream'
import { text } from 'node:stream/consumers'
import { QuorateError } from '@quorate/client'
import { warn } from './output/terminal.ts'

// An import would load all that hangs on these, Node's own fetch too: 45 ms.
const require = createRequire(import.meta.url)

export interface TLS {
  readonly ca?: string | undefined
  readonly cert?: string | undefined
  readonly key?: string | undefined
  readonly rejectUnauthorized: boolean
}

export function fetchWith(tls: TLS): (url: string, init: RequestInit) => Promise<Response> {
  const openers = { http: once(openerTo), https: once(() => secureOpenerTo(tls)) }
  return (url, { method = 'GET', headers, body, signal }) =>
    new Promise((resolve, reject) => {
      const open = openers[url.startsWith('https:') ? 'https' : 'http']()
      const options = { method, headers: headers as HTTP.OutgoingHttpHeaders }
      const request = begun(() => open(url, { ...options, ...(signal && { signal }) }))
      request.on('response', (response) => resolve(responseOf(response)))
      request.on('error', (error) => {
        if (!signal?.aborted) onFailure(error.message)
        reject(hopeless(error) ?? error)
      })
      // What it says of a body that breaks off, the request says too.
      if (body instanceof Readable) pipeline(body, request, () => {})
      else request.end(body as string | undefined)
    })
}

type Open = (url: string, options: HTTP.RequestOptions) => HTTP.ClientRequest

function openerTo(): Open {
  const http: typeof HTTP = require('node:http')
  const agent = new http.Agent({ keepAlive: true })
  return (url, options) => http.request(url, { ...options, agent })
}

function secureOpenerTo(tls: TLS): Open {
  const https: typeof HTTPS = require('node:https')
  const agent = new https.Agent({ keepAlive: true, ...tls } as HTTPS.AgentOptions)
  return (url, options) => https.request(url, { ...options, agent })
}

function once<T>(make: () => T): () => T {
  let made: T | undefined
  return () => {
    made ??= make()
    return made
  }
}

/** Why the last request found nobody: a client whose time is up says no more than that. */
export let lastFailure: string | undefined

/** When somebody who has begun a command wonders, and how long that is a beginning. */
const [WONDER_MS, BEGINNING_MS] = [1000, 5000]
let isTold = false

/** The client tries again: whoever waits for that at a terminal hears so, once. */
function onFailure(message: string): void {
  lastFailure = message
  const age = performance.now()
  if (isTold || !process.stderr.isTTY || age < WONDER_MS || age > BEGINNING_MS) return
  isTold = true
  warn(`${message}: trying again\n`)
}

/** What Node refuses to begin, it refuses at each try: with a key of another certificate, say. */
function begun<T>(begin: () => T): T {
  try {
    return begin()
  } catch (error) {
    const why = (error as Error).message.replace(/^error:\w+:/, '')
    throw new QuorateError('INVALID_ARGUMENT', why)
  }
}

/** What another try does not help: the client would make them until its time is up. */
function hopeless({ code = '', message }: NodeJS.ErrnoException): QuorateError | undefined {
  if (!/CERT|^ERR_(SSL|TLS)|UNABLE_TO_VERIFY/.test(code)) return undefined
  const [, alert] = /:SSL routines:[^:]*:([^:]+)/.exec(message) ?? []
  const why = alert ?? message.replace(/;.*/s, '')
  return new QuorateError('UNAVAILABLE', why, { retryable: false })
}

/** What is longer than any string may be, and would be at the next try. */
function tooLong(error: unknown): QuorateError | undefined {
  if (!(error instanceof RangeError)) return undefined
  const message = 'the answer is too long to be read at once'
  return new QuorateError('RESOURCE_EXHAUSTED', message, {
    reason: 'responseTooLarge',
    retryable: false,
    outcome: 'unknown',
  })
}

/** As much of a Response as the client reads. */
function responseOf(message: HTTP.IncomingMessage): Response {
  const { statusCode: status = 500, headers } = message
  // Whoever gives an answer up is not interested in how it ends.
  message.on('error', () => {})
  return {
    status,
    ok: status >= 200 && status < 300,
    headers: {
      has: (name: string) => name in headers,
      get: (name: string) => headers[name] ?? null,
    },
    text: () => text(message).catch((error) => Promise.reject(tooLong(error) ?? error)),
    get body() {
      return Readable.toWeb(message)
    },
  } as unknown as Response
}
