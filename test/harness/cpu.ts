/**
 * Returns the CPU time that this process has used, in milliseconds. Tests bound work by CPU time
 * because wall-clock time depends on the load of the machine.
 */
export function cpuTimeMs(): number {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1000
}
