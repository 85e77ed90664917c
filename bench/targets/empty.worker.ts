/**
 * Measures workerd's overhead for an HTTP call that waits for a member but does no work. The Worker
 * reads the body, waits on its own timer until another request wakes all waiters, and returns a
 * response with the same headers and size as a get's. This is a lower bound for any edge that
 * batches calls.
 */
import { DurableObject } from 'cloudflare:workers'

/** Never called, but `npm start` requires a class with this name. */
export class QuorateMember extends DurableObject {}

const RESPONSE = new TextEncoder().encode(
  JSON.stringify({
    header: {
      cluster_id: '14841639068965178418',
      member_id: '10276657743932975437',
      revision: '1',
      raft_term: '2',
    },
    kvs: [
      {
        key: 'a'.repeat(20),
        create_revision: '1',
        mod_revision: '1',
        version: '1',
        value: 'v'.repeat(136),
      },
    ],
    count: '1',
  }),
)
const HEADERS = new Headers({
  'access-control-allow-headers': 'accept, content-type, authorization',
  'access-control-allow-methods': 'POST, GET, OPTIONS, PUT, DELETE',
  'access-control-allow-origin': '*',
  'content-type': 'application/json',
  'grpc-metadata-content-type': 'application/grpc',
})
const MAX_WAIT_MS = 1000

let waiters: (() => void)[] = []

function wakeAll(): void {
  const woken = waiters
  waiters = []
  for (const wake of woken) wake()
}

export default {
  async fetch(request, _env, ctx) {
    await request.arrayBuffer()
    const { promise, resolve } = Promise.withResolvers<void>()
    if (waiters.push(resolve) === 1)
      ctx.waitUntil(
        new Promise<void>((done) =>
          setTimeout(() => {
            wakeAll()
            done()
          }, 1),
        ),
      )
    const timer = setTimeout(resolve, MAX_WAIT_MS)
    await promise
    clearTimeout(timer)
    return new Response(RESPONSE, { headers: HEADERS })
  },
} satisfies ExportedHandler
