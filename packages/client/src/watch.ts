/** Watches that outlive their connections: none is deaf, nothing is missed, nothing comes twice. */
import type { Caller } from './caller.ts'
import { Entry } from './entry.ts'
import { cancellationError, codeFromGoName, QuorateError, serverError, toError } from './errors.ts'
import type {
  Event,
  KeyValue,
  ResponseHeader,
  WatchCreateRequest,
  WatchResponse,
} from './generated/messages.ts'
import type { Bytes, KeySpace, Range } from './keys.ts'
import { revisionOf } from './operations.ts'
import { Watch } from './rpc.ts'
import { backoff, pause, stopwatch, unless } from './time.ts'
import type { Listener } from './transport.ts'
import type { Input } from './wire.ts'

/** A key was put or deleted. */
export type Change = {
  readonly key: string
  readonly keyBytes: Uint8Array
  /** The revision that changed it. */
  readonly revision: bigint
  /** What was there before, if that was asked for and history still has it; else null. */
  readonly previous: Entry | null
} & (
  | { readonly type: 'put'; readonly entry: Entry }
  | { readonly type: 'delete'; readonly entry: null }
)

/** All changes of one or several revisions. */
export interface Changes {
  /** Everything up to this revision has been told: a watch from the next one on goes on here. */
  readonly revision: bigint
  /** Empty: nothing has changed up to there. */
  readonly changes: readonly Change[]
  /** The member that tells, and the revision that it had reached by then. */
  readonly header: ResponseHeader | undefined
}

export interface WatchOptions {
  /** Ends the watch. */
  readonly signal?: AbortSignal | undefined
  /** The first revision to be told of, past ones too. Without it: all that comes from now on. */
  readonly startRevision?: bigint | undefined
  /** Only these changes. */
  readonly only?: 'put' | 'delete' | undefined
  /** Tell what was there before, too. */
  readonly previous?: boolean | undefined
}

/**
 * Messages that wait for a slow reader. Beyond, the stream is closed, and resumed when it is time.
 */
const MOST_WAITING = 1000

/** Guards what a stream has said and nobody has read yet. */
class Inbox implements Listener<WatchResponse> {
  /** Closes the stream. */
  onFull = (): void => {}
  readonly #messages: WatchResponse[] = []
  #end: QuorateError | undefined
  #wake = (): void => {}

  onMessage(message: WatchResponse): void {
    if (this.#end !== undefined) return
    this.#messages.push(message)
    if (this.#messages.length >= MOST_WAITING) {
      this.onFull()
      this.onEnd(new QuorateError('UNAVAILABLE', 'the reader of a watch is slow'))
    }
    this.#wake()
  }

  onEnd(why: QuorateError): void {
    this.#end ??= why
    this.#wake()
  }

  /** Throws why the stream has ended, or that the signal was aborted. */
  async next(signal: AbortSignal): Promise<WatchResponse> {
    for (;;) {
      signal.throwIfAborted()
      const message = this.#messages.shift()
      if (message !== undefined) return message
      if (this.#end !== undefined) throw this.#end
      await unless(
        signal,
        new Promise<void>((resolve) => {
          this.#wake = resolve
        }),
      )
    }
  }
}

/** Events, and the revision up to which all have been told. */
interface Told {
  readonly revision: bigint
  readonly events: readonly Event[]
  readonly header: ResponseHeader | undefined
}

/** A stream that lasted so long was no failure. */
const GOOD_STREAM_MS = 5000

/**
 * Follows a range over as many streams as it takes. `onCreated` hears the revision behind which the
 * watch began.
 */
async function* follow(
  caller: Caller,
  create: Input<WatchCreateRequest>,
  signal: AbortSignal,
  onCreated: (revision: bigint) => void,
): AsyncGenerator<Told> {
  // A member that is behind would begin with what this client has seen already.
  let { revision: seen, cluster } = caller
  const age = stopwatch()
  let next = create.start_revision ?? 0n
  let isCreated = false
  for (let failures = 0; ; failures++) {
    const streamAge = stopwatch()
    const inbox = new Inbox()
    const request = { ...create, start_revision: next, progress_notify: true, fragment: true }
    const stream = await caller.open(Watch, { create_request: request }, signal, inbox)
    inbox.onFull = stream.close
    try {
      let events: Event[] = []
      for (;;) {
        const message = await inbox.next(signal)
        const revision = revisionOf(message)
        if (message.canceled) throw rejectionOf(message)
        if (message.created) {
          const { cluster_id: id } = message.header as ResponseHeader
          if (id !== cluster) {
            caller.recordHeader(message)
            // Its revisions are others: nobody can tell what has changed in between.
            if (next && cluster) throw new QuorateError('OUT_OF_RANGE', 'the cluster was replaced')
            cluster = id
            seen = 0n
          }
          if (next === 0n) next = revision + 1n
          if (!isCreated && create.start_revision === undefined && next <= seen) next = seen + 1n
          if (!isCreated) onCreated(next - 1n)
          isCreated = true
          continue
        }
        // Not pushed: a function takes no hundred thousand arguments, and a range has more keys.
        events = events.concat(message.events)
        // The rest of the revision comes next; if the stream breaks, all of it comes again.
        if (message.fragment) continue
        // The revision of a message with events is the store's: more may follow up to there, even
        // where all of these are too old to be told.
        const told = events.at(-1)?.kv?.mod_revision ?? revision
        events = events.filter(({ kv }) => kv !== undefined && kv.mod_revision >= next)
        if (told >= next) next = told + 1n
        yield { revision: next - 1n, events, header: message.header }
        events = []
      }
    } catch (thrown) {
      if (signal.aborted) return
      const error = toError(thrown)
      const isHopeless = !isCreated && age() >= caller.timeout
      if (isHopeless || !stream.shouldRetry(error)) throw error
    } finally {
      stream.close()
    }
    if (streamAge() > GOOD_STREAM_MS) failures = 0
    await pause(backoff(failures), signal)
  }
}

const COMPACTED = 'etcdserver: mvcc: required revision has been compacted'

/** Why the cluster has cancelled a watch. Its reason is an error of gRPC's, as a text. */
function rejectionOf({ compact_revision, cancel_reason }: WatchResponse): QuorateError {
  if (compact_revision > 0n)
    return new QuorateError('OUT_OF_RANGE', COMPACTED, {
      reason: 'compacted',
      compactRevision: compact_revision,
    })
  const [, code = 'Unavailable', text = cancel_reason] =
    /code = (\w+) desc = (.*)/.exec(cancel_reason) ?? []
  return serverError(codeFromGoName(code), text)
}

/**
 * Changes of keys, one after the other. It ends when it is closed or its signal is aborted, and
 * throws a QuorateError where there is no point in going on: the keys may not be read, history was
 * compacted beyond what is still to be told (`compactRevision` says where it begins), or another
 * cluster has taken the place of this one, as after a restore.
 */
export class Watcher implements AsyncIterable<Change> {
  /**
   * Resolves when the cluster watches, with the revision behind which it tells of everything.
   */
  readonly started: Promise<bigint>
  readonly #space: KeySpace
  readonly #controller = new AbortController()
  readonly #told: AsyncGenerator<Told>
  /** What comes next. It is asked for before anybody wants it, so that the watch begins at once. */
  #next: Promise<IteratorResult<Told, void>>

  constructor(caller: Caller, space: KeySpace, keys: Bytes | Range, options: WatchOptions) {
    this.#space = space
    const { signal, startRevision, only, previous = false } = options
    const own = this.#controller.signal
    if (signal?.aborted) this.close()
    else signal?.addEventListener('abort', () => this.close(), { once: true, signal: own })
    own.addEventListener(
      'abort',
      caller.onClose(() => this.close()),
    )
    const create = {
      ...space.range(keys),
      start_revision: startRevision,
      prev_kv: previous,
      filters: only && [only === 'put' ? ('NODELETE' as const) : ('NOPUT' as const)],
    }
    let onCreated = (_: bigint): void => {}
    this.#told = follow(caller, create, own, (revision) => onCreated(revision))
    this.#next = this.#told.next()
    this.started = new Promise((resolve, reject) => {
      onCreated = resolve
      this.#next.then(() => reject(cancellationError(own.reason)), reject)
    })
    // Both may be of no interest to anybody.
    this.started.catch(() => {})
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<Change> {
    for await (const { changes } of this.batches()) yield* changes
  }

  /**
   * The same changes, those of one revision together, with the revision up to which all is told:
   * for who writes it down, to go on from there another time.
   *
   * ```ts
   * for await (const { revision, changes } of q.watch({ prefix: 'flags/' }).batches())
   *   console.log(changes.length, 'changes up to', revision)
   * ```
   */
  async *batches(): AsyncGenerator<Changes> {
    try {
      for (;;) {
        const { done, value } = await this.#next
        if (done) return
        this.#next = this.#told.next()
        this.#next.catch(() => {})
        const changes = value.events.map((event) => changeOf(this.#space, event))
        const { revision, header } = value
        yield { revision, changes, header }
      }
    } finally {
      this.close()
    }
  }

  /**
   * Ends the watch; so does leaving its loop.
   *
   * ```ts
   * const watcher = q.watch('flags/dark')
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

function changeOf(space: KeySpace, { type, kv, prev_kv }: Event): Change {
  const entry = new Entry(space, kv as KeyValue)
  const previous = prev_kv === undefined ? null : new Entry(space, prev_kv)
  const { key, keyBytes, revision } = entry
  const what = { key, keyBytes, revision, previous }
  return type === 'PUT' ? { ...what, type: 'put', entry } : { ...what, type: 'delete', entry: null }
}
