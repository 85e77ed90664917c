/**
 * What a call that waits for a member costs in workerd by HTTP when nothing is done for it: its
 * body is read, it sleeps on a timer of its own until another request wakes it together with all
 * that wait, and it is answered with as many headers and bytes as a get. No edge that asks for many
 * callers at once can be below this.
 */
import { DurableObject } from 'cloudflare:workers'

/** Never called; `npm start` wants a class of this name. */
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
const LONGEST_WAIT_MS = 1000

let waiting: (() => void)[] = []

function wakeAll(): void {
  const all = waiting
  waiting = []
  for (const wake of all) wake()
}

export default {
  async fetch(request, _env, ctx) {
    await request.arrayBuffer()
    const { promise, resolve } = Promise.withResolvers<void>()
    if (waiting.push(resolve) === 1)
      ctx.waitUntil(
        new Promise<void>((done) =>
          setTimeout(() => {
            wakeAll()
            done()
          }, 1),
        ),
      )
    const timer = setTimeout(resolve, LONGEST_WAIT_MS)
    await promise
    clearTimeout(timer)
    return new Response(RESPONSE, { headers: HEADERS })
  },
} satisfies ExportedHandler
