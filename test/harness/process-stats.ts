/** Process statistics from /proc. They are available only on Linux. */
import { readdirSync, readFileSync } from 'node:fs'

export const hasProc = process.platform === 'linux'

interface Stat {
  readonly pid: number
  readonly name: string
  readonly parent: number
  /** User and system time, in ticks of 10 ms. */
  readonly ticks: number
}

function stat(pid: number): Stat | null {
  try {
    const text = readFileSync(`/proc/${pid}/stat`, 'latin1')
    const close = text.lastIndexOf(')')
    const fields = text.slice(close + 2).split(' ')
    const name = text.slice(text.indexOf('(') + 1, close)
    return { pid, name, parent: Number(fields[1]), ticks: Number(fields[11]) + Number(fields[12]) }
  } catch {
    return null
  }
}

/** Returns the PIDs of all descendants of `root` that are named `name`. */
export function descendants(root: number, name: string): number[] {
  if (!hasProc) return []
  const all = readdirSync('/proc')
    .filter((entry) => /^\d+$/.test(entry))
    .flatMap((entry) => stat(Number(entry)) ?? [])
  const within = new Set([root])
  for (let size = 0; size !== within.size; ) {
    size = within.size
    for (const { pid, parent } of all) if (within.has(parent)) within.add(pid)
  }
  return all
    .filter((process) => within.has(process.pid) && process.name === name)
    .map((process) => process.pid)
}

/** Returns the total CPU time of the processes in seconds, or NaN if it is unavailable. */
export function cpuSeconds(pids: readonly number[]): number {
  if (pids.length === 0) return Number.NaN
  return pids.reduce((sum, pid) => sum + (stat(pid)?.ticks ?? Number.NaN), 0) / 100
}

/**
 * Returns the CPU time of a process's running threads in milliseconds, or NaN if it is unavailable.
 * Unlike `cpuSeconds`, it is not rounded to 10 ms.
 */
export function threadCpuMs(pid: number): number {
  if (!hasProc) return Number.NaN
  const nanoseconds = (thread: string): number =>
    Number.parseInt(readFileSync(`/proc/${pid}/task/${thread}/schedstat`, 'latin1'), 10)
  return readdirSync(`/proc/${pid}/task`).reduce((sum, id) => sum + nanoseconds(id), 0) / 1e6
}

/** Returns the total resident memory of the processes in MiB, or NaN if it is unavailable. */
export function residentMiB(pids: readonly number[]): number {
  if (pids.length === 0) return Number.NaN
  return pids.reduce((sum, pid) => sum + residentOf(pid), 0)
}

function residentOf(pid: number): number {
  try {
    const kib = /^VmRSS:\s+(\d+) kB/m.exec(readFileSync(`/proc/${pid}/status`, 'latin1'))?.[1]
    return kib === undefined ? Number.NaN : Number(kib) / 1024
  } catch {
    return Number.NaN
  }
}
