/**
 * Wraps the Worker for `npm start --rtt`. Every message between the edge and a member, or between
 * members, is delayed by half a round trip. The code in src/ is unaware of this.
 */
import { QuorateMember as Member } from '../../../../src/durable/index.ts'
import type { PeerStream, Ports, StreamEvents, Transport } from '../../../../src/ports.ts'
import worker, { type Env as WorkerEnv } from '../../../../src/worker/main.ts'
import { regionPoint } from '../../../../src/worker/routing/proximity.ts'
import { delayedMembers } from './delayed-members.worker.ts'
import { type Distances, oneWayMs, REGION_HEADER } from './distances.ts'

type Env = WorkerEnv & { readonly QUORATE_RTT: string }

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
    stream(to, events, openTimeoutMs) {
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
      return wrap(transport.stream(to, delayedEvents, openTimeoutMs))
    },
  }
}
