/**
 * The interfaces through which a member uses the platform. Only `src/durable/` calls the Durable
 * Object APIs on a member's behalf. In a Durable Object the ports are thin wrappers, and in the
 * simulator they run on virtual time and inject faults. They use callbacks instead of promises
 * because each event is one synchronous turn.
 */

/**
 * A bound parameter or a column value. Blobs are bound as Uint8Array but may be returned as
 * ArrayBuffer. See `blob` in base/sql.ts.
 */
export type SqlValue = Uint8Array | ArrayBuffer | string | number | null

export interface RowCount {
  readonly read: number
  readonly written: number
}

/**
 * A synchronous SQLite database. Statements are cached by their text, so never build one from data.
 */
export interface Sql {
  /**
   * Returns rows lazily, as arrays of columns. Finish or abandon the iteration before the next
   * write.
   */
  query(sql: string, ...bindings: SqlValue[]): Iterable<SqlValue[]>
  /** Runs a statement that returns no rows. */
  run(sql: string, ...bindings: SqlValue[]): void
  /**
   * Runs `fn` in a transaction. Transactions cannot be nested. If `fn` throws, the error propagates
   * and the caller must immediately call `Host.abort`, which rolls back the writes.
   */
  transaction<T>(fn: () => T): T
  /** The size of the database in bytes. */
  readonly size: number
  /** The rows read and written by this incarnation, as the platform bills them. */
  readonly rows: RowCount
}

export type Timer = { readonly timer: unique symbol } | number | object

/** The clock and timers. Safety must not depend on them, because time can stall or jump. */
export interface Clock {
  /** Milliseconds since the epoch. */
  now(): number
  /** Calls `fn` once, as a separate event, after at least `ms` milliseconds. */
  setTimer(ms: number, fn: () => void): Timer
  clearTimer(timer: Timer): void
}

export interface Random {
  /** Returns `n` random bytes, which are cryptographically secure in production. */
  bytes(n: number): Uint8Array
  /** Returns a random integer in [0, n). */
  int(n: number): number
}

/**
 * Carries messages between members. A message is delivered only after the writes of the turn that
 * sent it are durable. The Durable Object output gate guarantees this, as does the simulator.
 */
export interface Transport {
  /**
   * Sends one pipeline request to a peer. `done` is called exactly once, as a separate event, with
   * the response or with a failure reason (rejected, disconnected, or timed out after `timeoutMs`).
   * The peer may have received the request even if it failed.
   */
  request(
    to: PeerAddress,
    body: Uint8Array,
    timeoutMs: number,
    done: (result: TransportResult) => void,
  ): void
  /**
   * Opens a stream to a peer and returns immediately. The stream is usable once `events.open` is
   * called. Messages arrive in order and at most once. The last ones before a close may be lost.
   */
  stream(to: PeerAddress, events: StreamEvents, openTimeoutMs: number): PeerStream
}

/** The failure reason of a request that timed out and may still be delivered. */
export const TIMED_OUT = 'timed out'

export type TransportResult =
  | { readonly ok: true; readonly body: Uint8Array }
  | { readonly ok: false; readonly reason: string }

/** The name of a peer's object, and the region that it was first placed in. */
export interface PeerAddress {
  readonly object: string
  readonly region: string
  /** True for a read replica. Requests to it may be aborted in favor of requests to other peers. */
  readonly replica?: boolean
}

export interface PeerStream {
  /** Queues one message. Never blocks. */
  send(body: Uint8Array): void
  /** The bytes queued but not yet sent, or 0 if the platform does not report this. */
  readonly buffered: number
  close(reason: string): void
}

/** Callbacks for a peer stream. Each runs as a separate event, and `close` is always the last. */
export interface StreamEvents {
  open(stream: PeerStream): void
  message(stream: PeerStream, body: Uint8Array): void
  close(stream: PeerStream, reason: string): void
}

/**
 * A client's WebSocket to this member. Its object identity is stable within an incarnation.
 * Messages to a closed socket are silently dropped. The socket and its attachment survive
 * hibernation, but the socket is disconnected if the member crashes or is reset.
 */
export interface ClientSocket {
  /** Queues one message. Never blocks. */
  send(data: string | Uint8Array): void
  /** The bytes sent that the client has not read yet, as far as the platform reports them. */
  readonly buffered: number
  close(code: number, reason: string): void
  /** The most recently attached bytes, or null. */
  readonly attachment: Uint8Array | null
  /** Stores up to MAX_ATTACHMENT_BYTES with the socket. */
  attach(bytes: Uint8Array): void
}

export interface Sockets {
  /** Returns the sockets that an earlier incarnation accepted and that are still open. */
  open(): Iterable<ClientSocket>
}

/** Discovers where this object is running. */
export interface Locator {
  /**
   * Looks up the three-letter data center code. `done` is called at most once, possibly
   * synchronously, and receives null if the code is unknown.
   */
  colo(done: (colo: string | null) => void): void
}

/** An object's single alarm. It fires at least once and survives eviction. */
export interface Alarm {
  /** Returns the alarm time in epoch milliseconds, or null if it is not set. */
  get(): number | null
  set(at: number): void
  clear(): void
}

/**
 * Process control and logging. `abort` ends this incarnation and discards its memory and
 * uncommitted writes. Calls in flight fail with an unknown outcome.
 */
export interface Host {
  abort(reason: string): void
  /** Writes one structured log line. It must not contain secrets. */
  log(
    level: 'debug' | 'info' | 'warn' | 'error',
    event: string,
    fields: Record<string, unknown>,
  ): void
}

/** The account that a reservation is charged to. base/accounts.ts creates these. */
export interface Account {
  /** The user's cluster, or one of the pools in base/accounts.ts. */
  readonly pool: string
  /** A user or a network. Compared only within the pool. */
  readonly name: string
  /**
   * Lets the reservation grow after the rest of its account has used up its share. `keepalive` uses
   * the account's reserve. `request` is a member's copy of a request that the edge has admitted.
   */
  readonly priority?: 'keepalive' | 'request'
}

/** A number of bytes charged to one account. It starts empty and can be reused after `release`. */
export interface Reservation {
  readonly bytes: number
  /** Sets the size if the account's share allows it. Shrinking always succeeds. */
  tryResize(bytes: number): boolean
  /**
   * Retries `tryResize` until `deadline` (epoch milliseconds) or until `signal` aborts. While it
   * waits, this reservation takes priority over accounts that hold more memory.
   */
  waitResize(bytes: number, deadline: number, signal?: AbortSignal): Promise<boolean>
  /**
   * Sets the size unconditionally. Use it for data that is already in memory and is bounded by some
   * other limit.
   */
  resize(bytes: number): void
  /** Records progress, which protects the reservation from eviction for a while. */
  touch(): void
  release(): void
}

/** The interface for reserving memory from the isolate's budget (base/memory-budget.ts). */
export interface Memory {
  /** The size of the whole budget in bytes. */
  readonly limit: number
  /** Bytes that are reserved now. */
  readonly used: number
  /**
   * The number of bytes that can be reserved before any caller reaches its share. Check this before
   * using memory for optional work.
   */
  readonly spare: number
  /**
   * Opens an empty reservation. If `onEvict` is set, the reservation can be evicted when memory is
   * short: for any caller once it has held bytes for STALLED_MS without a `touch`, and for a much
   * smaller account at any time. A connection that may be idle (`mayIdle`) never counts as stalled.
   * The reservation is released before `onEvict` is called.
   *
   * `onEvict` runs while other code is reserving memory, possibly in another request or in the
   * middle of a turn. It must only drop references and set flags. Any I/O has to run from a timer
   * or a promise of the code that opened the reservation.
   */
  open(account: Account, onEvict?: () => void, mayIdle?: boolean): Reservation
  /** Evicts all of an account's reservations that have `onEvict`, which ends its connections. */
  evict(account: Account): void
}

/** The memory budget interface for one incarnation of a member. */
export interface MemberMemory extends Memory {
  /** The name of the member's cluster, which is the {@link Account.pool} of its users. */
  readonly cluster: string
}

/** A log entry whose apply threw an exception. */
export interface ApplyFailure {
  readonly index: number
  /** The CRC-32C of the entry's data. */
  readonly checksum: number
  /** The number of incarnations that aborted on this entry. */
  readonly count: number
  readonly error: string
}

/**
 * What an aborting incarnation passes on to the next. It cannot use storage: an abort discards the
 * turn's writes, and the platform may reject all further writes after SQLITE_FULL. The record is
 * kept in the isolate instead. If it is lost, the same failure occurs and is recorded again.
 */
export interface Crashes {
  /** Whether the last incarnation ended with an exception. */
  hasAborted: boolean
  /** The number of aborts because of a full database since the member last raised NOSPACE. */
  full: number
  /** The last entry that was applied or being applied at the time of an abort. */
  stepUntil: number
  apply: ApplyFailure | null
}

export function noCrashes(): Crashes {
  return { hasAborted: false, full: 0, stepUntil: 0, apply: null }
}

export interface Ports {
  readonly sql: Sql
  readonly clock: Clock
  readonly random: Random
  readonly transport: Transport
  readonly alarm: Alarm
  readonly sockets: Sockets
  readonly locator: Locator
  readonly host: Host
  readonly crashes: Crashes
  readonly memory: MemberMemory
}
