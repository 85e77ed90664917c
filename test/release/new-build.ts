/** Builds the working tree as the release that the upgrade test upgrades to. */
import { join } from 'node:path'
import { type BuildOptions, build } from 'esbuild'
import { MAX_MEMBERS } from '../../packages/server/src/cluster/options.ts'
import { bundleOptions, WORKER_BUILD_OPTIONS } from '../../packages/server/src/runtime/bundle.ts'
import { maxStoreFormat } from '../../src/mvcc/tables/migrations.ts'
import { CLUSTER_FORMAT } from '../../src/version.ts'
import { root } from '../harness/processes.ts'
import type { Release } from './releases.ts'

export interface Build {
  readonly code: string
  /** The highest cluster format that the code supports. */
  readonly format: number
}

/**
 * Returns the esbuild options that imitate a release with this format and a store migration. They
 * apply only if the working tree has no real migration to test.
 */
function imitateFormatChange(format: number): Pick<BuildOptions, 'define' | 'inject'> {
  return {
    define: { ...WORKER_BUILD_OPTIONS.define, TEST_CLUSTER_FORMAT: String(format) },
    inject: [join(root, 'test/harness/store-migration.ts')],
  }
}

export async function buildWorkingTree(release: Release): Promise<Build> {
  if (CLUSTER_FORMAT < release.format)
    throw new Error(`CLUSTER_FORMAT is lower than in release ${release.version}`)
  const format = Math.max(CLUSTER_FORMAT, release.format + 1)
  const hasMigration = maxStoreFormat() > release.format
  const members = Array.from({ length: MAX_MEMBERS }, (_, i) => `m${i + 1}`)
  const { outputFiles } = await build({
    ...bundleOptions(join(root, 'src/worker/main.ts'), members, true),
    ...(hasMigration ? {} : imitateFormatChange(format)),
  })
  const [file] = outputFiles
  if (file === undefined) throw new Error('esbuild produced no output')
  return { code: file.text, format }
}
