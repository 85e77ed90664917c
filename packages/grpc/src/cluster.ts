/** The cluster behind this server: as many sessions with it as its callers need. */

import { setTimeout as sleep } from 'node:timers/promises'
import { RPCS } from './generated/rpcs.ts'
import { type Caller, Session } from './session.ts'
import { LOGINS, SNAPSHOTS } from './slots.ts'
import { Code, STOPPED, StatusError } from './status.ts'
import type { Link } from './upstream.ts'
import { Fields } from './wire.ts'

/** Milliseconds between tries to reach the cluster; they double, with some chance in them. */
const FIRST_PAUSE_MS = 20
const MAX_PAUSE_MS = 1000
/** Requests that wait to be taken by the cluster: above, callers are to wait themselves. */
const MAX_WAITING_BYTES = 32 * 1024 * 1024
/** How often it is looked whether they were. */
const LOOK_MS = 5

/** How long a session is tried, to ask something of our own. */
const ASK_MS = 5000
/** AuthStatusResponse.enabled */
const ENABLED = 2

/** What a caller wants of a session. */
interface Wish {
  /** When to stop retrying, in milliseconds since the epoch. */
  readonly giveUpAt: number
  /** Aborted when the caller has disconnected or cancelled. */
  readonly signal: AbortSignal
  /** It is a new one, for this call. */
  readonly alone?: boolean
}

/** Guards the sessions that are open. */
export class Cluster {
  readonly link: Link
  readonly #shared = new Set<Session>()
  readonly #alone = new Set<Session>()
  #opening: Promise<void> | null = null
  #room: Promise<void> | null = null
  /**
   * The token that opens the next session, for all who wait: nobody's at first, then that of the
   * last one. Whose it is does not matter, as each call has a login of its own. If callers opened
   * it by their own tokens in turn, each would wait for the refusals of all bad ones before his.
   * Null if it was rejected: each caller then tries its own token. A port that knows the cluster's
   * secret needs no token.
   */
  #opener: string | null = ''
  #isClosed = false
  #hasSessions = false

  constructor(link: Link) {
    this.link = link
  }

  /** Returns an open session with capacity for another call, or null. */
  session(): Session | null {
    for (const session of this.#shared) if (session.hasRoom) return session
    return null
  }

  /**
   * Calls `begin` with a session that has room, opening one if necessary. It takes a callback
   * because another caller could use up the room before a promise resolves. Rejects with a
   * StatusError, or with the error that kept the cluster from being reached.
   */
  async withSession(caller: Caller, wish: Wish, begin: (session: Session) => void): Promise<void> {
    const { giveUpAt, signal, alone = false } = wish
    for (let pause = FIRST_PAUSE_MS; ; pause = Math.min(2 * pause, MAX_PAUSE_MS)) {
      let failure: unknown = new Error('no session was opened in time')
      let own: Session | null = null
      try {
        if (alone) own = await this.#openAlone(caller, signal)
        else if (this.session() === null) await this.#openShared(caller, signal)
      } catch (error) {
        if (error instanceof StatusError) throw error
        failure = error
      }
      try {
        signal.throwIfAborted()
        const session = alone ? own : this.session()
        if (session !== null) return begin(session)
      } finally {
        own?.retire()
      }
      if (Date.now() + pause > giveUpAt) throw failure
      await sleep(pause * (0.5 + Math.random()), undefined, { signal })
    }
  }

  async #openShared(caller: Caller, signal: AbortSignal): Promise<void> {
    if (this.#opener !== null) await this.#openForAll(this.#opener)
    if (this.#opener !== null) return
    const release = await LOGINS.acquire(caller.client, signal)
    try {
      // Another caller may have opened one while this one waited.
      if (this.#opener === null && !signal.aborted) await this.#share(caller.token())
    } finally {
      release()
    }
  }

  #openForAll(token: string): Promise<void> {
    this.#opening ??= this.#share(token)
      .catch((error: unknown) => {
        if (!(error instanceof StatusError) || this.#isClosed) throw error
        this.#opener = null
      })
      .finally(() => {
        this.#opening = null
      })
    return this.#opening
  }

  async #share(token: string): Promise<void> {
    await this.#open(token, this.#shared)
    this.#hasSessions = true
    this.#opener = token
  }

  async #openAlone(caller: Caller, signal: AbortSignal): Promise<Session> {
    const release = await SNAPSHOTS.acquire(caller.client, signal)
    try {
      return await this.#open(caller.token(), this.#alone, release)
    } catch (error) {
      release()
      throw error
    }
  }

  async #open(token: string, sessions: Set<Session>, onClose = (): void => {}): Promise<Session> {
    if (this.#isClosed) throw new StatusError(STOPPED)
    const session = await Session.open(this.link, token, (closed) => {
      sessions.delete(closed)
      onClose()
    })
    sessions.add(session)
    if (this.#isClosed) session.close()
    return session
  }

  /** It has taken a session before. */
  get hasSessions(): boolean {
    return this.#hasSessions
  }

  /** More is on its way to the cluster than it takes. */
  get isFull(): boolean {
    let waiting = 0
    for (const session of this.#shared) waiting += session.waitingBytes
    return waiting > MAX_WAITING_BYTES
  }

  /** Resolves when it is full no more. */
  room(): Promise<void> {
    this.#room ??= this.#untilRoom().finally(() => {
      this.#room = null
    })
    return this.#room
  }

  async #untilRoom(): Promise<void> {
    while (this.isFull) await sleep(LOOK_MS)
  }

  /** Whether users need names. Where strangers are not let in, they do. */
  isAuthOn(client: Caller['client']): Promise<boolean> {
    const caller = { client, token: () => '' }
    const wish = { giveUpAt: Date.now() + ASK_MS, signal: new AbortController().signal }
    return new Promise((resolve) => {
      let isOn = false
      const assumeOn = (): void => resolve(true)
      this.withSession(caller, wish, (session) => {
        session.call({ method: RPCS.AuthStatus.id }, caller, {
          onMessage: (answer) => {
            isOn = new Fields(answer).number(ENABLED) !== 0n
          },
          onEnd: ({ code }) => resolve(isOn || code !== Code.OK),
          onCut: assumeOn,
          onFailure: assumeOn,
        })
      }).catch(assumeOn)
    })
  }

  close(): void {
    this.#isClosed = true
    for (const session of [...this.#shared, ...this.#alone]) session.close()
    this.link.close()
  }
}
