/**
 * Handles `Watch/Watch`. Each stream has its own WebSocket to a member. That member holds the
 * watches, and the proxy keeps no state. If the member is lost, the stream ends with Unavailable
 * and the client resumes its watches.
 */
import { etcd } from '../generated/etcd.js'
import { Code, isTokenError, type Status } from '../status.ts'
import type { Cluster } from '../upstream/cluster.ts'
import { WatchSocket } from '../upstream/watch-socket.ts'
import type { GrpcCall } from './call.ts'
import { decodeRequest, frame } from './messages.ts'

export async function watch(call: GrpcCall, { link }: Cluster): Promise<void> {
  let socket: WatchSocket
  try {
    socket = await WatchSocket.open(link, call, call.requireLeader)
  } catch (error) {
    if (isTokenError(error)) return rejectWatches(call, error.status)
    throw error
  }
  // The watches continue after the client has half-closed, so only an error ends the stream.
  await Promise.all([forwardRequests(call, socket), forwardResponses(socket, call)])
}

async function forwardRequests(call: GrpcCall, socket: WatchSocket): Promise<void> {
  for (let batch = await call.receiveBatch(); batch !== null; batch = await call.receiveBatch())
    await socket.send(frame(batch))
}

/** Every watch event passes through here, without being decoded. */
async function forwardResponses(socket: WatchSocket, call: GrpcCall): Promise<never> {
  for (;;) await call.sendFrames(await socket.receive())
}

/**
 * Reports a bad token the way etcd does. Quorate rejects the token when the socket is opened, but
 * etcd accepts the stream and then cancels each new watch. etcd clients rely on that
 * `cancel_reason` to log in again.
 */
async function rejectWatches(call: GrpcCall, { code, text }: Status): Promise<void> {
  const name = code === Code.Unauthenticated ? 'Unauthenticated' : 'InvalidArgument'
  const rejection = etcd.WatchResponse.encode({
    header: {},
    watchId: -1,
    created: true,
    canceled: true,
    cancelReason: `rpc error: code = ${name} desc = ${text}`,
  }).finish()
  for (let request = await call.receive(); request !== null; request = await call.receive())
    if (decodeRequest(etcd.WatchRequest, request).createRequest) await call.send(rejection)
  await call.ended()
}
