/** `npm run release:try`: publishes the working tree to a registry on loopback, until Ctrl-C. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { shellWord } from '../../packages/cli/src/output/shell.ts'
import { startRegistry, workDir } from './registry.ts'

const dir = workDir()
const { url, settings } = await startRegistry(dir)
const file = join(dir, 'env.sh')
const exports = Object.entries(settings).map(([name, to]) => `export ${name}=${shellWord(to)}\n`)
writeFileSync(file, exports.join(''))
console.log(`
The packages are on ${url} until you press Ctrl-C. In another terminal, run:

  source ${shellWord(file)} && npm create quorate

In that terminal, npm, pnpm and Bun get every package through this registry.`)
