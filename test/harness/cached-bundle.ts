/** Wraps packages/server/src/runtime/bundle.ts so that each Worker is bundled once per test run. */
import { createHash } from 'node:crypto'
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import * as uncached from '../../packages/server/src/runtime/bundle.ts'

export const { compatibility } = uncached

export const bundle: typeof uncached.bundle = (entry, members, separate = false) => {
  // The global setup removes this directory when the run ends.
  const dir = process.env.QUORATE_TEST_BUNDLES
  if (dir === undefined) return uncached.bundle(entry, members, separate)
  const key = JSON.stringify([resolve(entry), members, separate])
  const file = join(dir, `${createHash('sha256').update(key).digest('hex')}.js`)
  if (!existsSync(file)) {
    // Write atomically, because another test file may be reading or writing the same bundle.
    const partial = `${file}.${process.pid}`
    writeFileSync(partial, uncached.bundle(entry, members, separate))
    renameSync(partial, file)
  }
  return readFileSync(file, 'utf8')
}
