/** Watches that resume after a lost connection, without missing or repeating an event. */

import { invalid } from '../base/check.ts'
import {
  codeFromGoName,
  foreignResponseError,
  isRejection,
  QuorateError,
  serverError,
  toError,
} from '../base/errors.ts'
import type { Bytes, KeySpace, Range } from '../base/keys.ts'
import { withJSON } from '../base/stringify.ts'
import { abortable, after, backoff, sleep, stopwatch, timeoutError } from '../base/time.ts'
import type { Input } from '../base/wire.ts'
import type {
  Event,
  KeyValue,
  ResponseHeader,
  WatchCreateRequest,
  WatchResponse,
} from '../generated/messages.ts'
import { Watch } from '../generated/rpcs.ts'
import type { Caller } from '../transport/caller.ts'
import type { Listener } from '../transport/transport.ts'
import { type Entry, toEntry } from './entry.ts'
import { revisionOf } from './operations.ts'

/** A put or delete of one key. `entry` is the new entry, or null for a delete. */
export type Change = {
  readonly key: string
  readonly keyBytes: Uint8Array
  /** The revision of the change. */
  readonly revision: bigint
  /**
   * The entry before the change. Null if the key is new, the `previous` option was not set, or the
   * entry has been compacted.
   */
  readonly previous: Entry | null
} & (
  | { readonly type: 'put'; readonly entry: Entry }
  | { readonly type: 'delete'; readonly entry: null }
)

/** All changes from one or more complete revisions. */
export interface ChangeBatch {
  /** All changes up to this revision have been delivered. Resume from `revision + 1n`. */
  readonly revision: bigint
  /** The changes, in order. Empty if the batch only reports progress. */
  readonly changes: readonly Change[]
  /** The response header, with the ID and current revision of the member that sent the batch. */
  readonly header: ResponseHeader | undefined
}

/** Options for `q.watch`. */
export interface WatchOptions {
  /** Closes the watch when aborted. */
  readonly signal?: AbortSignal | undefined
  /**
   * The first revision to report, which may be in the past. By default, only new changes are
   * reported.
   */
  readonly startRevision?: bigint | undefined
  /** Reports only puts or only deletes. */
  readonly only?: 'put' | 'delete' | undefined
  /** Includes the previous entry in each change. */
  readonly previous?: boolean | undefined
}

/**
 * The maximum number of messages to buffer for a slow consumer. When the buffer is full, the stream
 * is closed, and the watch resumes after the consumer has caught up.
 */
const MAX_BUFFERED = 1000

/** Buffers a stream's messages until they are read. */
class MessageBuffer implements Listener<WatchResponse> {
  /** Closes the stream. */
  onFull = (): void => {}
  readonly #messages: WatchResponse[] = []
  #end: QuorateError | undefined
  #wake = (): void => {}

  onMessage(message: WatchResponse): void {
    if (this.#end !== undefined) return
    this.#messages.push(message)
    if (this.#messages.length >= MAX_BUFFERED) {
      this.onFull()
      this.onEnd(new QuorateError('UNAVAILABLE', 'the watch consumer is too slow'))
    }
    this.#wake()
  }

  onEnd(error: QuorateError): void {
    this.#end ??= error
    this.#wake()
  }

  /** Returns the next message. Throws the error that ended the stream, or the abort reason. */
  async next(signal: AbortSignal): Promise<WatchResponse> {
    for (;;) {
      signal.throwIfAborted()
      const message = this.#messages.shift()
      if (message !== undefined) return message
      if (this.#end !== undefined) throw this.#end
      await abortable(
        signal,
        new Promise<void>((resolve) => {
          this.#wake = resolve
        }),
      )
    }
  }
}

/** A batch of events. All events up to `revision` have been delivered. */
interface EventBatch {
  readonly revision: bigint
  readonly events: readonly Event[]
  readonly header: ResponseHeader | undefined
}

/** Reset the backoff if a stream stayed open for this many milliseconds. */
const STABLE_STREAM_MS = 5000

/**
 * Watches a range, opening a new stream whenever the current stream fails. Calls `onActive` when a
 * member has created the watch.
 */
async function* follow(
  caller: Caller,
  create: Input<WatchCreateRequest>,
  signal: AbortSignal,
  onActive: () => void,
): AsyncGenerator<EventBatch> {
  // Remember the client's latest revision. Otherwise a watch on a lagging member would start with
  // changes that this client has already seen.
  let { revision: seen, cluster } = caller
  let next = create.start_revision ?? 0n
  let isActive = false
  /** The client's timeout limits the start, and later each unbroken series of rejected logins. */
  let waited = stopwatch()
  for (let failures = 0; ; failures++) {
    let error: QuorateError
    let isCreated = false
    const streamAge = stopwatch()
    const buffer = new MessageBuffer()
    const request = { ...create, start_revision: next, progress_notify: true, fragment: true }
    const stream = await caller.open(Watch, { create_request: request }, signal, buffer)
    buffer.onFull = stream.close
    const cancelTimeout = after(caller.timeout / 2, () => buffer.onEnd(timeoutError()))
    try {
      let events: Event[] = []
      for (;;) {
        const message = await buffer.next(signal)
        const revision = revisionOf(message)
        if (message.canceled) throw watchCancelError(message)
        // Only the first message confirms the watch. Its revision is not a report of progress.
        if (message.created === isCreated) throw foreignResponseError(200)
        if (!isCreated) {
          cancelTimeout()
          const { cluster_id: id } = message.header as ResponseHeader
          if (id !== cluster) {
            caller.recordHeader(message)
            // The new cluster's revisions are unrelated, so the watch cannot resume.
            if (next && cluster)
              throw serverError('OUT_OF_RANGE', 'the cluster was replaced', 'clusterReplaced')
            cluster = id
            seen = 0n
          }
          next ||= revision > seen ? revision + 1n : seen + 1n
          isCreated = isActive = true
          onActive()
          continue
        }
        // Spreading into `push` would exceed the argument limit for a very large range.
        events = events.concat(message.events)
        // Wait for the rest of the revision. If the stream breaks, the whole revision is resent.
        if (message.fragment) continue
        // In a message with events, the header has the store's current revision, and more events up
        // to that revision may still follow. Track progress by the last event's revision instead,
        // even if the filter below drops every event.
        const lastRevision = events.at(-1)?.kv?.mod_revision ?? revision
        events = events.filter(({ kv }) => kv !== undefined && kv.mod_revision >= next)
        if (lastRevision >= next) next = lastRevision + 1n
        yield { revision: next - 1n, events, header: message.header }
        events = []
      }
    } catch (thrown) {
      if (signal.aborted) return
      error = toError(thrown)
    } finally {
      cancelTimeout()
      stream.close()
    }
    if (error.reason === 'compacted' || error.reason === 'clusterReplaced') throw error
    if (isCreated || (isActive && !isRejection(error))) waited = stopwatch()
    // A restore also deletes the old cluster. The next attempt shows whether there is a new one.
    const mayBeReplaced = isCreated && error.reason === 'clusterDeleted'
    if (!(mayBeReplaced || stream.shouldRetry(error)) || waited() >= caller.timeout) throw error
    if (streamAge() > STABLE_STREAM_MS) failures = 0
    await sleep(backoff(failures, error), signal)
  }
}

const COMPACTED = 'etcdserver: mvcc: required revision has been compacted'

/** Returns the error for a canceled watch. `cancel_reason` is a gRPC error formatted as text. */
function watchCancelError({ compact_revision, cancel_reason }: WatchResponse): QuorateError {
  if (compact_revision > 0n)
    return new QuorateError('OUT_OF_RANGE', COMPACTED, {
      reason: 'compacted',
      compactRevision: compact_revision,
    })
  // The store rejects a request, such as one for an empty range, without a code.
  if (cancel_reason.startsWith('mvcc: ')) return serverError('INVALID_ARGUMENT', cancel_reason)
  const [, code = 'Unavailable', text = cancel_reason] =
    /code = (\w+) desc = (.*)/.exec(cancel_reason) ?? []
  return serverError(codeFromGoName(code), text)
}

/** Starts a watch, and resolves when it is active or has been closed. */
export function startWatch(
  caller: Caller,
  space: KeySpace,
  keys: Bytes | Range,
  options: WatchOptions,
): Promise<Watcher> {
  return new Promise((resolve, reject) => {
    const onStart = (error?: unknown): void => (error ? reject(error) : resolve(watcher))
    const watcher = new Watcher(caller, space, keys, options, onStart)
  })
}

/**
 * An async iterable of changes in revision order, from `await q.watch()`. It allows one loop, and a
 * second one throws a `TypeError`. The loop ends when the watcher is closed or its signal is
 * aborted. It continues through any outage, and throws a `QuorateError` in these cases:
 *
 * - The cluster rejects the client, for example because its permission was revoked.
 * - Changes that were not yet delivered may have been compacted. The code is `OUT_OF_RANGE`, and
 *   `compactRevision` is the oldest available revision.
 * - The cluster was replaced, for example by a restore. The code is `OUT_OF_RANGE`.
 */
export class Watcher implements AsyncIterable<Change> {
  readonly #space: KeySpace
  readonly #controller = new AbortController()
  readonly #batches: AsyncGenerator<EventBatch>
  /** The next batch. It is prefetched, so that the watch starts before iteration does. */
  #next: Promise<IteratorResult<EventBatch, void>>
  #hasLoop = false

  constructor(
    caller: Caller,
    space: KeySpace,
    keys: Bytes | Range,
    options: WatchOptions,
    onStart: (error?: unknown) => void,
  ) {
    this.#space = space
    const { signal, startRevision, only, previous = false } = options
    const closed = this.#controller.signal
    closed.addEventListener(
      'abort',
      caller.onClose(() => this.close()),
    )
    if (signal?.aborted) this.close()
    else signal?.addEventListener('abort', () => this.close(), { once: true, signal: closed })
    const create = {
      ...space.range(keys),
      start_revision: startRevision,
      prev_kv: previous,
      filters: only && [only === 'put' ? ('NODELETE' as const) : ('NOPUT' as const)],
    }
    this.#batches = follow(caller, create, closed, onStart)
    this.#next = this.#batches.next()
    this.#next.then(
      () => onStart(),
      (error: unknown) => {
        this.close()
        onStart(error)
      },
    )
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<Change> {
    for await (const { changes } of this.batches()) yield* changes
  }

  /**
   * Iterates over batches instead of single changes. The changes of one revision are always in the
   * same batch. Save a batch's `revision` to resume later with `startRevision: revision + 1n`.
   *
   * ```ts
   * const watcher = await q.watch({ prefix: 'flags/' })
   * for await (const { revision, changes } of watcher.batches())
   *   console.log(changes.length, 'changes up to', revision)
   * ```
   */
  async *batches(): AsyncGenerator<ChangeBatch> {
    if (this.#hasLoop) invalid('watch: a watch allows only one loop. Start one watch per loop')
    this.#hasLoop = true
    try {
      for (;;) {
        const { done, value } = await this.#next
        if (done) return
        this.#next = this.#batches.next()
        this.#next.catch(() => {})
        const changes = value.events.map((event) => toChange(this.#space, event))
        const { revision, header } = value
        yield withJSON({ revision, changes, header })
      }
    } finally {
      this.close()
    }
  }

  /**
   * Stops the watch. Leaving a `for await` loop over the watcher also stops it.
   *
   * ```ts
   * const watcher = await q.watch('flags/dark')
   * setTimeout(() => watcher.close(), 60_000)
   * ```
   */
  close(): void {
    this.#controller.abort()
  }

  [Symbol.dispose](): void {
    this.close()
  }
}

export function toChange(space: KeySpace, { type, kv, prev_kv }: Event): Change {
  const entry = toEntry(space, kv as KeyValue)
  const previous = prev_kv === undefined ? null : toEntry(space, prev_kv)
  const { key, keyBytes, revision } = entry
  const common = { key, keyBytes, revision, previous }
  return withJSON<Change>(
    type === 'PUT' ? { ...common, type: 'put', entry } : { ...common, type: 'delete', entry: null },
  )
}
