/**
 * Makes `dist/`, which is what others install: `quorate` for Workers that have a cluster inside,
 * and what `@quorate/client/testing` runs. Each is one file, with all that it needs.
 */
import { mkdirSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { build } from 'esbuild'
import { asWorker, compatibility } from '../packages/server/src/runtime/bundle.ts'
import { licenses } from './licenses.ts'

const root = fileURLToPath(new URL('..', import.meta.url))
const dist = join(root, 'dist')

const { outputFiles, metafile } = await build({
  ...asWorker,
  absWorkingDir: root,
  entryPoints: { index: 'src/worker/embedded.ts', 'testing.worker': 'src/testing/index.ts' },
  outdir: dist,
  write: false,
  metafile: true,
  // Names stay as they are, for who reads a stack.
  minifySyntax: true,
  minifyWhitespace: true,
})
const { date, flags } = compatibility()
mkdirSync(dist, { recursive: true })
for (const { path, contents } of outputFiles) put(path, contents)
put(
  join(dist, 'testing.js'),
  `import { fileURLToPath } from 'node:url'
export const path = fileURLToPath(new URL('testing.worker.js', import.meta.url))
export const compatibilityDate = ${JSON.stringify(date)}
export const compatibilityFlags = ${JSON.stringify(flags)}
`,
)
put(join(dist, 'LICENSES.txt'), licenses(Object.keys(metafile.inputs)))

/** Whole or not at all: another build may be running, and what it makes be in use. */
function put(path: string, contents: string | Uint8Array): void {
  const partial = `${path}.${process.pid}`
  writeFileSync(partial, contents)
  renameSync(partial, path)
}
