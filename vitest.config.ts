import { fileURLToPath } from 'node:url'
import { defineConfig } from 'vitest/config'

const SMOKE = 'test/smoke/**/*.test.ts'
const INTEGRATION = ['test/integration/**/*.test.ts', 'packages/*/test/integration/**/*.test.ts']
/** These run inside workerd, in a Vitest process that one of the client's integration tests starts. */
const IN_WORKERS = 'packages/client/test/workers/**'

// Tests import the client's source, whether or not the package is built.
const client = fileURLToPath(new URL('packages/client/src', import.meta.url))

/** For tests that start real processes. */
const withProcesses = {
  globalSetup: ['test/harness/global-setup.ts'],
  testTimeout: 120_000,
  hookTimeout: 120_000,
  // Polling ends as soon as the condition holds, so only a failing test waits this long.
  expect: { poll: { timeout: 30_000 } },
}

export default defineConfig({
  resolve: {
    alias: [
      { find: /^@quorate\/client$/, replacement: `${client}/index.ts` },
      { find: /^@quorate\/client\/rpc$/, replacement: `${client}/rpc.ts` },
    ],
  },
  test: {
    // Show the logs of the edge and the members only for tests that fail.
    silent: 'passed-only',
    setupFiles: ['test/harness/setup.ts'],
    // The default leaves one core idle, which is half of a small machine.
    maxWorkers: '100%',
    projects: [
      {
        extends: true,
        test: {
          name: 'unit',
          include: ['test/**/*.test.ts', 'packages/*/test/**/*.test.ts'],
          exclude: [SMOKE, ...INTEGRATION, IN_WORKERS],
          testTimeout: process.env.QUORATE_TEST_LONG ? 3_600_000 : 60_000,
          // Simulated clusters make much short-lived garbage; a larger young generation is faster.
          execArgv: ['--max-semi-space-size=64'],
        },
      },
      { extends: true, test: { name: 'smoke', include: [SMOKE], ...withProcesses } },
      { extends: true, test: { name: 'integration', include: INTEGRATION, ...withProcesses } },
    ],
  },
})
