/**
 * Builds the published files in `dist/`. There are two self-contained bundles: the `quorate`
 * module, and the test Worker that `@quorate/client/testing` runs.
 */
import { mkdirSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { build } from 'esbuild'
import { compatibility, WORKER_BUILD_OPTIONS } from '../packages/server/src/runtime/bundle.ts'
import { licenses } from './licenses.ts'

const root = fileURLToPath(new URL('..', import.meta.url))
const dist = join(root, 'dist')

const { outputFiles, metafile } = await build({
  ...WORKER_BUILD_OPTIONS,
  absWorkingDir: root,
  entryPoints: { index: 'src/worker/classes.ts', 'testing.worker': 'src/testing/index.ts' },
  outdir: dist,
  write: false,
  metafile: true,
  // Identifiers are not minified, so that stack traces stay readable.
  minifySyntax: true,
  minifyWhitespace: true,
})
const { date, flags } = compatibility()
const testing = await build({
  stdin: {
    contents: `import { fileURLToPath } from 'node:url'
export { checkTestRunner, projectWorkerd } from '@quorate/server/toolchain'
export const path = fileURLToPath(new URL('testing.worker.js', import.meta.url))
export const compatibilityDate = ${JSON.stringify(date)}
export const compatibilityFlags = ${JSON.stringify(flags)}`,
    resolveDir: root,
  },
  bundle: true,
  platform: 'node',
  format: 'esm',
  outfile: join(dist, 'testing.js'),
  write: false,
})
mkdirSync(dist, { recursive: true })
for (const { path, contents } of [...outputFiles, ...testing.outputFiles])
  writeAtomically(path, contents)
writeAtomically(join(dist, 'LICENSES.txt'), licenses(Object.keys(metafile.inputs)))

/** Writes a file atomically, because another build may be running and its output may be in use. */
function writeAtomically(path: string, contents: string | Uint8Array): void {
  const partial = `${path}.${process.pid}`
  writeFileSync(partial, contents)
  renameSync(partial, path)
}
