/** Packages that consist of a version, for tests of how Quorate finds its tools. */
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

/** Installs a package in `dir`, and returns its folder. Like workerd, it exports a binary's path. */
export function fakePackage(dir: string, name: string, version: string, fields = {}): string {
  const folder = join(dir, 'node_modules', name)
  mkdirSync(folder, { recursive: true })
  writeFileSync(join(folder, 'package.json'), JSON.stringify({ name, version, ...fields }))
  writeFileSync(join(folder, 'index.js'), "exports.default = __dirname + '/binary'")
  return folder
}
