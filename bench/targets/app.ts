/** A cluster and an application Worker that calls it, both in one workerd. */
import { fileURLToPath } from 'node:url'
import { Miniflare } from 'miniflare'
import { workerWithMembers } from '../../test/harness/miniflare.ts'
import { onExit } from '../cleanup.ts'
import { descendants } from '../processes.ts'

export interface App {
  /** The cluster's HTTP URL. */
  readonly url: string
  readonly pids: readonly number[]
  fetch(query: Readonly<Record<string, string | number>>): Promise<void>
  stop(): Promise<void>
}

const APP = fileURLToPath(new URL('caller.worker.ts', import.meta.url).href)
const MEMBERS = { QUORATE_MEMBERS: 'm1,m2,m3', QUORATE_REGIONS: 'wnam,weur,apac' }

export async function startApp(): Promise<App> {
  const before = new Set(descendants(process.pid, 'workerd'))
  const miniflare = new Miniflare({
    telemetry: { enabled: false },
    // Discard the members' logs.
    handleStructuredLogs: () => {},
    workers: [
      workerWithMembers('quorate', './src/worker/index.ts', MEMBERS),
      workerWithMembers('app', APP, MEMBERS, {
        QUORATE: { type: 'worker', worker: 'quorate', exportName: 'QuorateBinding', props: {} },
      }),
    ],
  } as ConstructorParameters<typeof Miniflare>[0])
  const stop = onExit(() => miniflare.dispose())
  const url = (await miniflare.ready).origin
  const app = await miniflare.getWorker('app')
  return {
    url,
    pids: descendants(process.pid, 'workerd').filter((pid) => !before.has(pid)),
    async fetch(query) {
      const params = new URLSearchParams({ url })
      for (const [name, value] of Object.entries(query)) params.set(name, String(value))
      const response = await app.fetch(`http://app/?${params}`)
      if (!response.ok) throw new Error(await response.text())
      await response.text()
    },
    stop,
  }
}
