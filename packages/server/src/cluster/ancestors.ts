/**
 * Detects when the npm process that started the server has died. This is needed because npm cannot
 * forward SIGKILL.
 */
import { readFileSync } from 'node:fs'

/**
 * Calls `onExit` once when npm, or the shell that it spawned, exits. Does nothing if this process
 * was not started by npm.
 */
export function watchNpm(onExit: () => void): void {
  if (process.env.npm_lifecycle_event === undefined) return
  const chain = ancestorsUpToNpm()
  const parent = process.ppid
  const timer = setInterval(() => {
    if (process.ppid === parent && chain.every(isStillRunning)) return
    clearInterval(timer)
    onExit()
  }, 250)
  timer.unref()
}

interface Ancestor {
  readonly pid: number
  /** Distinguishes this process from a later one with the same PID. */
  readonly startTime: string
}

function ancestorsUpToNpm(): Ancestor[] {
  const chain: Ancestor[] = []
  let pid = process.ppid
  for (let i = 0; i < 4 && pid > 1; i++) {
    const stat = readStat(pid)
    if (!stat) break // Not Linux, so only the parent is watched.
    chain.push({ pid, startTime: stat.startTime })
    if (/npm/.test(readCommand(pid))) return chain
    pid = stat.parent
  }
  return chain.slice(0, 1)
}

function isStillRunning({ pid, startTime }: Ancestor): boolean {
  const stat = readStat(pid)
  return stat !== undefined && stat.startTime === startTime && stat.state !== 'Z'
}

function readStat(pid: number): { state: string; parent: number; startTime: string } | undefined {
  try {
    const text = readFileSync(`/proc/${pid}/stat`, 'latin1')
    const fields = text.slice(text.lastIndexOf(')') + 2).split(' ')
    return { state: fields[0] ?? '', parent: Number(fields[1]), startTime: fields[19] ?? '' }
  } catch {
    return undefined
  }
}

function readCommand(pid: number): string {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, 'utf8').replaceAll('\0', ' ')
  } catch {
    return ''
  }
}
