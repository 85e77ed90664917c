/**
 * Milliseconds that this process has computed. A test bounds work by these and not by the clock,
 * which also runs while a busy machine lets the process wait.
 */
export function computedMs(): number {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1000
}
