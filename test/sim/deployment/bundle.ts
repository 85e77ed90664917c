/**
 * Bundles the edge into one script, with this process's limits and planted bug. Each isolate
 * evaluates the script separately (isolate.ts), so isolates share no state.
 */
import { readFile } from 'node:fs/promises'
import { fileURLToPath } from 'node:url'
import { build, stop } from 'esbuild'
import { mutated, SRC } from '../mutate.ts'

const root = fileURLToPath(SRC)

/** The platform globals that an isolate replaces. */
export const GLOBALS = [
  'Date',
  'Math',
  'setTimeout',
  'clearTimeout',
  'setInterval',
  'clearInterval',
  'crypto',
  'console',
  'FixedLengthStream',
  'Response',
  'WebSocketPair',
] as const

async function bundle(): Promise<string> {
  const { outputFiles } = await build({
    stdin: {
      contents: `export { edge } from './worker/edge.ts'\nexport { setLimits } from './limits.ts'`,
      resolveDir: root,
      loader: 'ts',
    },
    bundle: true,
    write: false,
    format: 'cjs',
    platform: 'browser',
    mainFields: ['module', 'main'],
    conditions: ['workerd', 'worker', 'browser'],
    target: 'es2024',
    external: ['cloudflare:*', 'node:*'],
    logLevel: 'error',
    plugins: [
      {
        name: 'apply mutations',
        setup({ onLoad }) {
          onLoad({ filter: /\.ts$/ }, async ({ path }) => {
            const source = await readFile(path, 'utf8')
            const isSource = path.startsWith(root)
            return {
              contents: isSource ? mutated(path.slice(root.length), source) : source,
              loader: 'ts',
            }
          })
        },
      },
    ],
  })
  await stop()
  return outputFiles[0]?.text ?? ''
}

const text = await bundle()

/** Evaluates a fresh instance of the edge. */
export const evaluate = new Function('module', ...GLOBALS, text) as (
  module: { exports: unknown },
  ...globals: readonly unknown[]
) => void
