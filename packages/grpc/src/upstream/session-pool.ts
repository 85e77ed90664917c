/** The sessions with one cluster. They are opened on demand and shared by all callers. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { Caller } from '../client.ts'
import { LOGINS, SNAPSHOTS } from '../slots.ts'
import { Code, STOPPED, StatusError, unreachable } from '../status.ts'
import type { Attempts } from './attempts.ts'
import type { Link } from './link.ts'
import { Session, type SessionCall, type SessionRequest } from './session.ts'

/** The proxy stops reading requests while more than this many bytes are queued for the cluster. */
const MAX_BUFFERED_BYTES = 32 * 1024 * 1024
const POLL_MS = 5

export class SessionPool {
  /** Whether the cluster has ever accepted a session. */
  hasConnected = false
  readonly #link: Link
  readonly #sessions = new Set<Session>()
  #opening: Promise<void> | null = null
  #drained: Promise<void> | null = null
  /**
   * The token that opens the next shared session: none at first, then the last one that worked. If
   * callers tried their own tokens in turn, each would wait for all the bad ones before it. Null if
   * it was rejected, in which case each caller tries its own token. A proxy that has the cluster's
   * secret needs no token.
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
      // Other waiting calls have filled the new session. The next one can be opened at once.
      const isFilled = failure === undefined && this.#available() !== undefined
      if (isFilled && !attempts.isExpired && !caller.signal.aborted) continue
      await attempts.backOff(failure ?? unreachable('timed out opening a session'), caller.signal)
      session = this.#available(request)
    }
    // No await since the check, so no other caller can have used up the session's capacity.
    return session.start(request, caller, attempts.onSend())
  }

  /** Starts a call in a new session, so that it has a session's whole lifetime to itself. */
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
      // Another caller may have opened one while this one waited.
      if (this.#sharedToken !== null || caller.signal.aborted) return
      const token = this.#link.tokenOf(caller)
      await this.#open(token)
      this.#sharedToken = token
    } finally {
      release()
    }
  }

  /** All callers wait for the same attempt. */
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
  if (isTransient(error)) return error
  throw error
}
