/**
 * An object that calls hung objects through the connection limiter. `GET /` returns the results.
 * Objects whose names start with "hung" accept every call and never respond.
 */
import { DurableObject } from 'cloudflare:workers'
import { ConnectionLimiter } from '../../../src/durable/connection-limiter.ts'
import { DurableTransport } from '../../../src/durable/transport.ts'
import { MAX_CALLS_IN_FLIGHT, STREAM_OPEN_MS } from '../../../src/limits.ts'
import type { TransportResult } from '../../../src/ports.ts'

interface Env {
  readonly MEMBERS: DurableObjectNamespace<QuorateMember>
}

const EMPTY = new Uint8Array(0)
const REQUEST_MS = 500
const addressOf = (object: string) => ({ object, region: '' })

export class QuorateMember extends DurableObject<Env> {
  override fetch(request: Request): Promise<Response> {
    const { pathname } = new URL(request.url)
    if (pathname.startsWith('/hung')) return new Promise(() => {})
    return pathname === '/' ? this.#callAll() : Promise.resolve(new Response('here'))
  }

  /** Returns the outcome of each call and the milliseconds until it ended. */
  async #callAll(): Promise<Response> {
    const transport = new DurableTransport(this.env.MEMBERS, new ConnectionLimiter())
    const startedAt = Date.now()
    const timed = (outcome: string) => ({ outcome, ms: Date.now() - startedAt })
    const request = (object: string, timeoutMs: number) =>
      new Promise((resolve) =>
        transport.request(addressOf(object), EMPTY, timeoutMs, (result: TransportResult) =>
          resolve(timed(result.ok ? 'responded' : result.reason)),
        ),
      )
    const stream = (object: string) =>
      new Promise((resolve) =>
        transport.stream(
          addressOf(object),
          {
            open: () => resolve(timed('open')),
            message: () => {},
            close: (_, reason) => resolve(timed(reason)),
          },
          STREAM_OPEN_MS,
        ),
      )
    const hung = Array.from({ length: MAX_CALLS_IN_FLIGHT }, (_, i) => `hung${i}`)
    const requests = Promise.all(hung.map((object) => request(object, REQUEST_MS)))
    const afterRequests = await request('alive', 5000)
    const streams = Promise.all(hung.map(stream))
    const afterStreams = await request('alive', 5000)
    return Response.json({
      requests: await requests,
      afterRequests,
      streams: await streams,
      afterStreams,
    })
  }
}

export default {
  fetch: (_, { MEMBERS }) => MEMBERS.get(MEMBERS.idFromName('caller')).fetch('http://test/'),
} satisfies ExportedHandler<Env>
