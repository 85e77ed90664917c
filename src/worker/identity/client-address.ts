/**
 * The client addresses that a Node port (packages/grpc) reports. Each is signed with
 * QUORATE_GRPC_SECRET, so a client cannot choose its own, through the port or past it.
 */
import { MAX_TOKEN_CHARS, MIN_SECRET_CHARS } from '../../limits.ts'
import type { RequestContext } from '../context/contract.ts'
import { setAddress } from '../http/caller.ts'
import { type CertificateEnv, verifyAssertion } from './certificate.ts'
import { closedToStrangers, type GateEnv } from './gate.ts'

/** Carries the assertion of an HTTP request. In a session, `Login.client` does. */
export const CLIENT_HEADER = 'quorate-client-token'
const AUDIENCE = 'quorate-client'
/** The subject with which the port opens the sessions that its clients share. */
const PORT = 'port'
/** Clients on the port's own machine. `unix` stands for all clients of a Unix socket. */
const LOCAL: readonly string[] = ['127.0.0.1', '::1', 'unix']

type Env = CertificateEnv & GateEnv

/** Returns the subject of an assertion, or null if it is missing, forged or expired. */
async function subjectOf(assertion: string | null, env: Env): Promise<string | null> {
  const secret = env.QUORATE_GRPC_SECRET ?? ''
  if (!assertion || assertion.length > MAX_TOKEN_CHARS || secret.length < MIN_SECRET_CHARS)
    return null
  return (await verifyAssertion(assertion, AUDIENCE, secret))?.subject ?? null
}

/**
 * Makes the asserted address the address of `request`. An invalid assertion is ignored.
 *
 * Without a root password, local clients have no address and so no per-address limits, as when
 * they call workerd directly: a developer's load test is not an attack.
 */
export async function applyAddress(request: Request, assertion: string, env: Env): Promise<void> {
  const address = await subjectOf(assertion, env)
  if (address === null) return
  setAddress(request, LOCAL.includes(address) && !closedToStrangers(env) ? null : address)
}

/** Whether the port makes this request for itself, and not for one of its clients. */
export async function isFromPort({ headers, env }: RequestContext<Env>): Promise<boolean> {
  return (await subjectOf(headers.get(CLIENT_HEADER), env)) === PORT
}
