/** Ten application isolates in one workerd, and the requests that they serve. */
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { Miniflare } from 'miniflare'
import { workerConfig } from '../../../test/harness/miniflare.ts'
import { onExit } from '../../cleanup.ts'
import { VOTERS } from '../config/app.ts'
import { send } from '../distance/subjects.ts'
import type { Batch, BatchResult } from './scenarios.ts'

const ENTRY = fileURLToPath(new URL('app.worker.ts', import.meta.url))
const ISOLATES = 10

export type Isolates = Awaited<ReturnType<typeof startIsolates>>

export async function startIsolates(cluster: string, password: string) {
  const names = Array.from({ length: ISOLATES }, (_, i) => `app${i}`)
  const miniflare = new Miniflare({
    telemetry: { enabled: false },
    workers: names.map((name, i) => ({
      ...workerConfig(name, ENTRY, {
        CLUSTER: { type: 'text', value: cluster },
        REGION: { type: 'text', value: VOTERS[i % VOTERS.length] },
        PASSWORD: { type: 'text', value: password },
      }),
      dev: { unsafeDirectSockets: [{ port: 0 }] },
    })),
  } as ConstructorParameters<typeof Miniflare>[0])
  const stop = onExit(() => miniflare.dispose())
  const urls = await Promise.all(names.map((name) => miniflare.unsafeGetDirectURL(name)))

  /** Sends batches until the returned function is called, which returns their results. */
  function startTraffic(batch: Batch, perSecond: number): () => Promise<BatchResult[]> {
    const results: BatchResult[] = []
    let isRunning = true
    const sendAll = async () => {
      const [start, sent] = [performance.now(), [] as Promise<unknown>[]]
      while (isRunning) {
        const endpoint = { port: Number(urls[sent.length % ISOLATES]?.port), headers: {} }
        const sending = send<BatchResult>(endpoint, '/', batch)
        // A request that fails lowers the measured rate.
        sent.push(sending.then((result) => results.push(result)).catch(() => {}))
        // A fixed schedule keeps the rate on a busy machine.
        const ms = start + (1000 * batch.count * sent.length) / perSecond - performance.now()
        if (ms > 0) await sleep(ms)
      }
      await Promise.all(sent)
      return results
    }
    const done = sendAll()
    return () => {
      isRunning = false
      return done
    }
  }

  return { startTraffic, stop }
}
