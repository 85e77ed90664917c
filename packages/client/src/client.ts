import { AdaptiveTransport } from './adaptive.ts'
import { BindingTransport, isBinding, scopeOfBinding } from './binding.ts'
import { Cached } from './cached.ts'
import type { ReadOptions } from './caller.ts'
import { Caller, type CallOptions, type Credentials, isWorker, type Scope } from './caller.ts'
import {
  BOOLEAN,
  BYTES,
  CALL,
  CALL_OPTIONS,
  check,
  copyOf,
  DELETE,
  DURATION,
  FUNCTION,
  GET,
  GET_ALL,
  integer,
  invalid,
  is,
  isPlain,
  KEYS,
  listOf,
  matching,
  message,
  object,
  oneOf,
  optional,
  PLAIN,
  PUT,
  RANGE,
  REVISION,
  SIGNAL,
  STRING,
  settings,
} from './check.ts'
import { Election } from './election.ts'
import { Getting } from './entry.ts'
import { QuorateError } from './errors.ts'
import { HTTPTransport } from './http.ts'
import { type Bytes, KeySpace, type Range, toBytes } from './keys.ts'
import { DEFAULT_TTL, grant, type Lease } from './lease.ts'
import { Listing, type ListOptions } from './list.ts'
import { Mirror, type MirrorOptions } from './mirror.ts'
import * as op from './operations.ts'
import { type Held, HOLD_OPTIONS, type HoldOptions, hold } from './queue.ts'
import { Compact, DeleteRange, Put, Range as RangeCall, Txn } from './rpc.ts'
import type { CachedOptions } from './snapshot.ts'
import type { Draft } from './stm.ts'
import type { Platform } from './streams.ts'
import { CONDITION, type ConditionArguments, Transaction } from './transaction.ts'
import type { Binding, Listener, Place, Stream, Transport } from './transport.ts'
import { Watcher, type WatchOptions } from './watch.ts'
import type { Fields, Input, Rpc } from './wire.ts'

export interface ConnectOptions extends Credentials, Platform {
  /** Where the cluster answers. */
  readonly url?: string | undefined
  /** Several such places of one cluster: where one fails the next is asked, and stays the first. */
  readonly urls?: readonly string[] | undefined
  /**
   * Whether calls and watches share one WebSocket (to Quorate alone). True: from the first call on,
   * until `close()`. False: never. Without it: as long as there are many calls, and never in a
   * Worker, where a WebSocket belongs to one request; a Durable Object may say true.
   */
  readonly session?: boolean | undefined
  /** One of the clusters of a deployment of Quorate, by its name. */
  readonly cluster?: string | undefined
  /**
   * Added to every key that is sent, and removed from every key that is returned. `undefined` is a
   * TypeError, so that a missing setting cannot expose all keys.
   */
  readonly prefix?: Bytes
  /** Milliseconds that a call may take with all its tries: 15,000. */
  readonly timeout?: number | undefined
  /**
   * Milliseconds of silence after which a watch asks whether the cluster is still there: 30,000. If
   * nothing comes in a third of that, it goes on elsewhere.
   */
  readonly heartbeat?: number | undefined
}

/** What writes take. */
export interface WriteOptions extends CallOptions {
  /**
   * It is done only where this is true, else refused with `FAILED_PRECONDITION`: `lock.guard()`, or
   * what `op.compare` makes.
   */
  readonly if?: op.Condition | undefined
}

/** Chooses keys, for those who know it from `etcd3`: `q.getAll().prefix('flags/')`. */
export interface Choice<Result, Options> {
  /** All that begin so. */
  prefix(prefix: Bytes, options?: Options): Result
  /** From one key up to another, which is not one of them. */
  range(from: Bytes, to?: Bytes, options?: Options): Result
  /** All that the client sees. */
  all(options?: Options): Result
}

const RPCS = { range: RangeCall, put: Put, delete_range: DeleteRange, txn: Txn } as const

const READ = {
  ...CALL,
  consistency: oneOf('linearizable', 'sequential', 'serializable'),
  minRevision: REVISION,
}
const WRITE = { ...CALL, if: CONDITION }
const GET_OPTIONS = settings({ ...GET, ...READ })
const GET_ALL_OPTIONS = settings({ ...GET_ALL, ...READ })
const LIST_OPTIONS = settings({ ...GET, pageSize: integer(1), keysOnly: BOOLEAN, ...READ })
const PUT_OPTIONS = settings({ ...PUT, ...WRITE })
const DELETE_OPTIONS = settings({ ...DELETE, ...WRITE })
const WATCH_OPTIONS = settings({
  signal: SIGNAL,
  startRevision: REVISION,
  only: oneOf('put', 'delete'),
  previous: BOOLEAN,
})
const LISTENER = is(
  'an object with onMessage and onEnd',
  (value) => typeof value?.onMessage === 'function' && typeof value.onEnd === 'function',
)
const RPC = is('an RPC from @quorate/client/rpc', (rpc) => rpc?.path && rpc.request)

/** A cluster, as far as its prefix lets one see. `connect` makes it. */
export class Client {
  readonly #caller: Caller
  readonly #space: KeySpace

  constructor(caller: Caller, space: KeySpace) {
    this.#caller = caller
    this.#space = space
  }

  /** The newest revision that this client has heard of. */
  get revision(): bigint {
    return this.#caller.revision
  }

  /**
   * Reads a key.
   *
   * ```ts
   * const flag = await q.get('flags/dark') // null, or { value, text(), json(), revision, … }
   * const limits = await q.get('limits').json<Limits>()
   * ```
   */
  get(key: Bytes, options: op.GetOptions & ReadOptions = {}): Getting {
    return new Getting((resolve) => {
      check('get', arguments, { key: BYTES, options: GET_OPTIONS })
      resolve(this.#read(op.get(key, { revision: options.revision }), options))
    })
  }

  /**
   * Reads several keys in one call.
   *
   * ```ts
   * for (const flag of await q.getAll({ prefix: 'flags/' })) console.log(flag.key, flag.text())
   * ```
   */
  getAll(keys: Range, options?: op.GetAllOptions & ReadOptions): Promise<op.Entries>
  getAll(): Choice<Promise<op.Entries>, op.GetAllOptions & ReadOptions>
  getAll(keys?: Range, options: op.GetAllOptions & ReadOptions = {}): unknown {
    if (arguments.length === 0) return choice('getAll', this.getAll.bind(this))
    return rejecting(() => {
      check('getAll', arguments, { keys: RANGE, options: GET_ALL_OPTIONS })
      const { signal, timeout, consistency, minRevision, ...own } = options
      return this.#read(op.getAll(keys as Range, own), options)
    })
  }

  /**
   * Reads keys page by page, however many there are, all as of one revision.
   *
   * ```ts
   * for await (const user of q.list({ prefix: 'users/' })) await visit(user.json())
   * for await (const page of q.list({ prefix: 'users/' }, { pageSize: 100 }).pages())
   *   console.log(page.length)
   * ```
   */
  list(keys: Range, options: ListOptions = {}): Listing {
    check('list', arguments, { keys: RANGE, options: LIST_OPTIONS })
    return new Listing(this.#caller, this.#space, copyOf(keys), options)
  }

  /**
   * Counts keys.
   *
   * ```ts
   * const rooms = await q.count({ prefix: 'rooms/' })
   * ```
   */
  async count(keys: Range, options: op.GetOptions & ReadOptions = {}): Promise<number> {
    check('count', arguments, { keys: RANGE, options: GET_OPTIONS })
    return this.#read(op.count(keys, { revision: options.revision }), options)
  }

  /**
   * Puts a key.
   *
   * ```ts
   * const { revision } = await q.put('flags/dark', 'on')
   * ```
   */
  put(key: Bytes, value: Bytes, options?: op.PutOptions & WriteOptions): Promise<op.PutResult>
  put(key: Bytes): {
    value(value: Bytes, options?: op.PutOptions & WriteOptions): Promise<op.PutResult>
  }
  put(key: Bytes, value?: Bytes, options: op.PutOptions & WriteOptions = {}): unknown {
    if (arguments.length === 1) {
      BYTES(key, 'put: key')
      return builder('put', {
        value: (value: Bytes, options?: object) => this.put(key, value, options),
      })
    }
    return rejecting(() => {
      check('put', arguments, { key: BYTES, value: BYTES, options: PUT_OPTIONS })
      const { lease, previous } = options
      return this.#write(op.put(key, value as Bytes, { lease, previous }), options)
    })
  }

  /**
   * Deletes one key, or a range. An object is read as a range, so check that a key from untrusted
   * input is a string. A range that covers all keys needs the option `all`.
   *
   * ```ts
   * const { deleted } = await q.delete('flags/dark')
   * await q.delete({ prefix: 'tmp/' })
   * await q.delete({ prefix: '' }, { all: true })
   * ```
   */
  delete(keys: Bytes | Range, options?: op.DeleteOptions & WriteOptions): Promise<op.DeleteResult>
  delete(): Choice<Promise<op.DeleteResult>, op.DeleteOptions & WriteOptions>
  delete(keys?: Bytes | Range, options: op.DeleteOptions & WriteOptions = {}): unknown {
    if (arguments.length === 0) return choice('delete', this.delete.bind(this), { all: true })
    return rejecting(() => {
      check('delete', arguments, { keys: KEYS, options: DELETE_OPTIONS })
      const { previous, all } = options
      return this.#write(op.delete(keys as Bytes | Range, { previous, all }), options)
    })
  }

  /**
   * Begins a transaction with a condition.
   *
   * ```ts
   * const { succeeded } = await q
   *   .if('rooms/12', 'version', '==', 0) // nobody has it
   *   .then(op.put('rooms/12', 'ann'))
   *   .commit()
   * ```
   */
  if(...condition: ConditionArguments): Transaction {
    return this.txn().and(...condition)
  }

  /**
   * Begins a transaction: several operations at one revision.
   *
   * ```ts
   * await q.txn().then(op.put('a', '1'), op.delete('b')).commit()
   * ```
   */
  txn(): Transaction {
    check('txn', arguments, {})
    return new Transaction((operation, options) => this.#run(operation, options), [], [], [])
  }

  /**
   * Tells of every change, from now on or from a revision of the past, whatever becomes of
   * connections and members meanwhile.
   *
   * ```ts
   * for await (const { key, entry } of q.watch({ prefix: 'flags/' })) {
   *   if (entry === null) flags.delete(key)
   *   else flags.set(key, entry.text())
   * }
   * ```
   */
  watch(keys: Bytes | Range, options?: WatchOptions): Watcher
  watch(): Choice<Watcher, WatchOptions>
  watch(keys?: Bytes | Range, options: WatchOptions = {}): unknown {
    if (arguments.length === 0) return choice('watch', this.watch.bind(this))
    check('watch', arguments, { keys: KEYS, options: WATCH_OPTIONS })
    return new Watcher(this.#caller, this.#space, keys as Bytes | Range, options)
  }

  /**
   * A copy of all keys of a prefix in memory that follows the cluster: reading it takes no time,
   * and it is some milliseconds old.
   *
   * ```ts
   * const flags = await q.mirror('flags/')
   * flags.get('flags/dark')?.text()
   * ```
   */
  async mirror(prefix: Bytes, options: MirrorOptions = {}): Promise<Mirror> {
    check('mirror', arguments, {
      prefix: BYTES,
      options: settings({ signal: SIGNAL, onChange: FUNCTION }),
    })
    const mirror = new Mirror(this.#caller, this.#space, prefix, options)
    await mirror.load()
    void mirror.follow()
    return mirror
  }

  /**
   * A lease that is kept alive until it is revoked. Keys put with it go with it, `ttl` seconds
   * after its owner is gone at the latest.
   *
   * ```ts
   * await using lease = await q.lease(10)
   * await q.put(`servers/${host}`, url, { lease })
   * ```
   */
  async lease(ttl = DEFAULT_TTL, options?: CallOptions): Promise<Lease> {
    check('lease', arguments, { ttl: optional(integer(1)), options: CALL_OPTIONS })
    return grant(this.#caller, ttl, options)
  }

  /**
   * A prefix that is read very often, such as flags: answered out of memory, and asked for anew
   * before it is too old.
   *
   * ```ts
   * const flags = q.cached('flags/', { maxStale: 5000 })
   * if ((await flags.get('flags/dark').text()) === 'on') render()
   * ```
   */
  cached(prefix: Bytes, options: CachedOptions): Cached {
    check('cached', arguments, {
      prefix: BYTES,
      options: settings({ maxStale: DURATION, shared: matching('a non-empty string', /./s) }),
    })
    DURATION(options?.maxStale, 'cached: options.maxStale')
    return new Cached(this.#caller, this.#space, prefix, options)
  }

  /**
   * Waits for a lock, and holds it until it is released.
   *
   * ```ts
   * await using lock = await q.lock('report')
   * await q.put('report', await write(lock.lost), { if: lock.guard() })
   * ```
   */
  async lock(name: Bytes, options: HoldOptions = {}): Promise<Held> {
    check('lock', arguments, { name: BYTES, options: HOLD_OPTIONS })
    return hold(this.#caller, this.#space.within(name), '', options, true) as Promise<Held>
  }

  /**
   * Takes a lock if nobody has it, and does not wait: null if somebody has.
   *
   * ```ts
   * await using lock = await q.tryLock('nightly')
   * if (lock !== null) await nightly(lock)
   * ```
   */
  async tryLock(name: Bytes, options: HoldOptions = {}): Promise<Held | null> {
    check('tryLock', arguments, { name: BYTES, options: HOLD_OPTIONS })
    return hold(this.#caller, this.#space.within(name), '', options, false)
  }

  /**
   * Candidates of whom one leads.
   *
   * ```ts
   * await using lead = await q.election('scheduler').campaign('me')
   * ```
   */
  election(name: Bytes): Election {
    check('election', arguments, { name: BYTES })
    return new Election(this.#caller, this.#space.within(name))
  }

  /**
   * A transaction as code: it runs again until nothing that it reads has changed meanwhile.
   *
   * ```ts
   * await q.stm(async (tx) => {
   *   const stock = Number((await tx.get('stock'))?.text() ?? 0)
   *   if (stock > 0) tx.put('stock', String(stock - 1))
   * })
   * ```
   */
  async stm<T>(work: (tx: Draft) => T | Promise<T>, options: CallOptions = {}): Promise<T> {
    check('stm', arguments, { work: FUNCTION, options: CALL_OPTIONS })
    const { stm } = await import('./later.ts')
    return stm(this.#caller, this.#space, work, options)
  }

  /**
   * Forgets all older versions of keys, up to this revision.
   *
   * ```ts
   * await q.compact(q.revision)
   * ```
   */
  async compact(
    revision: bigint,
    options: CallOptions & { readonly physical?: boolean | undefined } = {},
  ): Promise<void> {
    check('compact', arguments, {
      revision: REVISION,
      options: settings({ physical: BOOLEAN, ...CALL }),
    })
    const { physical = false } = options
    await this.#caller.call(Compact, { revision, physical }, options)
  }

  /**
   * The same cluster, seen through a prefix.
   *
   * ```ts
   * const flags = q.namespace('flags/')
   * await flags.put('dark', 'on') // the key is flags/dark
   * ```
   */
  namespace(prefix: Bytes): Client {
    check('namespace', arguments, { prefix: BYTES })
    return new Client(this.#caller, this.#space.within(prefix))
  }

  /**
   * One of etcd's RPCs as it is, with whole keys: for what has no method here.
   *
   * ```ts
   * import { MemberList } from '@quorate/client/rpc'
   * const { members } = await q.call(MemberList, {})
   * ```
   */
  async call<Request, Response>(
    rpc: Rpc<Request, Response>,
    request: Input<Request>,
    options?: CallOptions,
  ): Promise<Response> {
    const fields = message(rpc?.request as Fields)
    check('call', arguments, { rpc: RPC, request: fields, options: CALL_OPTIONS })
    return this.#caller.call(rpc, request, options)
  }

  /**
   * One of etcd's streams as it is, such as a snapshot's. It begins once, and ends with its
   * connection.
   */
  async open<Request, Response>(
    rpc: Rpc<Request, Response>,
    request: Input<Request>,
    signal: AbortSignal,
    listener: Listener<Response>,
  ): Promise<Stream<Request>> {
    const fields = message(rpc?.request as Fields)
    check('open', arguments, { rpc: RPC, request: fields, signal: SIGNAL, listener: LISTENER })
    const { send, close } = await this.#caller.open(rpc, request, signal, listener)
    const checked = (next: Input<Request>): void => {
      fields(next, 'send: request')
      send?.(next)
    }
    return { send: send && checked, close }
  }

  /**
   * Ends what is open: watches, mirrors, the session; and keeps leases alive no longer, so locks
   * are lost. Only who has any of these needs it.
   */
  close(): void {
    this.#caller.close()
  }

  [Symbol.dispose](): void {
    this.close()
  }

  async #run<T>(operation: op.Operation<T>, options?: CallOptions): Promise<T> {
    const rpc: Rpc<never, never> = RPCS[operation.kind] as never
    const response = await this.#caller.call(rpc, operation.request(this.#space) as never, options)
    return operation.result(this.#space, response)
  }

  async #read<T>(operation: op.Operation<T>, options: ReadOptions): Promise<T> {
    const { consistency, signal, timeout = this.#caller.timeout } = options
    const { minRevision = consistency === 'sequential' ? this.revision : undefined } = options
    const mayBeStale = minRevision !== undefined || consistency === 'serializable'
    if (consistency === 'linearizable' || !mayBeStale) return this.#run(operation, options)
    const request = { ...operation.request(this.#space), serializable: true }
    const context = { signal, timeout: minRevision ? timeout / 2 : timeout }
    let response = await this.#caller
      .call(RangeCall, request, { ...context, minRevision })
      .catch((error: QuorateError) => {
        // Another cluster may have taken the place of this one, and never come so far.
        if (minRevision && error.retryable) return {}
        throw error
      })
    // Quorate has waited for that revision. A member of an etcd may be behind.
    if (minRevision && op.revisionOf(response) < minRevision)
      response = await this.#caller.call(RangeCall, { ...request, serializable: false }, context)
    return operation.result(this.#space, response as never)
  }

  async #write<T>(operation: op.Operation<T>, options: WriteOptions): Promise<T> {
    if (options.if === undefined) return this.#run(operation, options)
    const { succeeded, results } = await this.#run(this.if(options.if).then(operation), options)
    if (succeeded) return results[0]
    throw new QuorateError('FAILED_PRECONDITION', 'the condition of the write is not true')
  }
}

/** Turns an exception into a rejection, for overloaded methods that cannot be `async`. */
async function rejecting<T>(run: () => Promise<T>): Promise<T> {
  return run()
}

/** The first half of a chained call. Awaiting it is an error, because nothing was sent. */
function builder<Methods extends object>(method: string, methods: Methods): Methods {
  const then = () =>
    invalid(
      `${method}: missing argument. Pass it, or call .${Object.keys(methods).join('(), .')}()`,
    )
  return { ...methods, then }
}

/** `forAll`: the options that calling `all()` implies. */
function choice(
  method: string,
  choose: (keys: Range, options?: object) => unknown,
  forAll?: object,
): Choice<unknown, object> {
  return builder<Choice<unknown, object>>(method, {
    prefix: (prefix, options) => choose({ prefix }, options),
    // `range(from, undefined)` is an error, not an open end.
    range: (from, ...rest) =>
      choose((rest.length === 0 ? { from } : { from, to: rest[0] }) as Range, rest[1]),
    all: (options = {}) => {
      PLAIN(options, `${method}: options`)
      return choose({ prefix: '' }, { ...options, ...forAll })
    },
  })
}

/** What `connect` takes beside a binding, which says by itself where and as whom calls are made. */
export interface BindingOptions extends Pick<ConnectOptions, 'prefix' | 'timeout' | 'heartbeat'> {
  /** `request.cf`: the member nearest to it is asked first. Without it the leader is. */
  readonly near?: Place | undefined
}

const CLIENT = {
  prefix: BYTES,
  timeout: DURATION,
  heartbeat: is('milliseconds > 0', (value) => typeof value === 'number' && value > 0),
}
/** A page may use a path on its own origin. */
const ENDPOINT = matching('an http(s) URL', /^(https?:\/\/[^/]|\/)/i)
const CONNECT_OPTIONS = object(
  {
    url: ENDPOINT,
    urls: listOf(ENDPOINT),
    cluster: matching('a name of a-z, 0-9 and -', /^[a-z0-9-]{1,63}$/),
    username: STRING,
    password: STRING,
    token: is('a string or function', (value) => /string|function/.test(typeof value)),
    session: BOOLEAN,
    fetch: FUNCTION,
    WebSocket: FUNCTION,
    ...CLIENT,
  },
  'prefix',
)
const BINDING_OPTIONS = optional(
  object({ ...CLIENT, near: is('request.cf', (cf) => cf && typeof cf === 'object') }, 'prefix'),
)
const TARGET = is(
  '{ url } or a binding declared in the Wrangler configuration',
  (value) => isBinding(value) || isPlain(value),
)

/**
 * A client of the cluster at `url`, or behind a binding. Nothing is sent before the first call, so
 * it may stand at the top of a module, in a Worker too.
 *
 * ```ts
 * const q = connect({ url: 'http://127.0.0.1:2379' })
 * await q.put('flags/dark', 'on')
 * ```
 */
export function connect(options: ConnectOptions): Client
export function connect(binding: Binding, options?: BindingOptions): Client
export function connect(to: ConnectOptions | Binding, more: BindingOptions = {}): Client {
  TARGET(to, 'connect: the first argument')
  if (isBinding(to)) check('connect', arguments, { binding: TARGET, options: BINDING_OPTIONS })
  else check('connect', arguments, { options: CONNECT_OPTIONS })
  const options: ConnectOptions = isBinding(to) ? more : to
  const { prefix = '', timeout = 15_000, heartbeat = 30_000 } = options
  const transports = isBinding(to)
    ? [new BindingTransport(to, heartbeat, more.near)]
    : transportsTo(to, heartbeat)
  const scope = isBinding(to) ? () => scopeOfBinding(to) : scopeOf(to)
  return new Client(new Caller(transports, options, timeout, scope), new KeySpace(toBytes(prefix)))
}

function scopeOf({ url, urls, cluster, username, password, token, fetch }: ConnectOptions): Scope {
  // A function may call any cluster as any user.
  const isKnown = fetch === undefined && typeof token !== 'function'
  const scope = isKnown ? JSON.stringify([url, urls, cluster, username, password, token]) : null
  return () => Promise.resolve(scope)
}

function transportsTo(options: ConnectOptions, heartbeat: number): Transport[] {
  const { url, urls = url === undefined ? [] : [url], cluster } = options
  if (urls.length === 0 || (url && options.urls)) invalid('connect: pass either url or urls')
  const { username, password, token } = options
  if (username === undefined ? password !== undefined : token !== undefined)
    invalid('connect: pass either username and password, or token')
  const { session = isWorker ? false : undefined } = options
  return urls.map((one) => {
    const http = new HTTPTransport(one, cluster, options, heartbeat)
    return session === false ? http : new AdaptiveTransport(http, options, heartbeat, session)
  })
}
