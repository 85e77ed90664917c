/** Structured logging helpers that add a member's Raft position and throttle recurring events. */
import { LOG_LINE_MS, MAX_LOG_KINDS } from '../../limits.ts'
import type { Clock, Host } from '../../ports.ts'

type Level = Parameters<Host['log']>[0]
type Fields = Record<string, unknown>

/** Writes one structured log line. */
export type LogLine = (
  level: 'info' | 'warn' | 'error',
  event: string,
  fields: Record<string, unknown>,
) => void

/** Throttles recurring log lines. */
export class Logger {
  readonly #host: Host
  readonly #clock: Pick<Clock, 'now'>
  /** For each kind of line, when it was last written and how many have been suppressed since. */
  readonly #lastLogged = new Map<string, { at: number; suppressed: number }>()

  constructor(host: Host, clock: Pick<Clock, 'now'>) {
    this.#host = host
    this.#clock = clock
  }

  /**
   * Writes at most one line of each kind per LOG_LINE_MS. The next line reports the number of
   * suppressed lines in `suppressed`.
   */
  throttled(level: Level, event: string, fields: Fields, kind = event): void {
    const now = this.#clock.now()
    const last = this.#lastLogged.get(kind)
    if (last !== undefined && now >= last.at && now - last.at < LOG_LINE_MS) {
      last.suppressed++
      return
    }
    if (this.#lastLogged.size >= MAX_LOG_KINDS) this.#lastLogged.clear()
    this.#lastLogged.set(kind, { at: now, suppressed: 0 })
    this.#host.log(
      level,
      event,
      last !== undefined && last.suppressed > 0
        ? { ...fields, suppressed: last.suppressed }
        : fields,
    )
  }
}

/** Wraps `host` to add the fields from `context` to every log line. `context` may return null. */
export function withLogContext(host: Host, context: () => Fields | null): Host {
  return {
    abort: (reason) => host.abort(reason),
    log: (level, event, fields) => host.log(level, event, { ...context(), ...fields }),
  }
}
