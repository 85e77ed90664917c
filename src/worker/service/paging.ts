/** Responses that are too large to send at once. They are fetched and sent page by page. */

import { Code, Errors, EtcdError } from '../../errors.ts'
import type { Rpc } from '../../etcd/generated/rpcs.ts'
import {
  LONG_ANSWER_FROM_BYTES,
  LONG_ANSWER_ROOM_MS,
  LONG_ANSWER_STALL_MS,
  NEXT_PAGE_TIMEOUT_MS,
  PAGE_AGAIN_MS,
  PROPOSAL_TIMEOUT_MS,
} from '../../limits.ts'
import type { PagedJSON } from '../../proto/json/protojson.ts'
import type { CallOptions } from '../context/context.ts'
import type { Answer, ClientCall, MemberClient } from '../context/contract.ts'
import { Method } from '../context/contract.ts'
import { pause } from '../transport/pause.ts'
import { hasRoom } from '../transport/unsent-answers.ts'
import { longAnswer, type Source } from './long-answer.ts'
import { callOf, errorOf } from './members.ts'

const NOTHING = new Uint8Array(0)
/** Refusals that may not come again at the next try. */
const PASSING: readonly Code[] = [
  Code.Unavailable,
  Code.Unknown,
  Code.ResourceExhausted,
  Code.DeadlineExceeded,
]

/**
 * Asks for the next part of an answer as long as a member may have it: all of them may just be
 * starting anew. Throws the last refusal.
 */
export async function askForRest(
  client: MemberClient,
  method: Method,
  body: Uint8Array,
  options: CallOptions,
  wanted: () => boolean,
): Promise<Answer> {
  const until = Date.now() + NEXT_PAGE_TIMEOUT_MS
  for (let wait = PAGE_AGAIN_MS; ; wait *= 2) {
    const answer = await client.call(restOf(method, body, options)).catch((e: unknown) => {
      throw e instanceof EtcdError ? e : Errors.timeoutConnectionLost()
    })
    const error = errorOf(answer)
    if (error === null) return answer
    const passing = PASSING.includes(error.code) && error.reason !== 'snapshotExpired'
    if (!passing || Date.now() + wait >= until || !wanted()) throw error
    await pause(wait)
  }
}

/**
 * A caller's timeout counts until its answer begins, because etcd's answer is there as a whole
 * then.
 */
function restOf(method: Method, body: Uint8Array, options: CallOptions): ClientCall {
  return callOf(method, body, false, {
    ...options,
    ownTimeout: false,
    timeoutMs: PROPOSAL_TIMEOUT_MS,
  })
}

/** How an answer's message is written, whole or page by page. */
export interface Form {
  whole(rpc: Rpc, message: Uint8Array): Uint8Array
  /** `field`: the repeated field that comes in pages. */
  paged(rpc: Rpc, field: string): Pick<PagedJSON, 'first' | 'more' | 'last'>
}

/** What came of a call. `stream` gives a long answer as its client takes it. */
export type Performed =
  | { readonly kind: 'refused'; readonly error: EtcdError; readonly unknown: boolean }
  | { readonly kind: 'whole'; readonly message: Uint8Array }
  | {
      readonly kind: 'long'
      readonly stream: ReadableStream<Uint8Array>
      /** Bytes of the answer; null: it comes in pages, and nobody knows yet. */
      readonly length: number | null
    }

/**
 * The pages of an answer from the second on. Each is asked for when the one before has left, so
 * only one page is held at a time.
 */
function pages(
  paged: Pick<PagedJSON, 'more' | 'last'>,
  next: Uint8Array,
  client: MemberClient,
  options: CallOptions,
  wanted: () => boolean,
): Source {
  let cursor: Uint8Array | null = next
  let ended = false
  return {
    get hasPage() {
      return cursor !== null
    },
    async next() {
      if (ended) return null
      if (cursor === null) {
        ended = true
        return paged.last()
      }
      const page = await askForRest(client, Method.PAGE, cursor, options, wanted)
      cursor = page.next && page.next.length > 0 ? page.next : null
      return paged.more(page.body ?? NOTHING)
    },
    async hold() {
      if (cursor === null) return
      // All members: any may be asked for the next page if this page's member does not answer. If
      // this fails, the next page says so.
      await client.call({ ...restOf(Method.HOLD, cursor, options), forAll: true }).catch(() => {})
    },
  }
}

/** A source that ends after the first piece. */
const NO_MORE: Source = {
  hasPage: false,
  next: () => Promise.resolve(null),
  hold: () => Promise.resolve(),
}

/**
 * Waits for room for an answer that found none, and holds none of its bytes meanwhile. False: no
 * room came in time.
 */
async function roomComes(bytes: number, network: string | null, until: number): Promise<boolean> {
  // By then the next attempt may break off answers that stall.
  const stalled = Date.now() + LONG_ANSWER_STALL_MS
  do {
    if (Date.now() + LONG_ANSWER_ROOM_MS >= until) return false
    await pause(LONG_ANSWER_ROOM_MS)
  } while (!hasRoom(bytes, network) && Date.now() < stalled)
  return true
}

/** The call whose response is being sent. */
export interface Paging {
  readonly client: MemberClient
  readonly options: CallOptions
  /** The caller's network, or null if it is unknown. */
  readonly network: string | null
  /** Whether the caller still waits for the rest of the response. */
  readonly wanted: () => boolean
}

/** Runs `send` and returns its response, as a stream if it is large. */
export async function respond(
  rpc: Rpc,
  send: () => Promise<Answer>,
  paging: Paging,
  form: Form,
): Promise<Performed> {
  const until = Date.now() + paging.options.timeoutMs
  for (;;) {
    const begun = begin(rpc, await send(), paging, form)
    if ('kind' in begun) return begun
    // A write has been done by then, but its caller does not know that.
    if (rpc.write || !(await roomComes(begun.bytes, begun.network, until))) {
      const error = rpc.write ? Errors.timeout() : Errors.tooManyRequests()
      return { kind: 'refused', error, unknown: rpc.write }
    }
  }
}

/** An answer found no room at the edge: its bytes, and its client's network. */
interface NoRoom {
  readonly bytes: number
  readonly network: string | null
}

/** Begins the answer; or returns how much room it needs, if there is none. */
function begin(
  rpc: Rpc,
  answer: Answer,
  { client, options, network, wanted }: Paging,
  form: Form,
): Performed | NoRoom {
  const error = errorOf(answer)
  if (error !== null) return { kind: 'refused', error, unknown: answer.unknown ?? false }
  const { next } = answer
  const body = answer.body ?? NOTHING
  const long = (first: Uint8Array, source: Source, length: number | null): Performed | NoRoom => {
    const caller = network ?? options.token ?? options.verified?.user ?? ''
    const stream = longAnswer(first, source, network, caller)
    return stream === null ? { bytes: first.length, network } : { kind: 'long', stream, length }
  }
  if (rpc.pages === null || !next || next.length === 0) {
    const message = form.whole(rpc, body)
    if (message.length < LONG_ANSWER_FROM_BYTES) return { kind: 'whole', message }
    return long(message, NO_MORE, message.length)
  }
  const paged = form.paged(rpc, rpc.pages)
  return long(paged.first(body), pages(paged, next, client, options, wanted), null)
}
