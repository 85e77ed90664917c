/**
 * The Worker's edge as one text, with the limits and the planted bug of this process. Each isolate
 * runs it anew (isolate.ts), so that what one remembers, no other knows.
 */
import { readFile } from 'node:fs/promises'
import { fileURLToPath } from 'node:url'
import { build, stop } from 'esbuild'
import { mutated, SRC } from '../mutate.ts'

const root = fileURLToPath(SRC)

/** What an isolate finds in place of the platform's. */
export const GLOBALS = [
  'Date',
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
        name: 'as this process has it',
        setup({ onLoad }) {
          onLoad({ filter: /\.ts$/ }, async ({ path }) => {
            const source = await readFile(path, 'utf8')
            const ours = path.startsWith(root)
            return {
              contents: ours ? mutated(path.slice(root.length), source) : source,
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

/** Evaluates the edge anew: nobody else has its memory. */
export const evaluate = new Function('module', ...GLOBALS, text) as (
  module: { exports: unknown },
  ...globals: readonly unknown[]
) => void
