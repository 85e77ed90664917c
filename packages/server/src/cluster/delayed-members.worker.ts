/** Emulates the latency between the edge and the members. */
import { type Distances, oneWayMs } from './distances.ts'

function sleep(ms: number): Promise<void> {
  return ms > 0 ? new Promise((resolve) => setTimeout(resolve, ms)) : Promise.resolve()
}

/** Wraps the namespace so that calls from the edge to the members are delayed. */
export function delayedMembers(
  members: DurableObjectNamespace,
  distances: Distances,
): DurableObjectNamespace {
  const get = (
    id: DurableObjectId,
    options?: DurableObjectNamespaceGetDurableObjectOptions,
  ): DurableObjectStub => {
    const ms = oneWayMs(distances, distances.caller, options?.locationHint ?? '')
    const stub = members.get(id, options)
    const delayedFetch = async (url: string, init?: RequestInit): Promise<Response> => {
      await sleep(ms)
      const response = await stub.fetch(url, init)
      if (response.webSocket !== null) return relay(response.webSocket, ms)
      await sleep(ms)
      return response
    }
    return { fetch: delayedFetch } as unknown as DurableObjectStub
  }
  return {
    idFromName: (name: string) => members.idFromName(name),
    get,
  } as unknown as DurableObjectNamespace
}

/** Relays a WebSocket, delaying its messages and preserving their order. */
async function relay(member: WebSocket, ms: number): Promise<Response> {
  const { 0: client, 1: server } = new WebSocketPair()
  const forward = (from: WebSocket, to: WebSocket): void => {
    from.binaryType = 'arraybuffer'
    from.addEventListener('message', ({ data }) =>
      setTimeout(() => ignoreErrors(() => to.send(data as string)), ms),
    )
    from.addEventListener('close', ({ code, reason }) =>
      setTimeout(
        () =>
          ignoreErrors(() =>
            code === 1005 || code === 1006 ? to.close() : to.close(code, reason),
          ),
        ms,
      ),
    )
  }
  await sleep(ms)
  forward(member, server)
  forward(server, member)
  member.accept()
  server.accept()
  return new Response(null, { status: 101, webSocket: client })
}

/** Ignores the error from using a socket that has closed. */
function ignoreErrors(send: () => void): void {
  try {
    send()
  } catch {
    // The socket's close event reports this.
  }
}
