/**
 * Replaces bundle.ts in the published CLI, which has prebuilt Workers instead of sources. See
 * packages/cli/scripts/build.ts.
 */
import { readFileSync } from 'node:fs'
import { basename } from 'node:path'
import type * as fromSource from './bundle.ts'

function read(name: string): string {
  return readFileSync(new URL(name, import.meta.url), 'utf8')
}

export const bundle: typeof fromSource.bundle = (entry) =>
  read(`workers/${basename(entry, '.ts')}.js`)

export const compatibility: typeof fromSource.compatibility = () =>
  JSON.parse(read('compatibility.json'))
