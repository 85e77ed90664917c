/**
 * Streams a large response at the pace of its client. The stream either completes or fails, and is
 * never silently truncated.
 */
import { EMPTY } from '../../base/bytes.ts'
import { STALLED_MS } from '../../base/memory-budget.ts'
import { Errors } from '../../errors/index.ts'
import {
  LONG_RESPONSE_CHUNK_BYTES,
  LONG_RESPONSE_MS,
  LONG_RESPONSE_OVERHEAD_BYTES,
  MAX_PAGE_BYTES,
  NEXT_PAGE_TIMEOUT_MS,
  PAGE_FIRST_HOLD_MS,
  PAGE_HOLD_MS,
  RESPONSE_COPIES,
} from '../../limits.ts'
import type { Account, Memory } from '../../ports.ts'
import { abortedResponseError } from './truncation.ts'

/** The largest page as JSON. Base64 needs four bytes for three. */
const PAGE_JSON_BYTES = Math.ceil((MAX_PAGE_BYTES * 4) / 3)
/** What a member in the same isolate needs to build a page. It charges the same account. */
const PAGE_BUILD_BYTES = RESPONSE_COPIES * MAX_PAGE_BYTES
const EVICTED = 'the client stopped reading, and other callers need the memory'

/** The rest of a response. */
export interface PageSource {
  /**
   * Returns the next bytes, or null at the end. Called once the client has read all earlier ones.
   */
  next(): Promise<Uint8Array | null>
  /** The size of the cursor for the next page, or 0 if `next` has no page to fetch. */
  readonly cursorBytes: number
  /** Asks the members to keep the history that later pages need. Never rejects. */
  hold(): Promise<void>
}

/** The memory account of a response's client. */
export interface AccountBudget {
  readonly memory: Memory
  readonly account: Account
}

/**
 * Returns the response as a stream, or null if it exceeds the account's memory share. The stream
 * holds one page at a time, and frees it before waiting for memory for the next page.
 *
 * The stream fails if the source fails, if it takes longer than LONG_RESPONSE_MS, or if the client
 * stalls while other callers need the memory. `admitted` is the number of bytes that the transport
 * already reserved for `first`. That amount is not checked against the budget again.
 */
export function longResponse(
  first: Uint8Array,
  admitted: number,
  source: PageSource,
  { memory, account }: AccountBudget,
): ReadableStream<Uint8Array> | null {
  const deadline = Date.now() + LONG_RESPONSE_MS
  const ended = new AbortController()
  let rest = first
  let isEvicted = false
  let controller: ReadableStreamDefaultController<Uint8Array> | null = null
  const reservation = memory.open(account, () => {
    isEvicted = true
    rest = EMPTY
  })
  const overhead = (): number => LONG_RESPONSE_OVERHEAD_BYTES + source.cursorBytes
  reservation.resize(admitted)
  if (!reservation.tryResize(overhead() + rest.length)) {
    reservation.release()
    return null
  }

  const end = (): void => {
    ended.abort()
    rest = EMPTY
    clearTimeout(firstHold)
    clearInterval(laterHolds)
    reservation.release()
  }
  const fail = (cause: unknown): void => {
    if (ended.signal.aborted) return
    end()
    controller?.error(abortedResponseError(cause))
  }
  const hold = (): void => {
    if (isEvicted) fail(EVICTED)
    else if (Date.now() >= deadline) fail(Errors.timeout())
    else void source.hold()
  }
  const firstHold = setTimeout(hold, PAGE_FIRST_HOLD_MS)
  const laterHolds = setInterval(hold, PAGE_HOLD_MS)

  /** Reserves memory for the next page before fetching it. */
  async function next(): Promise<Uint8Array | null> {
    if (source.cursorBytes === 0) return source.next()
    reservation.resize(overhead())
    // The client is waiting for the edge, so it is not stalled.
    const touching = setInterval(() => reservation.touch(), STALLED_MS / 5)
    try {
      const until = Date.now() + NEXT_PAGE_TIMEOUT_MS
      const bytes = overhead() + PAGE_JSON_BYTES
      if (!(await reservation.waitResize(bytes + PAGE_BUILD_BYTES, until, ended.signal)))
        throw Errors.tooManyRequests()
      reservation.resize(bytes)
      return await source.next()
    } finally {
      clearInterval(touching)
    }
  }

  async function pull(c: ReadableStreamDefaultController<Uint8Array>): Promise<void> {
    reservation.touch()
    while (rest.length === 0) {
      if (isEvicted) throw new Error(EVICTED)
      const bytes = await next()
      if (ended.signal.aborted) return
      if (bytes === null) {
        end()
        c.close()
        return
      }
      rest = bytes
      reservation.resize(overhead() + rest.length)
      reservation.touch()
    }
    // Copy the chunk. If the client stalls, a view would keep the whole page in memory.
    c.enqueue(new Uint8Array(rest.subarray(0, LONG_RESPONSE_CHUNK_BYTES)))
    rest =
      rest.length > LONG_RESPONSE_CHUNK_BYTES ? rest.subarray(LONG_RESPONSE_CHUNK_BYTES) : EMPTY
  }

  return new ReadableStream<Uint8Array>(
    {
      start(c) {
        controller = c
      },
      pull: (c) => pull(c).catch(fail),
      cancel: end,
    },
    { highWaterMark: 0 },
  )
}
