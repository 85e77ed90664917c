/** Starts a server for a test or a test file, and measures the memory of its workerd. */
import { readFileSync } from 'node:fs'
import { afterAll, beforeAll } from 'vitest'
import { MEMORY_BUDGET_BYTES } from '../../../src/limits.ts'
import { findPid, start, temporaryDir, waitForUrl } from '../../harness/processes.ts'

/** Timeout for an event that must happen, in milliseconds. Only a failing test waits this long. */
export const WAIT_MS = 60_000

/** The flags that give a server the memory budget that it would have on Cloudflare. */
export const CLOUDFLARE_BUDGET = ['--memory-budget-bytes', String(MEMORY_BUDGET_BYTES)]

export type OnFinished = (cleanUp: () => Promise<void>) => void

export interface Server {
  readonly url: string
  readonly dir: string
  /** Everything that the server has printed so far. */
  readonly output: () => string
}

/** Starts a server with the flags `args`, on a free port and an empty data directory. */
export async function startServer(onFinished: OnFinished, ...args: string[]): Promise<Server> {
  const dir = temporaryDir(onFinished)
  const started = start(['--port', '0', '--data-dir', dir, ...args], { direct: true })
  return { url: await waitForUrl(started), dir, output: started.output }
}

/** One server for all tests of the calling file. Its fields are set before the first test runs. */
export function useServer(...args: string[]): Server {
  const server = { url: '', dir: '', output: () => '' }
  let stop = async (): Promise<void> => {}
  beforeAll(async () => {
    const onFinished: OnFinished = (cleanUp) => {
      stop = cleanUp
    }
    Object.assign(server, await startServer(onFinished, ...args))
  })
  afterAll(() => stop())
  return server
}

/** The peak growth of workerd's resident memory while `work` runs, in bytes. */
export async function memoryGrowth(server: Server, work: () => Promise<void>): Promise<number> {
  const status = `/proc/${findPid(server.dir, 'workerd')}/status`
  const resident = (): number =>
    Number(/^VmRSS:\s+(\d+)/m.exec(readFileSync(status, 'latin1'))?.[1]) * 1024
  const before = resident()
  let peak = before
  const timer = setInterval(() => {
    try {
      peak = Math.max(peak, resident())
    } catch {
      // workerd has exited. The last sample below reports that.
      clearInterval(timer)
    }
  }, 50)
  await work().finally(() => clearInterval(timer))
  const growth = Math.max(peak, resident()) - before
  console.log(`workerd: ${Math.round(before / 1e6)} MB, then ${Math.round(growth / 1e6)} MB more`)
  return growth
}
