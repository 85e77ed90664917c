/**
 * Sends each put or get to a member as its own request, as many isolates would. It skips the rest of
 * the edge, which on Cloudflare runs in those isolates and not on the members' thread.
 */
import { EDGE_ORIGIN, objectName } from '../../src/cluster/names.ts'
import { encode } from '../../src/etcd/codec.ts'
import { quorate } from '../../src/proto/generated/member.js'

const { CallBatch, ResponseBatch, Method } = quorate.member
const TIMEOUT_MS = 7000
const ACCEPT_BYTES = 100_000
const text = new TextEncoder()

type Handler = ExportedHandler<{ readonly MEMBERS: DurableObjectNamespace }>

/** Returns a Worker that calls the member with `role`, once `edge` has created the cluster. */
export function unbatched(edge: Required<Handler>, role: 'leader' | 'follower'): Handler {
  let leader: string | null = null
  return {
    async fetch(request, env, ctx) {
      if (leader === null || request.method !== 'POST') {
        const response = await edge.fetch(request, env, ctx)
        if (response.ok && request.url.endsWith('/put')) leader = 'm1'
        return response
      }
      const follower = leader === 'm1' ? 'm2' : 'm1'
      const object = objectName('default', '', role === 'leader' ? leader : follower)
      const calls = [callOf(await request.json())]
      const response = await env.MEMBERS.getByName(object).fetch(`${EDGE_ORIGIN}/${object}`, {
        method: 'POST',
        body: CallBatch.encode({ calls, acceptBytes: ACCEPT_BYTES }).finish(),
      })
      const batch = ResponseBatch.decode(new Uint8Array(await response.arrayBuffer()))
      leader = batch.leader || leader
      const { body, message } = batch.responses[0] ?? {}
      return body?.length ? new Response(body) : new Response(message, { status: 500 })
    },
  }
}

/** Keys and values stay in base64, as they do in the single object. */
function callOf(request: { key: string; value?: string }): quorate.member.ICall {
  const key = text.encode(request.key)
  if (request.value === undefined)
    return { method: Method.RANGE, body: encode('RangeRequest', { key }), timeoutMs: TIMEOUT_MS }
  return {
    method: Method.PUT,
    body: encode('PutRequest', { key, value: text.encode(request.value) }),
    timeoutMs: TIMEOUT_MS,
    requestId: crypto.getRandomValues(new Uint8Array(16)),
    sentAt: Date.now(),
  }
}
