/** For concurrent tests of `npm start` that run a stub Worker. */
import { test as base } from 'vitest'
import {
  post as postWithin,
  type StartedProcess,
  start,
  temporaryDir,
} from '../../harness/processes.ts'

/** `dir` is an empty directory. Whatever runs on it is killed when the test ends. */
export const test = base.extend<{ dir: string }>({
  dir: ({ onTestFinished }, use) => use(temporaryDir(onTestFinished)),
})

export const ENTRY = ['--entry', 'test/integration/workerd/stub.worker.ts']

/** Starts the stub Worker without npm. Later flags override earlier ones. */
export function startStub(dir: string, ...flags: string[]): StartedProcess {
  return start(['--port', '0', '--data-dir', dir, ...ENTRY, ...flags], { direct: true })
}

/** A workerd that has just been started may take seconds to respond. */
export const post = (url: string, body: unknown) => postWithin(url, body, 30_000)
