/**
 * etcd ends a stream that has the metadata `hasleader` when its member loses the leader, even if
 * the stream is idle. A member does that only for watch streams, so the port keeps one empty watch
 * stream open for all other streams with the same token, and passes its error on.
 */

import type { Cluster } from './cluster.ts'
import { RPCS } from './generated/rpcs.ts'
import { statusOfFailure } from './guard.ts'
import type { Caller, Listener, Session } from './session.ts'
import { Code, type Status, StatusError } from './status.ts'

const NO_LEADER = 'etcdserver: no leader'
const RETRY_MS = 1000
const REQUEST = { method: RPCS.Watch.id, requireLeader: true }

/** A stream that requires a leader. */
export interface Subscriber {
  readonly caller: Caller
  readonly onNoLeader: (status: Status) => void
}

/** The monitors of one cluster, by token. */
export class LeaderMonitors {
  readonly #cluster: Cluster
  readonly #monitors = new Map<string, Monitor>()

  constructor(cluster: Cluster) {
    this.#cluster = cluster
  }

  /** Returns the function that unsubscribes. */
  subscribe(subscriber: Subscriber): () => void {
    const token = subscriber.caller.token()
    const monitor = this.#monitors.get(token) ?? new Monitor(this.#cluster)
    this.#monitors.set(token, monitor)
    monitor.subscribers.add(subscriber)
    monitor.start()
    return () => {
      if (!monitor.subscribers.delete(subscriber) || monitor.subscribers.size > 0) return
      this.#monitors.delete(token)
      monitor.stop()
    }
  }
}

/** One empty watch stream, reopened whenever it is lost. */
class Monitor implements Listener {
  readonly subscribers = new Set<Subscriber>()
  readonly #cluster: Cluster
  readonly #stopped = new AbortController()
  #isRunning = false
  #cancel: (() => void) | null = null

  constructor(cluster: Cluster) {
    this.#cluster = cluster
  }

  start(): void {
    const [subscriber] = this.subscribers
    if (this.#isRunning || subscriber === undefined) return
    this.#isRunning = true
    const { caller } = subscriber
    const { signal } = this.#stopped
    const begin = (session: Session): void => {
      const id = session.call(REQUEST, caller, this)
      this.#cancel = () => session.cancel(id)
    }
    this.#cluster
      .withSession(caller, { giveUpAt: Date.now(), signal }, begin)
      .catch((error) => (error instanceof StatusError ? this.onEnd(error.status) : this.onCut()))
      .catch(statusOfFailure)
  }

  stop(): void {
    this.#stopped.abort()
    this.#cancel?.()
  }

  onMessage(): void {}

  onEnd(status: Status): void {
    if (status.text === NO_LEADER)
      for (const subscriber of [...this.subscribers]) subscriber.onNoLeader(status)
    if (status.code === Code.Unavailable) this.onCut()
    // Retrying a rejected token would use up the rate limit of the client's address.
    else this.#isRunning = false
  }

  onCut(): void {
    if (this.#stopped.signal.aborted) return
    const timer = setTimeout(() => {
      this.#isRunning = false
      this.start()
    }, RETRY_MS).unref()
    this.#cancel = () => clearTimeout(timer)
  }

  onFailure(): void {
    this.onCut()
  }
}
