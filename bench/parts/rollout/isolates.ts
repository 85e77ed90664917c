/** Ten application isolates in one workerd, and the requests that they serve. */
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { Miniflare } from 'miniflare'
import { workerConfig } from '../../../test/harness/miniflare.ts'
import { onExit } from '../../cleanup.ts'
import { descendants, threadCpuMs } from '../../processes.ts'
import { VOTERS } from '../config/app.ts'
import { send } from '../distance/subjects.ts'
import type { Served } from './workload.ts'

const ENTRY = fileURLToPath(new URL('app.worker.ts', import.meta.url))
const ISOLATES = 10
const REQUESTS_PER_SECOND = 500
/** How many requests one HTTP request stands for, so that two cores can serve the rate. */
export const BATCH = 5
const TIMED_CALLS = 100_000

/** What has happened since the traffic started. Times are `performance.now()`. */
export interface Traffic {
  readonly requests: (Served & { readonly at: number })[]
  readonly reportedAt: number[]
  stop(): Promise<void>
}

export type Isolates = Awaited<ReturnType<typeof startIsolates>>

export async function startIsolates(cluster: string) {
  const names = Array.from({ length: ISOLATES }, (_, i) => `app${i}`)
  const before = new Set(descendants(process.pid, 'workerd'))
  const miniflare = new Miniflare({
    telemetry: { enabled: false },
    workers: names.map((name, i) => ({
      ...workerConfig(name, ENTRY, {
        CLUSTER: { type: 'text', value: cluster },
        REGION: { type: 'text', value: VOTERS[i % VOTERS.length] },
      }),
      dev: { unsafeDirectSockets: [{ port: 0 }] },
    })),
  } as ConstructorParameters<typeof Miniflare>[0])
  const stop = onExit(() => miniflare.dispose())
  const urls = await Promise.all(names.map((name) => miniflare.unsafeGetDirectURL(name)))
  const [pid = 0] = descendants(process.pid, 'workerd').filter((pid) => !before.has(pid))
  const call = <T>(isolate: number, path: string, body: object) =>
    send<T>({ port: Number(urls[isolate % ISOLATES]?.port), headers: {} }, path, body)

  function startTraffic(prefix: string): Traffic {
    const [requests, reportedAt]: [Traffic['requests'], number[]] = [[], []]
    const sendBatch = async (i: number) => {
      const body = { prefix, count: BATCH }
      const { served, reports } = await call<{ served: Served[]; reports: number }>(
        i,
        '/serve',
        body,
      )
      const at = performance.now()
      requests.push(...served.map((request) => ({ ...request, at })))
      reportedAt.push(...Array(reports).fill(at))
    }
    let isRunning = true
    const sendAll = async () => {
      const [start, sent] = [performance.now(), [] as Promise<void>[]]
      while (isRunning) {
        // A request that fails lowers the measured rate.
        sent.push(sendBatch(sent.length).catch(() => {}))
        // A fixed schedule keeps the rate on a busy machine.
        const ms = start + (1000 * BATCH * sent.length) / REQUESTS_PER_SECOND - performance.now()
        if (ms > 0) await sleep(ms)
      }
      await Promise.all(sent)
    }
    const done = sendAll()
    const stop = () => {
      isRunning = false
      return done
    }
    return { requests, reportedAt, stop }
  }

  /** Returns the CPU time of one call of `config.get` or `config.run`, in microseconds. */
  async function cpuUs(method: 'get' | 'run', prefix: string): Promise<number> {
    const before = threadCpuMs(pid)
    await call(0, `/${method}`, { prefix, count: TIMED_CALLS })
    return (1000 * (threadCpuMs(pid) - before)) / TIMED_CALLS
  }

  return { startTraffic, cpuUs, stop }
}
