/**
 * Detects leader loss for keepalive and observe streams. If a stream has the `hasleader` metadata,
 * etcd ends it when the member loses its leader, even if the stream is idle. A Quorate member does
 * that only for watch streams. The proxy therefore keeps one empty watch stream open per identity,
 * and passes its "no leader" error on to the other streams.
 */
import type { Caller } from '../client.ts'
import { statusOfFailure } from '../guard.ts'
import { Code, type Status } from '../status.ts'
import type { Link } from './link.ts'
import { WatchSocket } from './watch-socket.ts'

const RETRY_MS = 1000

interface Monitor {
  /** The resolvers of the pending `leaderLost` promises. */
  readonly waiters: Set<(status: Status) => void>
  readonly stop: AbortController
  isRunning: boolean
}

export class LeaderMonitors {
  readonly #link: Link
  readonly #monitors = new Map<string, Monitor>()

  constructor(link: Link) {
    this.#link = link
  }

  /**
   * Resolves to the "no leader" status when the member loses its leader. If the call ends first,
   * the promise stays pending.
   */
  leaderLost(caller: Caller): Promise<Status> {
    const key = JSON.stringify([caller.token, caller.client.user])
    const monitor: Monitor = this.#monitors.get(key) ?? {
      waiters: new Set(),
      stop: new AbortController(),
      isRunning: false,
    }
    this.#monitors.set(key, monitor)
    if (!monitor.isRunning) void this.#run(monitor, { ...caller, signal: monitor.stop.signal })
    return new Promise((resolve) => {
      monitor.waiters.add(resolve)
      caller.signal.addEventListener('abort', () => {
        monitor.waiters.delete(resolve)
        if (monitor.waiters.size > 0) return
        this.#monitors.delete(key)
        monitor.stop.abort()
      })
    })
  }

  /** Reopens the watch stream whenever it is lost. */
  async #run(monitor: Monitor, caller: Caller): Promise<void> {
    monitor.isRunning = true
    while (!caller.signal.aborted) {
      try {
        const socket = await WatchSocket.open(this.#link, caller, true)
        for (;;) await socket.receive()
      } catch (error) {
        if (caller.signal.aborted) break
        const status = statusOfFailure(error)
        if (status.reason === 'noLeader') for (const resolve of monitor.waiters) resolve(status)
        // Retrying a rejected token would use up the rate limit of the client's address.
        if (status.code !== Code.Unavailable) break
      }
      await new Promise((resolve) => setTimeout(resolve, RETRY_MS).unref())
    }
    monitor.isRunning = false
  }
}
