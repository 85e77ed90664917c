/** The build steps that the CLI and create-quorate share. */
import { cpSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import type { BuildOptions } from 'esbuild'

export const root = fileURLToPath(new URL('../../..', import.meta.url))

export const COMMAND_BUILD_OPTIONS = {
  bundle: true,
  platform: 'node',
  target: 'node20',
  format: 'esm',
  conditions: ['@quorate/source'],
  // Some packages can be bundled only in their ES module form.
  mainFields: ['module', 'main'],
  absWorkingDir: root,
  metafile: true,
  // CommonJS packages load Node's modules with `require`. Node 20 has no Promise.withResolvers.
  banner: {
    js: `import { createRequire as requireFrom } from 'node:module'
const require = requireFrom(import.meta.url)
Promise.withResolvers ??= function () {
  const all = {}
  all.promise = new this((resolve, reject) => Object.assign(all, { resolve, reject }))
  return all
}`,
  },
} satisfies BuildOptions

/** Adds the files that `quorate create` reads. */
export function addTemplate(dist: string): void {
  cpSync(join(root, 'packages/cli/template/app'), join(dist, 'template'), { recursive: true })
  // Tells `quorate create` that the registry's packages are ours. See scripts/packages.ts.
  if (process.env.QUORATE_RELEASE) writeFileSync(join(dist, 'published'), '')
}
