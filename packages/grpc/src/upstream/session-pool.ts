/** The sessions with one cluster. They are opened on demand and shared by all callers. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { Caller } from '../client.ts'
import { LOGINS, SNAPSHOTS } from '../slots.ts'
import { Code, isLoadShedding, STOPPED, StatusError, unreachable } from '../status.ts'
import type { Attempts } from './attempts.ts'
import type { Link } from './link.ts'
import { RetryBudget } from './retry-budget.ts'
import { Session, type SessionCall, type SessionRequest } from './session.ts'

/** The proxy stops reading requests while more than this many bytes are queued for the cluster. */
const MAX_BUFFERED_BYTES = 32 * 1024 * 1024
const POLL_MS = 5

export class SessionPool {
  /** Whether the cluster has ever accepted a session. */
  hasConnected = false
  readonly retryBudget = new RetryBudget()
  readonly #link: Link
  readonly #sessions = new Set<Session>()
  #opening: Promise<void> | null = null
  #drained: Promise<void> | null = null
  /**
   * The token used to open the next shared session. It starts out empty, and is later the last
   * token that worked. Sharing a token avoids having callers try their own tokens one at a time,
   * which would make each caller wait for all the bad tokens ahead of it.
   *
   * Null if the cluster rejected the shared token. Each caller then tries its own token. A proxy
   * that has the cluster's secret does not need a token.
   */
  #sharedToken: string | null = ''
  #isClosed = false

  constructor(link: Link) {
    this.#link = link
  }

  /** Starts a call in a shared session, which it opens if necessary. Throws a StatusError. */
  async start(request: SessionRequest, caller: Caller, attempts: Attempts): Promise<SessionCall> {
    let session = this.#available(request)
    while (session === undefined) {
      const failure = await this.#openShared(caller).catch(throwUnlessTransient)
      session = this.#available(request)
      if (session !== undefined) break
      // If other waiting calls have already filled the new session, open another session without
      // backing off.
      const isFilled = failure === undefined && this.#available() !== undefined
      if (isFilled && !attempts.isExpired && !caller.signal.aborted) continue
      await attempts.backOff(failure ?? unreachable('timed out opening a session'), caller.signal)
      session = this.#available(request)
    }
    // There has been no await since the capacity check, so the session still has room for this
    // call.
    return session.start(request, caller, attempts.onSend())
  }

  /**
   * Starts a call in a new, dedicated session, so that the call can run for the session's full
   * lifetime.
   */
  async startDedicated(
    request: SessionRequest,
    caller: Caller,
    attempts: Attempts,
  ): Promise<SessionCall> {
    for (;;) {
      const release = await SNAPSHOTS.acquire(caller.client, caller.signal)
      let session: Session
      try {
        session = await this.#open(this.#link.tokenOf(caller))
      } catch (error) {
        release()
        await attempts.backOff(throwUnlessTransient(error), caller.signal)
        continue
      }
      void session.closed.then(release)
      try {
        return session.start(request, caller)
      } finally {
        session.retire()
      }
    }
  }

  /** Whether requests arrive faster than the cluster reads them. */
  get isCongested(): boolean {
    let bytes = 0
    for (const session of this.#sessions) bytes += session.bufferedBytes
    return bytes > MAX_BUFFERED_BYTES
  }

  /** Resolves when the pool is no longer congested. */
  drained(): Promise<void> {
    const poll = async (): Promise<void> => {
      do await sleep(POLL_MS)
      while (this.isCongested)
      this.#drained = null
    }
    this.#drained ??= poll()
    return this.#drained
  }

  close(): void {
    this.#isClosed = true
    for (const session of this.#sessions) session.close()
  }

  #available({ method }: SessionRequest = {}): Session | undefined {
    for (const session of this.#sessions) if (session.hasCapacity(method)) return session
    return undefined
  }

  async #openShared(caller: Caller): Promise<void> {
    if (this.#sharedToken !== null) await this.#openWithSharedToken(this.#sharedToken)
    if (this.#sharedToken !== null) return
    const release = await LOGINS.acquire(caller.client, caller.signal)
    try {
      // Another caller may have opened a session while this caller waited for a slot.
      if (this.#sharedToken !== null || caller.signal.aborted) return
      const token = this.#link.tokenOf(caller)
      await this.#open(token)
      this.#sharedToken = token
    } finally {
      release()
    }
  }

  /** Opens a session with the shared token. Concurrent callers wait for the same attempt. */
  #openWithSharedToken(token: string): Promise<void> {
    const open = async (): Promise<void> => {
      try {
        await this.#open(token)
      } catch (error) {
        if (isTransient(error)) throw error
        this.#sharedToken = null
      } finally {
        this.#opening = null
      }
    }
    this.#opening ??= open()
    return this.#opening
  }

  async #open(token: string): Promise<Session> {
    if (this.#isClosed) throw new StatusError(STOPPED)
    const session = await Session.open(this.#link, token)
    this.hasConnected = true
    this.#sessions.add(session)
    void session.closed.then(() => this.#sessions.delete(session))
    if (this.#isClosed) session.close()
    return session
  }
}

function isTransient(error: unknown): error is StatusError {
  return error instanceof StatusError && error.status.code === Code.Unavailable
}

/** Returns `error` if it is retryable, and otherwise throws it. */
function throwUnlessTransient(error: unknown): StatusError {
  if (isTransient(error) && !isLoadShedding(error.status.reason)) return error
  throw error
}
