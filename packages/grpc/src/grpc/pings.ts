/**
 * HTTP/2 keepalive pings in both directions. etcd's keepalive flags behave here as they do in
 * grpc-go.
 */
import type { ServerHttp2Session } from 'node:http2'
import { guard } from '../guard.ts'

/** etcd's `--grpc-keepalive-*` flags, in milliseconds. As in etcd, 0 selects gRPC's default. */
export interface Keepalive {
  /** The minimum time between a client's pings while it has open calls. Default: 5 s. */
  readonly minTimeMs?: number
  /** The time between the server's pings. Default: 2 h. */
  readonly intervalMs?: number
  /** How long the server waits after its ping before it closes the connection. Default: 20 s. */
  readonly timeoutMs?: number
}

const ETCD_DEFAULTS = { minTimeMs: 5000, intervalMs: 2 * 3_600_000, timeoutMs: 20_000 }
const GRPC_MIN_TIME_MS = 300_000
const MIN_INTERVAL_MS = 1000
/** The longest delay that a Node timer supports: about 24 days. */
export const MAX_TIMER_MS = 2 ** 31 - 1
/** The minimum time between a client's pings while it has no open calls. */
const MIN_IDLE_MS = 2 * 3_600_000
const MAX_STRIKES = 2

/** Enforces the ping rate limit for one connection by counting the pings that arrive too early. */
export class Pings {
  /** The number of open calls. */
  calls = 0
  /**
   * The number of writes in progress. Pings are allowed during a write, because clients use them to
   * estimate bandwidth while receiving data.
   */
  sending = 0
  #strikes = 0
  #last = Number.NEGATIVE_INFINITY
  #hasSent = false
  readonly #minTimeMs: number

  constructor({ minTimeMs = ETCD_DEFAULTS.minTimeMs }: Keepalive = {}) {
    this.#minTimeMs = minTimeMs || GRPC_MIN_TIME_MS
  }

  /**
   * Records that the server has sent data. The client's next ping then does not count as too early.
   */
  onSent(): void {
    this.#hasSent = true
  }

  /** Records a ping at `now`, in milliseconds. Returns whether to close the connection. */
  isTooMany(now: number): boolean {
    const minIntervalMs = this.calls > 0 ? this.#minTimeMs : MIN_IDLE_MS
    if (this.#hasSent || this.sending > 0) this.#strikes = 0
    else if (now - this.#last < minIntervalMs) this.#strikes++
    this.#hasSent = false
    this.#last = now
    return this.#strikes > MAX_STRIKES
  }
}

/**
 * Pings the client periodically, and closes the connection if no data arrives before the timeout.
 */
export function pingClient(session: ServerHttp2Session, keepalive: Keepalive): void {
  const configured = { ...ETCD_DEFAULTS, ...keepalive }
  const { intervalMs, timeoutMs } =
    configured.intervalMs && configured.timeoutMs ? configured : ETCD_DEFAULTS
  let timer: NodeJS.Timeout
  const close = (): void => session.destroy()
  const after = (ms: number, callback: () => void): void => {
    clearTimeout(timer)
    if (!session.destroyed)
      timer = setTimeout(guard(callback, close), Math.min(ms, MAX_TIMER_MS)).unref()
  }
  const wait = (): void => after(Math.max(intervalMs, MIN_INTERVAL_MS), ping)
  const ping = (): void => {
    if (session.destroyed || session.closed) return
    const before = session.socket.bytesRead
    after(timeoutMs, () =>
      session.destroyed || session.socket.bytesRead > before ? wait() : close(),
    )
    session.ping((error) => error === null && wait())
  }
  session.once('close', () => clearTimeout(timer))
  wait()
}
