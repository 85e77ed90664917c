/** Sends the requests in examples.ts and records their responses. */

import { RPCS } from '../../src/etcd/generated/rpcs.ts'
import type { Recorded } from './document.ts'
import { EXAMPLES } from './examples.ts'

/**
 * Records the examples from the cluster at `url`, which must be new and have no other clients.
 * Throws if a request fails.
 */
export async function record(url: string): Promise<Recorded> {
  const recorded: Record<string, { request: unknown; response: unknown }> = {}
  const responses = new Map<string, never>()
  let token = ''
  for (const [path, body] of Object.entries(EXAMPLES)) {
    const request = typeof body === 'function' ? body(responses) : body
    const streams = Object.values(RPCS).some((rpc) => rpc.paths[0] === path && rpc.responseStream)
    const response = await call(url + path, request, token, streams)
    responses.set(path, response as never)
    recorded[path] = { request, response }
    if (path === '/v3/auth/authenticate') token = (response as { token: string }).token
  }
  return recorded
}

async function call(url: string, body: unknown, token: string, streams: boolean): Promise<unknown> {
  const response = await fetch(url, {
    method: 'POST',
    body: JSON.stringify(body),
    headers: token === '' ? {} : { authorization: token },
  })
  if (!response.ok) throw new Error(`${url}: ${response.status} ${await response.text()}`)
  if (!streams) return response.json()
  // Skip a watch's first message, which only confirms that it was created.
  const pattern = url.endsWith('/watch') ? /"events"/ : /./
  let text = ''
  for await (const chunk of (response.body as ReadableStream<Uint8Array>).pipeThrough(
    new TextDecoderStream(),
  )) {
    text += chunk
    const line = text
      .split('\n')
      .slice(0, -1)
      .find((candidate) => pattern.test(candidate))
    if (line !== undefined) return JSON.parse(line)
  }
  throw new Error(`${url}: the stream ended without a response`)
}
