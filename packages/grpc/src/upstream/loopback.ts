const LOOPBACK =
  /^(?:::1|(?:localhost|127(?:\.(?:25[0-5]|2[0-4]\d|1?\d?\d)){3}|\[::1\])(?::\d+)?)$/i

/**
 * Reports whether a host, with or without a port, refers to this machine. This package cannot
 * import the Worker's check (src/worker/http/loopback.ts), which accepts a few more spellings.
 */
export function isLoopback(host: string): boolean {
  return LOOPBACK.test(host)
}
