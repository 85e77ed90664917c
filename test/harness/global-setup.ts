/**
 * Sets up the bundle cache and the shared deployment. Runs once before the smoke or integration
 * tests.
 */
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { TestProject } from 'vitest/node'
import { start, waitForUrl } from './processes.ts'

declare module 'vitest' {
  interface ProvidedContext {
    /** The URL of the shared deployment. */
    deployment: string
  }
}

export default async function setup(project: TestProject): Promise<() => Promise<void>> {
  const dir = mkdtempSync(join(tmpdir(), 'quorate-shared-'))
  process.env.QUORATE_TEST_BUNDLES = join(dir, 'bundles')
  mkdirSync(process.env.QUORATE_TEST_BUNDLES)
  const server = start(['--port', '0', '--data-dir', join(dir, 'data')], { direct: true })
  const teardown = async () => {
    server.child.kill()
    await server.exited
    rmSync(dir, { recursive: true, force: true })
  }
  try {
    project.provide('deployment', await waitForUrl(server))
  } catch (error) {
    await teardown()
    throw error
  }
  return teardown
}
