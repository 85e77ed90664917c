/**
 * Rate limits token guessing if the deployment requires authentication. Like a password, each token
 * that this isolate has not yet validated uses up one of its network's attempts. Valid tokens are
 * remembered, so an attacker cannot lock out authenticated clients on the same network.
 */

import { NetworkRateLimiter } from '../../base/rate-limiter.ts'
import { Code, Errors, type Reason } from '../../errors.ts'
import { decodeToken } from '../../etcd/auth.ts'
import {
  MAX_SEEN_TOKENS,
  NETWORK_TOKEN_BURST,
  NETWORK_TOKENS_PER_SECOND,
  PROPOSAL_TIMEOUT_MS,
} from '../../limits.ts'
import type { CallResponse } from '../context/contract.ts'
import { reasonOf } from '../context/reason.ts'
import { whenNotBusy } from './auth-queue.ts'

/** Limits are per isolate. */
const tries = new NetworkRateLimiter(NETWORK_TOKEN_BURST, NETWORK_TOKENS_PER_SECOND)
/** Tokens that members have accepted, by cluster, oldest first. */
const seen = new Set<string>()
/** The key that all calls from an unknown network share, as in local development. */
const NOWHERE = 'nowhere'

/** Codes that a member returns only to an authenticated caller. */
const OF_THOSE_LET_IN: ReadonlySet<number> = new Set([
  Code.OK,
  Code.InvalidArgument,
  Code.NotFound,
  Code.AlreadyExists,
  Code.FailedPrecondition,
  Code.OutOfRange,
])

/**
 * Reasons that a member returns only to an authenticated caller. Their codes are not enough to
 * tell, because unauthenticated callers can get the same ones.
 */
const REASONS_OF_THOSE_LET_IN: ReadonlySet<Reason | null> = new Set<Reason>([
  'permissionDenied',
  'noSpace',
  'corrupt',
])

function isLetIn(response: CallResponse): boolean {
  return (
    OF_THOSE_LET_IN.has(response.code ?? Code.OK) || REASONS_OF_THOSE_LET_IN.has(reasonOf(response))
  )
}

/** The caller's network, which is null or absent if unknown. */
type Asker = { readonly network?: string | null }

function nameOf(cluster: string, token: string): string {
  return `${cluster}/${token}`
}

/** Reports whether this isolate has seen a member accept the token. */
export function wasGood(cluster: string, token: string): boolean {
  return seen.has(nameOf(cluster, token))
}

/** Uses up one of the network's attempts. Returns false if none are left. */
export function mayTry(network: string | null): boolean {
  return tries.take(network ?? NOWHERE, Date.now())
}

/** Sends a call with a token that was valid when last used. Forgets the token if it has expired. */
export async function askKnown(
  cluster: string,
  token: string,
  { network }: Asker,
  asking: () => Promise<CallResponse>,
): Promise<CallResponse> {
  const response = await asking()
  if (response.code === Code.Unauthenticated) {
    seen.delete(nameOf(cluster, token))
    mayTry(network ?? null)
  }
  return response
}

/**
 * Sends a call with a token that this isolate has not validated, if the network has an attempt
 * left. The attempt is refunded if the token is valid.
 */
export async function askStranger(
  cluster: string,
  token: string,
  { network = null }: Asker,
  asking: () => Promise<CallResponse>,
): Promise<CallResponse> {
  const key = network ?? NOWHERE
  const take = () => (tries.isBusy(key, Date.now()) ? 'busy' : tries.take(key, Date.now(), true))
  const isTaken = await whenNotBusy(take, PROPOSAL_TIMEOUT_MS).catch(() => null)
  if (isTaken === null) return Errors.tooManyRequests().fields
  if (!isTaken) return Errors.tooManyAttempts().fields
  const response = await asking()
  if (isLetIn(response)) {
    tries.refund(key)
    remember(nameOf(cluster, token))
  } else tries.fail(key)
  return response
}

/**
 * Remembers the token that a login has just produced, so that invalid tokens from the same network
 * cannot lock it out before its first use. Returns the response unchanged.
 */
export function rememberIssued(cluster: string, response: CallResponse): CallResponse {
  if (!response.code && response.body) remember(nameOf(cluster, decodeToken(response.body)))
  return response
}

function remember(name: string): void {
  if (seen.size >= MAX_SEEN_TOKENS) {
    for (const first of seen) {
      seen.delete(first)
      break
    }
  }
  seen.add(name)
}
