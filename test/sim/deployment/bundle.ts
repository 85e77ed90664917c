/** Bundles the edge and the client, with this process's limits and planted bug. */

import { readFile } from 'node:fs/promises'
import { relative } from 'node:path'
import { fileURLToPath } from 'node:url'
import { build, stop } from 'esbuild'
import { mutated, SRC } from '../mutate.ts'
import { buildOptions, scriptOf, WORKER_CONDITIONS } from './runtime.ts'

const root = fileURLToPath(SRC)

async function bundle(contents: string, conditions: string[]) {
  const result = await build({
    ...buildOptions(contents, conditions),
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
  return scriptOf(() => result)
}

export const [startEdge, startClient] = await Promise.all([
  bundle(
    `export { edge } from './src/worker/edge.ts'\nexport { setLimits } from './src/limits.ts'`,
    WORKER_CONDITIONS,
  ),
  bundle(`export * from './packages/client/src/index.ts'`, []),
])
await stop()
