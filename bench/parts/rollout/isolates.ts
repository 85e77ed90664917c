/** Ten application isolates in one workerd, and the requests that they serve. */
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { Miniflare } from 'miniflare'
import { onExit } from '../../../test/harness/cleanup.ts'
import { workerConfig } from '../../../test/harness/miniflare.ts'
import { VOTERS } from '../config/app.ts'
import { send } from '../distance/subjects.ts'
import type { Batch, BatchResult } from './scenarios.ts'

const ENTRY = fileURLToPath(new URL('app.worker.ts', import.meta.url))
const ISOLATES = 10
/** Without this limit, a machine that has fallen behind would never catch up. */
const MAX_PENDING = 150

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

  const call = (isolate: number, batch: Batch) =>
    send<BatchResult>({ port: Number(urls[isolate % ISOLATES]?.port), headers: {} }, '/', batch)

  /** Sends batches until the returned function is called, which returns their results. */
  async function startTraffic(batch: Batch, perSecond: number) {
    // Each isolate logs in and reads the configuration first.
    for (let i = 0; i < ISOLATES; i++) await call(i, { ...batch, count: 1 })
    const results: BatchResult[] = []
    let isRunning = true
    const sendAll = async () => {
      const [start, pending] = [performance.now(), new Set<Promise<unknown>>()]
      for (let i = 1; isRunning; i++) {
        // A batch that is skipped or fails lowers the measured rate.
        if (pending.size < MAX_PENDING) {
          const sending: Promise<unknown> = call(i, batch)
            .then((result) => results.push(result))
            .catch(() => {})
            .finally(() => pending.delete(sending))
          pending.add(sending)
        }
        // A fixed schedule keeps the rate on a busy machine.
        const ms = start + (1000 * batch.count * i) / perSecond - performance.now()
        if (ms > 0) await sleep(ms)
      }
      await Promise.all(pending)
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
