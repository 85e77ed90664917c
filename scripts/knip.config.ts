/**
 * Finds unused files and exports in the product code. `npm test -- unused` runs knip twice:
 *
 * - By default, every export must be imported somewhere, if only by a test.
 * - With `--production`, tests do not count, so it finds code that only tests use. An export passes
 *   if its own file uses it. Tag a deliberate hook for tests with `@internal`.
 *
 * Patterns that end with "!" are the product code.
 */
import type { KnipConfig } from 'knip'

const config: KnipConfig = ({ production }) => ({
  include: ['files', 'exports', 'types'],
  // A type may be exported because an exported signature mentions it.
  ignoreExportsUsedInFile: production || { interface: true, type: true },
  ignoreIssues: { '**/generated/**': ['exports', 'types'] },
  // The entries below include all tests, so Vitest's configuration need not be loaded.
  vitest: false,
  workspaces: {
    '.': {
      entry: [
        'src/{worker/main,worker/classes,testing/index}.ts!',
        // This file is imported by generated JavaScript, but knip only reads the generated
        // declarations.
        'src/proto/protobuf.ts!',
        '{bench,scripts,test}/**/*.ts',
      ],
      project: ['src/**/*.ts!'],
    },
    'packages/*': {
      entry: [
        'src/{index,main,rpc,testing/index}.{ts,tsx}!',
        // Bundled by path, not imported.
        'src/**/*.worker.ts!',
        'src/{runtime/built.ts,create/main.ts}!',
        '{scripts,test}/**/*.ts',
      ],
      project: ['src/**/*.{ts,tsx}!'],
    },
  },
})

export default config
