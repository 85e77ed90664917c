/** Responses that are too large to send at once. They are fetched and sent page by page. */

import { EMPTY } from '../../base/bytes.ts'
import { Code, Errors, EtcdError, type Reason, unknownOutcome } from '../../errors/index.ts'
import type { Rpc } from '../../etcd/generated/rpcs.ts'
import {
  LONG_RESPONSE_FROM_BYTES,
  NEXT_PAGE_TIMEOUT_MS,
  PAGE_RETRY_MS,
  PROPOSAL_TIMEOUT_MS,
  RESPONSE_COPIES,
} from '../../limits.ts'
import type { PagedJSON } from '../../proto/json/protojson.ts'
import type { CallOptions } from '../context/context.ts'
import type { CallResponse, ClientCall, MemberClient } from '../context/contract.ts'
import { Method } from '../context/contract.ts'
import { pause, withJitter } from '../transport/pause.ts'
import { type AccountBudget, longResponse, type PageSource } from './long-response.ts'
import { bodyOrThrow, buildCall, responseError } from './members.ts'
import type { EncodedResponse } from './responses.ts'

/** Transient errors: a retry may succeed. */
const TRANSIENT: readonly Code[] = [
  Code.Unavailable,
  Code.Unknown,
  Code.ResourceExhausted,
  Code.DeadlineExceeded,
]
/** Errors that are not retried, although they have one of those codes. */
const FINAL: readonly Reason[] = ['snapshotExpired', 'overloaded']

/**
 * Fetches the next part of a response. It retries transient errors, because all members may be
 * restarting, and throws the last error.
 */
export async function fetchNextPart(
  client: MemberClient,
  method: Method,
  body: Uint8Array,
  options: CallOptions,
  isCallerWaiting: () => boolean,
): Promise<CallResponse> {
  const until = Date.now() + NEXT_PAGE_TIMEOUT_MS
  for (let wait = PAGE_RETRY_MS; ; wait *= 2) {
    const response = await client
      .call(continuationCall(method, body, options))
      .catch((e: unknown) => {
        throw e instanceof EtcdError ? e : Errors.timeoutConnectionLost()
      })
    const error = responseError(response)
    if (error === null) return response
    const isTransient = TRANSIENT.includes(error.code) && !FINAL.includes(error.reason)
    if (!isTransient || Date.now() + wait >= until || !isCallerWaiting()) throw error
    await pause(withJitter(wait))
  }
}

/**
 * Builds the call for a later part of a response. It uses the default timeout, because the caller's
 * timeout only covers the first part (etcd sends the whole response at once).
 */
function continuationCall(method: Method, body: Uint8Array, options: CallOptions): ClientCall {
  return buildCall(method, body, false, {
    ...options,
    ownTimeout: false,
    timeoutMs: PROPOSAL_TIMEOUT_MS,
  })
}

/** The encoding of a response for the client, whole or page by page. */
export interface ResponseEncoding {
  whole(rpc: Rpc, message: Uint8Array): Uint8Array
  /** `field` is the repeated field that is split into pages. */
  paged(rpc: Rpc, field: string): Pick<PagedJSON, 'first' | 'more' | 'last'>
}

/** The pages after the first. Each is fetched when the client has read the one before. */
function pages(
  paged: Pick<PagedJSON, 'more' | 'last'>,
  next: Uint8Array,
  { client, options, isCallerWaiting }: Paging,
): PageSource {
  // A copy, because a view would keep the whole page in memory.
  let cursor = new Uint8Array(next)
  let ended = false
  return {
    get cursorBytes() {
      return cursor.length
    },
    async next() {
      if (ended) return null
      if (cursor.length === 0) {
        ended = true
        return paged.last()
      }
      const page = await fetchNextPart(client, Method.NEXT, cursor, options, isCallerWaiting)
      cursor = new Uint8Array(page.next ?? EMPTY)
      return paged.more(page.body ?? EMPTY)
    },
    async hold() {
      if (cursor.length === 0) return
      // Any member may serve the next page. If this fails, fetching that page reports the error.
      await client
        .call({ ...continuationCall(Method.HOLD, cursor, options), forAll: true })
        .catch(() => {})
    },
  }
}

const NO_PAGES: PageSource = {
  cursorBytes: 0,
  next: () => Promise.resolve(null),
  hold: () => Promise.resolve(),
}

/** The call whose response is being sent. */
export interface Paging extends AccountBudget {
  readonly client: MemberClient
  readonly options: CallOptions
  /** Reports whether the caller is still waiting for the rest of the response. */
  readonly isCallerWaiting: () => boolean
}

/**
 * Encodes a member's response for the client, as a stream if it is large. Call it as soon as the
 * response arrives, because it takes over the memory that the transport had reserved. Throws if the
 * response is an error.
 */
export function respond(
  rpc: Rpc,
  response: CallResponse,
  paging: Paging,
  encoding: ResponseEncoding,
): EncodedResponse {
  const body = bodyOrThrow(response)
  const next = response.next ?? EMPTY
  const paged = rpc.pages === null || next.length === 0 ? null : encoding.paged(rpc, rpc.pages)
  const first = paged === null ? encoding.whole(rpc, body) : paged.first(body)
  if (paged === null && first.length < LONG_RESPONSE_FROM_BYTES)
    return { body: first, length: null }
  const admitted = (RESPONSE_COPIES - 1) * (body.length + next.length)
  const stream = longResponse(
    first,
    admitted,
    paged ? pages(paged, next, paging) : NO_PAGES,
    paging,
  )
  if (stream !== null) return { body: stream, length: paged ? null : first.length }
  // Many small keys can be several times larger as JSON, so the response may not fit in the budget.
  // If this was a write, it has already been applied.
  throw rpc.write ? unknownOutcome(Errors.tooManyRequests()) : Errors.tooManyRequests()
}
