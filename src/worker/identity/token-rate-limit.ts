/**
 * Rate limits token guessing if the deployment requires authentication. Each token that this
 * isolate has not validated yet counts as one attempt against the caller's network, just as a
 * password does. Valid tokens are cached, so an attacker cannot lock out authenticated clients on
 * the same network. Invalid API keys are cached briefly, since an app keeps sending a revoked key.
 */

import { isApiKey } from '../../base/api-key.ts'
import { NetworkRateLimiter } from '../../base/rate-limiter.ts'
import { Code, Errors, type Reason } from '../../errors/index.ts'
import { decode } from '../../etcd/codec.ts'
import {
  INVALID_API_KEY_MS,
  MAX_SEEN_TOKENS,
  NETWORK_TOKEN_BURST,
  NETWORK_TOKENS_PER_SECOND,
  PROPOSAL_TIMEOUT_MS,
} from '../../limits.ts'
import type { CallResponse } from '../context/contract.ts'
import { reasonOf } from '../context/reason.ts'
import { whenNotBusy } from './auth-queue.ts'

/** Limits are per isolate. */
const limiter = new NetworkRateLimiter(NETWORK_TOKEN_BURST, NETWORK_TOKENS_PER_SECOND)
/** Tokens that members have accepted, by cluster, oldest first. */
const validTokens = new Set<string>()
/** When this isolate last had each invalid API key checked, by cluster. */
const invalidKeys = new Map<string, number>()
/** The rate limiter key for calls whose network is unknown, as in local development. */
const UNKNOWN_NETWORK = 'nowhere'

/** Codes that a member returns only to an authenticated caller. */
const AUTHENTICATED_CODES: ReadonlySet<number> = new Set([
  Code.OK,
  Code.InvalidArgument,
  Code.NotFound,
  Code.AlreadyExists,
  Code.FailedPrecondition,
  Code.OutOfRange,
])

/**
 * Error reasons that a member returns only to an authenticated caller. These are matched by reason,
 * because unauthenticated callers can get the same status codes.
 */
const AUTHENTICATED_REASONS: ReadonlySet<Reason | null> = new Set<Reason>([
  'permissionDenied',
  'noSpace',
  'corrupt',
])

function wasAuthenticated(response: CallResponse): boolean {
  return (
    Boolean(response.user) ||
    AUTHENTICATED_CODES.has(response.code ?? Code.OK) ||
    AUTHENTICATED_REASONS.has(reasonOf(response))
  )
}

/** The caller's network, which is null or absent if unknown. */
type CallerNetwork = { readonly network?: string | null }

function tokenKey(cluster: string, token: string): string {
  return `${cluster}/${token}`
}

/** Reports whether this isolate has seen a member accept the token. */
export function isKnownToken(cluster: string, token: string): boolean {
  return validTokens.has(tokenKey(cluster, token))
}

/** Uses up one of the network's attempts. Returns false if none are left. */
export function takeNetworkAttempt(network: string | null): boolean {
  return limiter.take(network ?? UNKNOWN_NETWORK, Date.now())
}

/** Sends a call with a token that was valid when last used. Forgets the token if it has expired. */
export async function callWithKnownToken(
  cluster: string,
  token: string,
  { network }: CallerNetwork,
  send: () => Promise<CallResponse>,
): Promise<CallResponse> {
  const response = await send()
  if (response.code === Code.Unauthenticated) {
    validTokens.delete(tokenKey(cluster, token))
    takeNetworkAttempt(network ?? null)
    rememberInvalid(cluster, token)
  }
  return response
}

/**
 * Sends a call with a token that this isolate has not validated, if the network has an attempt
 * left. The attempt is refunded if the token is valid.
 */
export async function callWithNewToken(
  cluster: string,
  token: string,
  { network = null }: CallerNetwork,
  send: () => Promise<CallResponse>,
): Promise<CallResponse> {
  if (isKnownInvalid(cluster, token)) return Errors.invalidAuthToken().fields
  const key = network ?? UNKNOWN_NETWORK
  const take = () =>
    limiter.isBusy(key, Date.now()) ? 'busy' : limiter.take(key, Date.now(), true)
  const isAllowed = await whenNotBusy(take, PROPOSAL_TIMEOUT_MS).catch(() => null)
  if (isAllowed === null) return Errors.tooManyRequests().fields
  if (!isAllowed) return Errors.tooManyAttempts().fields
  const response = await send()
  if (wasAuthenticated(response)) {
    limiter.refund(key)
    remember(tokenKey(cluster, token))
    invalidKeys.delete(tokenKey(cluster, token))
  } else limiter.fail(key)
  if (response.code === Code.Unauthenticated) rememberInvalid(cluster, token)
  return response
}

/** Only a restore can make a rejected API key valid. A simple token may just be too new. */
function rememberInvalid(cluster: string, token: string): void {
  if (!isApiKey(token)) return
  if (invalidKeys.size >= MAX_SEEN_TOKENS) invalidKeys.clear()
  invalidKeys.set(tokenKey(cluster, token), Date.now())
}

/** Reports whether to reject a token without a check. While a key is in use, one call checks it. */
function isKnownInvalid(cluster: string, token: string): boolean {
  const ageMs = Date.now() - (invalidKeys.get(tokenKey(cluster, token)) ?? Number.NEGATIVE_INFINITY)
  if (ageMs < 0 || ageMs >= 2 * INVALID_API_KEY_MS) return false
  if (ageMs < INVALID_API_KEY_MS) return true
  rememberInvalid(cluster, token)
  return false
}

/**
 * Caches a newly issued token as valid. Otherwise invalid tokens from the same network could
 * exhaust the rate limit and block its first use. Returns the response unchanged.
 */
export function rememberIssued(cluster: string, response: CallResponse): CallResponse {
  if (!response.code && response.body)
    remember(tokenKey(cluster, decode('AuthenticateResponse', response.body).token))
  return response
}

function remember(name: string): void {
  if (validTokens.size >= MAX_SEEN_TOKENS) {
    for (const oldest of validTokens) {
      validTokens.delete(oldest)
      break
    }
  }
  validTokens.add(name)
}
