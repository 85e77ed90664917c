/**
 * Callers that have not been let in, where the deployment is closed. A token that this isolate has
 * not seen to be good counts as a try, as a password does, and each network has a limited number of
 * tries. Good tokens are remembered, so a guesser in the same network shuts out nobody who is in.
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

/** In this isolate. */
const tries = new NetworkRateLimiter(NETWORK_TOKEN_BURST, NETWORK_TOKENS_PER_SECOND)
/** Tokens that were good, with their clusters. The first is the one that has been there longest. */
const seen = new Set<string>()
/** The network of calls whose network is unknown, on a laptop: they share one. */
const NOWHERE = 'nowhere'

/** Codes that a member answers only to a caller that it knows. */
const OF_THOSE_LET_IN: ReadonlySet<number> = new Set([
  Code.OK,
  Code.InvalidArgument,
  Code.NotFound,
  Code.AlreadyExists,
  Code.FailedPrecondition,
  Code.OutOfRange,
])

/**
 * Reasons that a member gives only to a caller that it knows. Their codes are also those of
 * refusals of callers that have not been let in.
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

/** The caller's network; null or absent: unknown. */
type Asker = { readonly network?: string | null }

function nameOf(cluster: string, token: string): string {
  return `${cluster}/${token}`
}

/** Whether this isolate has seen the token to be good. */
export function wasGood(cluster: string, token: string): boolean {
  return seen.has(nameOf(cluster, token))
}

/** Takes one of the network's tries. False: it has none left. */
export function mayTry(network: string | null): boolean {
  return tries.take(network ?? NOWHERE, Date.now())
}

/** Asks with a token that was good when it was last used. The token may have ended since. */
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
 * Asks with a token that this isolate has not seen, if its network has a try left. The try is given
 * back if the token is good.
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
