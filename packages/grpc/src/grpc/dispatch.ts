/** Routes a gRPC call to its handler. */
import { RPCS, type Rpc } from '../generated/rpcs.ts'
import { CALLS } from '../slots.ts'
import { Code, StatusError } from '../status.ts'
import type { Cluster } from '../upstream/cluster.ts'
import { authenticate } from './authenticate.ts'
import type { GrpcCall } from './call.ts'
import { HEALTH } from './health.ts'
import { keepAlive } from './keepalive.ts'
import { rangeStream } from './range-stream.ts'
import { observe, snapshot } from './streams.ts'
import { unary } from './unary.ts'
import { watch } from './watch.ts'

/** This method exists only in the gRPC API. The cluster executes it as a Range. */
const RANGE_STREAM = '/etcdserverpb.KV/RangeStream'

const RPCS_BY_PATH = new Map<string, Rpc>([
  ...Object.values(RPCS).map((rpc) => [rpc.grpcPath, rpc] as const),
  [RANGE_STREAM, RPCS.Range],
])

/** The path of every method. */
export const PATHS: readonly string[] = [...RPCS_BY_PATH.keys(), ...HEALTH.keys()]

/** Serves a call. Resolves when it has succeeded, and throws a StatusError if it fails. */
export async function dispatch(call: GrpcCall, cluster: Cluster): Promise<void> {
  const rpc = RPCS_BY_PATH.get(call.path)
  if (rpc === undefined) return (HEALTH.get(call.path) ?? unimplemented)(call)
  const release = CALLS.take(call.client)
  // A snapshot is the only stream that ends by itself.
  call.isOpenEnded = rpc.blocking || (rpc.responseStream && rpc.name !== 'Snapshot')
  try {
    if (cluster.sessions.isCongested) await cluster.sessions.drained()
    if (call.path === RANGE_STREAM) await rangeStream(call, cluster)
    else if (rpc.name === 'Watch') await watch(call, cluster)
    else if (rpc.name === 'LeaseKeepAlive') await keepAlive(call, cluster)
    else if (rpc.name === 'Observe') await observe(call, cluster)
    else if (rpc.name === 'Snapshot') await snapshot(call, cluster)
    else if (rpc.name === 'Authenticate') call.respond(await authenticate(call, cluster))
    else if (rpc.responseStream) unimplemented(call)
    else call.respond(await unary(call, rpc, cluster))
  } finally {
    release()
  }
}

function unimplemented({ path }: GrpcCall): never {
  const [, service, method] = /^\/(.*)\/([^/]*)$/.exec(path) ?? []
  let text = `unknown service ${service}`
  if (service === undefined) text = `malformed method name: ${JSON.stringify(path)}`
  else if (PATHS.some((known) => known.startsWith(`/${service}/`)))
    text = `unknown method ${method} for service ${service}`
  throw new StatusError({ code: Code.Unimplemented, text })
}
