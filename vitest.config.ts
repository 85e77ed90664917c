import { globSync, readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { defineConfig, type TestProjectInlineConfiguration } from 'vitest/config'
import './scripts/proto/test-codec.ts'

type ProjectOptions = NonNullable<TestProjectInlineConfiguration['test']>

const root = fileURLToPath(new URL('.', import.meta.url))

// A developer's own settings for Quorate or etcd must not change what the tests do.
for (const name of Object.keys(process.env))
  if (/^(ETCD_|ETCDCTL_|QUORATE_(?!TEST_))/.test(name)) delete process.env[name]

const SMOKE = 'test/smoke/**/*.test.ts'
const INTEGRATION = ['test/integration/**/*.test.ts', 'packages/*/test/integration/**/*.test.ts']
/** These run inside workerd, in a Vitest process that one of the client's integration tests starts. */
const IN_WORKERS = 'packages/client/test/workers/**'
const unitFiles = globSync(['test/**/*.test.ts', 'packages/*/test/**/*.test.ts'], {
  cwd: root,
  exclude: [SMOKE, ...INTEGRATION, IN_WORKERS],
})

/** A unit test needs a process of its own if it mocks a module or measures memory. */
function needsIsolation(file: string): boolean {
  return /\bvi\.(mock|doMock)\(|harness\/memory\.ts/.test(readFileSync(root + file, 'utf8'))
}

/** Matches the files whose path in the repository starts with `pattern`. */
const under = (pattern: string) => new RegExp(root.replace(/\W/g, '\\$&') + pattern)

/** The protobuf codecs. They are large, and import nothing that a test mocks. */
const CODECS = under('(src|test)/proto/(generated/\\w+\\.js|protobuf\\.ts)')

/**
 * The modules that hold no state: most of src/, and the simulated cluster with everything that it
 * imports. Node loads them once per process, so they are also optimized only once. All other
 * modules are loaded again for each file (harness/setup.ts).
 */
const STATELESS = [
  CODECS,
  under('src/(?!worker|durable|testing)'),
  under('test/harness/(cluster|member|real-member|sim-member|node|disk|node-sql|loop)\\.ts'),
  under('test/harness/(network|stream|sockets|faults|prng|trace)\\.ts'),
  under('test/harness/(requests|call-errors|encoding|prometheus)\\.ts'),
]

const inProcess: ProjectOptions = {
  tags: [{ name: 'slow', description: 'Runs in the extended suite instead of npm test.' }],
  testTimeout: process.env.QUORATE_TEST_LONG ? 3_600_000 : 120_000,
  hookTimeout: 120_000,
  // Simulated clusters make much short-lived garbage, so a larger young generation is faster.
  execArgv: ['--max-semi-space-size=64'],
}

const withProcesses: ProjectOptions = {
  tags: [{ name: 'release', description: 'Runs in npm test -- release instead of CI.' }],
  globalSetup: ['test/harness/global-setup.ts'],
  testTimeout: process.env.QUORATE_TEST_LONG ? 3_600_000 : 120_000,
  hookTimeout: 120_000,
}

function project(name: string, options: ProjectOptions): TestProjectInlineConfiguration {
  // Tests import the packages' sources, whether or not they are built.
  const alias = [
    { find: /^@quorate\/client$/, replacement: `${root}packages/client/src/index.ts` },
    { find: /^@quorate\/client\/rpc$/, replacement: `${root}packages/client/src/rpc.ts` },
    {
      find: /^@quorate\/client\/internal$/,
      replacement: `${root}packages/client/src/internal/index.ts`,
    },
    { find: /^@quorate\/grpc$/, replacement: `${root}packages/grpc/src/index.ts` },
  ]
  // Polling ends as soon as the condition holds, so only a failing test waits this long.
  const expect = { poll: { timeout: 30_000 } }
  return {
    resolve: { alias },
    test: { name, setupFiles: ['test/harness/setup.ts'], expect, ...options },
  }
}

export default defineConfig({
  test: {
    // Show the logs of the edge and the members only for tests that fail.
    silent: 'passed-only',
    // The default leaves one core idle, which is half of a small machine.
    maxWorkers: '100%',
    projects: [
      project('unit', {
        ...inProcess,
        include: unitFiles.filter((file) => !needsIsolation(file)),
        isolate: false,
        server: { deps: { external: STATELESS } },
      }),
      project('unit-isolated', {
        ...inProcess,
        include: unitFiles.filter(needsIsolation),
        server: { deps: { external: [CODECS] } },
      }),
      project('smoke', { ...withProcesses, include: [SMOKE] }),
      project('integration', { ...withProcesses, include: INTEGRATION }),
    ],
  },
})
