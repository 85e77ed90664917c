/**
 * Bundles the edge and the client into one script each, with this process's limits and planted bug.
 * Each isolate or app evaluates its script separately, so they share no state.
 */
import { readFile } from 'node:fs/promises'
import { relative } from 'node:path'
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

/** The globals that an app replaces for the client (../settle/app.ts). */
const CLIENT_GLOBALS = [
  'Date',
  'performance',
  'Math',
  'setTimeout',
  'clearTimeout',
  'crypto',
  'globalThis',
] as const

async function bundle(contents: string, conditions: string[]): Promise<string> {
  const { outputFiles } = await build({
    stdin: { contents, resolveDir: root, loader: 'ts' },
    bundle: true,
    write: false,
    format: 'cjs',
    platform: 'browser',
    mainFields: ['module', 'main'],
    conditions,
    target: 'es2024',
    external: ['cloudflare:*', 'node:*'],
    define: { 'process.env.NODE_ENV': '"production"' },
    logLevel: 'error',
    plugins: [
      {
        name: 'apply mutations',
        setup({ onLoad }) {
          onLoad({ filter: /\.ts$/ }, async ({ path }) => {
            const source = await readFile(path, 'utf8')
            const isSource = !path.includes('/node_modules/')
            return {
              contents: isSource ? mutated(relative(root, path), source) : source,
              loader: 'ts',
            }
          })
        },
      },
    ],
  })
  return outputFiles[0]?.text ?? ''
}

const [edge, client] = await Promise.all([
  bundle(`export { edge } from './worker/edge.ts'\nexport { setLimits } from './limits.ts'`, [
    'workerd',
    'worker',
    'browser',
  ]),
  bundle(`export * from '../packages/client/src/index.ts'`, []),
])
await stop()

type Script = (module: { exports: unknown }, ...globals: readonly unknown[]) => void

/** Evaluates a fresh instance of the edge. */
export const evaluate = new Function('module', ...GLOBALS, edge) as Script

/** Evaluates a fresh instance of the client. */
export const evaluateClient = new Function('module', ...CLIENT_GLOBALS, client) as Script
