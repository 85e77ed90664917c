/** Builds `dist/`: the CLI's `create` command and its template. */
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { build } from 'esbuild'
import { licenses } from '../../../scripts/licenses.ts'
import { addTemplate, COMMAND_BUILD_OPTIONS, root } from '../../cli/scripts/bundle.ts'

const dist = join(root, 'packages/create/dist')
rmSync(dist, { recursive: true, force: true })
const { metafile } = await build({
  ...COMMAND_BUILD_OPTIONS,
  entryPoints: ['packages/cli/src/create/main.ts'],
  outdir: dist,
})
addTemplate(dist)
writeFileSync(join(dist, 'LICENSES.txt'), licenses(Object.keys(metafile.inputs)))
