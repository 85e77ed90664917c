/** Helpers for the gRPC proxies of both a local cluster and a self-hosted member. */
import type { GrpcProxy } from '@quorate/grpc'

/**
 * The variable that holds the secret shared by the proxy and the members. The proxy uses the secret
 * to sign client addresses and certificate names.
 */
export const GRPC_SECRET = 'QUORATE_GRPC_SECRET'

/** Shuts the proxies down gracefully. workerd must keep running until this resolves. */
export async function shutDown(proxies: Iterable<Pick<GrpcProxy, 'shutdown'>>): Promise<void> {
  await Promise.all([...proxies].map((proxy) => proxy.shutdown()))
}
