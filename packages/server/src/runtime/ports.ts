/** What the client ports of a local cluster and of a self-hosted member have in common. */
import type { GrpcProxy } from '@quorate/grpc'

/** The variable by which members trust the port's reports of client certificates and addresses. */
export const GRPC_SECRET = 'QUORATE_GRPC_SECRET'

/** Shuts the ports down gracefully. workerd must keep running until this resolves. */
export async function shutDown(ports: Iterable<Pick<GrpcProxy, 'shutdown'>>): Promise<void> {
  await Promise.all([...ports].map((port) => port.shutdown()))
}
