/**
 * `grpc.health.v1.Health`, as etcd serves it: service '' is the server as a whole, and serves as
 * long as it answers. Whether the cluster does is said by `/health`.
 */
import type { GrpcCall, Kind } from './call.ts'
import type { Handler } from './server.ts'
import { Code, type Status } from './status.ts'
import { Fields } from './wire.ts'

/** HealthCheckResponse { status: SERVING }, and SERVICE_UNKNOWN. */
const SERVING = Uint8Array.of(0x08, 1)
const SERVICE_UNKNOWN = Uint8Array.of(0x08, 3)
/** HealthListResponse { statuses: { '': { status: SERVING } } } */
const ALL_SERVING = Uint8Array.of(0x0a, 6, 0x0a, 0, 0x12, 2, ...SERVING)
const UNKNOWN: Status = { code: Code.NotFound, text: 'unknown service' }

export const HEALTH: Readonly<Record<string, Handler>> = {
  Check: answering('unary', (call, request) =>
    isOfAll(request) ? call.answer(SERVING) : call.end(UNKNOWN),
  ),
  List: answering('unary', (call) => call.answer(ALL_SERVING)),
  // Nothing changes, so the stream stays open and says no more.
  Watch: answering('server-stream', (call, request) =>
    call.send(isOfAll(request) ? SERVING : SERVICE_UNKNOWN),
  ),
}

function answering(kind: Kind, answer: (call: GrpcCall, request: Buffer) => void): Handler {
  return (call) =>
    call.serve({
      kind,
      isOpenEnded: kind !== 'unary',
      onMessage: (request) => answer(call, request),
    })
}

/** HealthCheckRequest { service = 1 } */
function isOfAll(request: Uint8Array): boolean {
  return new Fields(request).string(1) === ''
}
