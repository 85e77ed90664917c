/**
 * The client addresses that the gRPC proxy (packages/grpc) reports. Each is signed with
 * QUORATE_GRPC_SECRET, so a client cannot choose its own, whether or not it goes through the proxy.
 */

import { networkOf } from '../../base/network.ts'
import { MAX_TOKEN_CHARS, MIN_SECRET_CHARS } from '../../limits.ts'
import type { RequestScope } from '../context/context.ts'
import type { GateEnv } from './access-mode.ts'
import { isAuthRequired } from './access-mode.ts'
import { type CertificateEnv, verifyAssertion } from './certificate.ts'

/**
 * The header that carries the address assertion in an HTTP request. Sessions use `Login.client`
 * instead.
 */
export const CLIENT_HEADER = 'quorate-client-token'
const AUDIENCE = 'quorate-client'
/** The subject that the proxy uses when it opens a shared session for its clients. */
const PROXY_SUBJECT = 'port'
/** Clients on the proxy's own machine. `unix` stands for all clients of a Unix socket. */
const LOCAL: readonly string[] = ['127.0.0.1', '::1', 'unix']

type Env = CertificateEnv & GateEnv

/** Returns the subject of an assertion, or null if it is missing, forged or expired. */
async function verifiedSubject(assertion: string | null, env: Env): Promise<string | null> {
  const secret = env.QUORATE_GRPC_SECRET ?? ''
  if (!assertion || assertion.length > MAX_TOKEN_CHARS || secret.length < MIN_SECRET_CHARS)
    return null
  return (await verifyAssertion(assertion, AUDIENCE, secret))?.subject ?? null
}

/** The fields of a scope that describe a client's address. */
export type ClientAddress = Pick<RequestScope, 'address' | 'network'>

export function clientAddress(address: string | null): ClientAddress {
  return { address, network: address === null ? null : networkOf(address) }
}

/**
 * Returns the address that the proxy asserts for its client, or null if the assertion is invalid.
 *
 * If no root password is set, local clients get no address, which exempts them from per-address
 * limits. The same is true when they call workerd directly. This keeps a developer's load test from
 * being treated as an attack.
 */
export async function assertedAddress(assertion: string, env: Env): Promise<ClientAddress | null> {
  const address = await verifiedSubject(assertion, env)
  if (address === null) return null
  return clientAddress(LOCAL.includes(address) && !isAuthRequired(env) ? null : address)
}

/** Reports whether the proxy makes this request for itself, and not for one of its clients. */
export async function isFromProxy(assertion: string | null, env: Env): Promise<boolean> {
  return (await verifiedSubject(assertion, env)) === PROXY_SUBJECT
}
