/**
 * `npm run release`: checks that HEAD is a recorded release, and publishes all public packages. See
 * docs/internals/releases.md. npm passes on its own flags, as in `npm run release --dry-run`.
 */
import { execFileSync } from 'node:child_process'
import { globSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import manifest from '../package.json' with { type: 'json' }
import { recordedReleases } from '../test/release/releases.ts'
import { packAll, publishAll } from './packages.ts'

/** The code that writes a release's data directory. */
const RECORDED_PATHS = ['src', 'packages/server/src']

const dir = mkdtempSync(join(tmpdir(), 'quorate-release-'))
try {
  check()
  publishAll(packAll(dir, process.env), process.env)
} catch (error) {
  console.error(`quorate: cannot release: ${(error as Error).message}.`)
  process.exitCode = 1
} finally {
  rmSync(dir, { recursive: true, force: true })
}

function check(): void {
  const { version } = manifest
  const { GITHUB_REF_TYPE, GITHUB_REF_NAME } = process.env
  if (process.argv.length > 2)
    throw new Error('this script takes no arguments. Pass flags to npm, without "--"')
  if (GITHUB_REF_TYPE === 'tag' && GITHUB_REF_NAME !== `v${version}`)
    throw new Error(`the tag is ${GITHUB_REF_NAME}, but the version is ${version}`)
  if (git('status', '--porcelain') !== '') throw new Error('the working tree is not clean')
  if (globSync('.changeset/*.md').length > 0)
    throw new Error('there are unapplied changesets. Run "npm run changeset -- version"')
  const [release] = recordedReleases()
  const isCurrent =
    release?.version === version &&
    git('diff', '--name-only', release.commit, '--', ...RECORDED_PATHS) === ''
  if (!isCurrent)
    throw new Error(`this code is not recorded as ${version}. Run "npm run release:record"`)
}

function git(...args: string[]): string {
  return execFileSync('git', args, { encoding: 'utf8' })
}
