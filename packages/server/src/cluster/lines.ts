/** What of workerd's output is for the person at the terminal. */

/**
 * A structured line of a member about its everyday, one JSON object of level debug or info; or
 * workerd's own words, with addresses of its code, on another process that is gone.
 */
export function isEveryday(line: string): boolean {
  return /^\{"level":"(?:debug|info)",|^workerd\/.* error: .*\(os error \d+\)|^stack: \/.*sentryErrorContext/.test(
    line,
  )
}
