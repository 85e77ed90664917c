/**
 * Implements `grpc.health.v1.Health` as etcd does. The only service name is '', which stands for
 * the whole server, and its status is always SERVING. Use `/health` to check the health of the
 * cluster.
 */
import { grpc } from '../generated/health.js'
import { Code, StatusError } from '../status.ts'
import type { GrpcCall } from './call.ts'
import { decodeRequest } from './messages.ts'

const { HealthCheckRequest, HealthCheckResponse, HealthListResponse } = grpc.health.v1
const SERVING = { status: HealthCheckResponse.ServingStatus.SERVING }
const UNKNOWN = { status: HealthCheckResponse.ServingStatus.SERVICE_UNKNOWN }

/** The handlers by path. */
export const HEALTH: ReadonlyMap<string, (call: GrpcCall) => Promise<void>> = new Map([
  ['/grpc.health.v1.Health/Check', check],
  ['/grpc.health.v1.Health/List', list],
  ['/grpc.health.v1.Health/Watch', watch],
])

async function check(call: GrpcCall): Promise<void> {
  const { service } = decodeRequest(HealthCheckRequest, await call.receiveUnary())
  if (service !== '') throw new StatusError({ code: Code.NotFound, text: 'unknown service' })
  call.respond(HealthCheckResponse.encode(SERVING).finish())
}

async function list(call: GrpcCall): Promise<void> {
  await call.receiveUnary()
  call.respond(HealthListResponse.encode({ statuses: { '': SERVING } }).finish())
}

/** The status never changes, so the stream stays silent after its first message. */
async function watch(call: GrpcCall): Promise<void> {
  call.isOpenEnded = true
  const { service } = decodeRequest(HealthCheckRequest, await call.receiveOnly())
  await call.send(HealthCheckResponse.encode(service === '' ? SERVING : UNKNOWN).finish())
  await call.ended()
}
