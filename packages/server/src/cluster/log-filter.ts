/** Filters workerd's output for the terminal. */

/**
 * Reports whether a log line is routine. This covers a member's debug and info logs, and the error
 * and stack trace that workerd prints when it connects to a process that has exited. It also covers
 * the warning that strict mode's V8 flags invalidate workerd's compile cache.
 */
export function isRoutineLine(line: string): boolean {
  return /^\{"level":"(?:debug|info)",|^workerd\/.* error: .*\(os error \d+\)|^stack: \/.*sentryErrorContext|^workerd\/.* warning: .*compile cache failed/.test(
    line,
  )
}
