/**
 * Wraps the Worker for `npm start --rtt`. Every message between the edge and a member, or between
 * members, is delayed by half a round trip. The code in src/ is unaware of this.
 */
import { QuorateMember as Member } from '../../../../src/durable/index.ts'
import type { PeerStream, Ports, StreamEvents, Transport } from '../../../../src/ports.ts'
import worker, { type Env as WorkerEnv } from '../../../../src/worker/main.ts'
import { regionPoint } from '../../../../src/worker/routing/proximity.ts'
import { type Distances, oneWayMs, REGION_HEADER } from './distances.ts'

type Env = WorkerEnv & { readonly QUORATE_RTT: string }

function sleep(ms: number): Promise<void> {
  return ms > 0 ? new Promise((resolve) => setTimeout(resolve, ms)) : Promise.resolve()
}

export default {
  fetch(request, env, ctx) {
    const configured = JSON.parse(env.QUORATE_RTT) as Distances
    const caller = request.headers.get(REGION_HEADER) ?? configured.caller
    const distances = { ...configured, caller }
    const point = regionPoint(distances.caller)
    const cf = point === null ? {} : { latitude: String(point[0]), longitude: String(point[1]) }
    const locatedRequest = new Request(request, { cf } as RequestInit)
    return worker.fetch(
      locatedRequest,
      { ...env, MEMBERS: delayedMembers(env.MEMBERS, distances) },
      ctx,
    )
  },
} satisfies ExportedHandler<Env>

/** Wraps the namespace so that calls from the edge to the members are delayed. */
function delayedMembers(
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

export class QuorateMember extends Member {
  protected override ports(object: string): Ports {
    const ports = super.ports(object)
    const env = this.env as unknown as Env
    const names = (env.QUORATE_MEMBERS ?? '').split(',')
    const regions = (env.QUORATE_REGIONS ?? '').split(',')
    // An uninitialized member uses the region configured for it in the default cluster.
    const initialRegion = regions[names.indexOf(object.slice(object.indexOf('/') + 1))] ?? ''
    const distances = JSON.parse(env.QUORATE_RTT) as Distances
    const latencyTo = (region: string): number =>
      oneWayMs(distances, this.region || initialRegion, region)
    return { ...ports, transport: delayedTransport(ports.transport, latencyTo) }
  }
}

function delayedTransport(transport: Transport, latencyTo: (region: string) => number): Transport {
  return {
    request(to, body, timeoutMs, done) {
      const ms = latencyTo(to.region)
      const remainingMs = timeoutMs - 2 * ms
      setTimeout(
        () =>
          transport.request(to, body, Math.max(remainingMs, 1), (result) =>
            setTimeout(() => done(result), ms),
          ),
        ms,
      )
    },
    stream(to, events) {
      const ms = latencyTo(to.region)
      const wrappers = new Map<PeerStream, PeerStream>()
      const wrap = (inner: PeerStream): PeerStream => {
        const existing = wrappers.get(inner)
        if (existing !== undefined) return existing
        const wrapper: PeerStream = {
          send: (body) => void setTimeout(() => inner.send(body), ms),
          get buffered() {
            return inner.buffered
          },
          close: (reason) => inner.close(reason),
        }
        wrappers.set(inner, wrapper)
        return wrapper
      }
      const delayedEvents: StreamEvents = {
        open: (stream) => void setTimeout(() => events.open(wrap(stream)), 2 * ms),
        message: (stream, body) => void setTimeout(() => events.message(wrap(stream), body), ms),
        close: (stream, reason) => void setTimeout(() => events.close(wrap(stream), reason), ms),
      }
      return wrap(transport.stream(to, delayedEvents))
    },
  }
}
