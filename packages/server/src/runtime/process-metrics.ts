/**
 * Prometheus's standard `process_*` metrics. A Worker cannot measure its own process, so the
 * starter serves them on a Unix socket and the Worker appends them to `/metrics`.
 */
import { once } from 'node:events'
import { readdirSync, readFileSync, rmSync } from 'node:fs'
import { createServer } from 'node:http'
import { insideSocket } from './config.ts'

/**
 * The name of the metrics socket. Listing it in `others` in the workerd setup creates the
 * `PROCESS_METRICS` binding.
 */
export const METRICS = 'METRICS'
/** The unit of CPU times in /proc (USER_HZ). */
const TICKS_PER_SECOND = 100

interface Usage {
  readonly cpuSeconds: number
  readonly residentBytes: number
  readonly virtualBytes?: number
  readonly openFiles?: number
  readonly maxFiles?: number
}

/**
 * Serves the metrics on a Unix socket in the current directory, which must be workerd's working
 * directory. `pids` returns the IDs of the workerd processes.
 */
export async function serveProcessMetrics(pids: () => Iterable<number>): Promise<void> {
  const server = createServer((_, response) => {
    response.writeHead(200, { connection: 'close' }).end(processMetrics([process.pid, ...pids()]))
  })
  rmSync(insideSocket(METRICS), { force: true })
  await once(server.listen(insideSocket(METRICS)).unref(), 'listening')
}

function processMetrics(pids: readonly number[]): string {
  const found = pids.flatMap(usageOf)
  const all = found.length > 0 ? found : [ownUsage()]
  const values = (field: keyof Usage) => all.map((usage) => usage[field] ?? Number.NaN)
  const sum = (field: keyof Usage) => values(field).reduce((total, value) => total + value)
  const metrics = [
    ['cpu_seconds_total', 'Total user and system CPU time spent in seconds.', sum('cpuSeconds')],
    ['resident_memory_bytes', 'Resident memory size in bytes.', sum('residentBytes')],
    ['virtual_memory_bytes', 'Virtual memory size in bytes.', sum('virtualBytes')],
    // The file limit applies per process. Report the process that is closest to the limit, so that
    // alerts fire in time.
    ['open_fds', 'Number of open file descriptors.', Math.max(...values('openFiles'))],
    ['max_fds', 'Maximum number of open file descriptors.', Math.min(...values('maxFiles'))],
    [
      'start_time_seconds',
      'Start time of the process since unix epoch in seconds.',
      performance.timeOrigin / 1000,
    ],
  ] as const
  return metrics
    .filter(([, , value]) => Number.isFinite(value))
    .map(([suffix, help, value]) => {
      const name = `process_${suffix}`
      const type = name.endsWith('_total') ? 'counter' : 'gauge'
      return `# HELP ${name} ${help}\n# TYPE ${name} ${type}\n${name} ${value}\n`
    })
    .join('')
}

/** Reads a process's usage. Returns [] if the process has exited or the system has no /proc. */
function usageOf(pid: number): Usage[] {
  try {
    const read = (file: string) => readFileSync(`/proc/${pid}/${file}`, 'utf8')
    const [stat, status] = [read('stat'), read('status')]
    // The fields after the command name, which may contain spaces. See proc_pid_stat(5).
    const [user = 0, system = 0] = stat.slice(stat.lastIndexOf(')')).split(' ').slice(12, 14)
    return [
      {
        cpuSeconds: (Number(user) + Number(system)) / TICKS_PER_SECOND,
        residentBytes: 1024 * Number(/^VmRSS:\s*(\d+)/m.exec(status)?.[1] ?? 0),
        virtualBytes: 1024 * Number(/^VmSize:\s*(\d+)/m.exec(status)?.[1] ?? 0),
        openFiles: readdirSync(`/proc/${pid}/fd`).length,
        maxFiles: Number(/^Max open files\s*(\d+)/m.exec(read('limits'))?.[1]),
      },
    ]
  } catch {
    return []
  }
}

/** Returns this process's usage from Node's portable APIs. */
function ownUsage(): Usage {
  const { user, system } = process.cpuUsage()
  return { cpuSeconds: (user + system) / 1e6, residentBytes: process.memoryUsage.rss() }
}
