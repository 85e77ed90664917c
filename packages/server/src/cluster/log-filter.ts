/** Filters workerd's output for the terminal. */

/**
 * Reports whether a line is routine: a member's JSON log line at level debug or info, or workerd's
 * error and stack trace for a connection to a process that has exited.
 */
export function isRoutineLine(line: string): boolean {
  return /^\{"level":"(?:debug|info)",|^workerd\/.* error: .*\(os error \d+\)|^stack: \/.*sentryErrorContext/.test(
    line,
  )
}
