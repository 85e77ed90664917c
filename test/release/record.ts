/**
 * `npm run release:record`: records HEAD as the release of its version. It runs that commit in
 * workerd, fills three clusters, and saves the data directory together with the expected contents.
 * An earlier recording of the same version is replaced.
 */
import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join, relative } from 'node:path'
import { gzipSync } from 'node:zlib'
import { root, waitForUrl } from '../harness/processes.ts'
import type { Recording } from './contents.ts'
import { archiveData, fillClusters } from './recorder.ts'
import { extractCommit, filesOf, type Release, startCommit } from './releases.ts'

const dir = mkdtempSync(join(tmpdir(), 'quorate-record-'))
const [sourceDir, dataDir] = [join(dir, 'source'), join(dir, 'data')]
try {
  const commit = git('rev-parse', 'HEAD')
  if (git('status', '--porcelain', '-uno', '--', '.', ':!test/release/recorded') !== '')
    throw new Error('the working tree has uncommitted changes, which would not be in the release')
  extractCommit(commit, sourceDir)
  const { version } = JSON.parse(readFileSync(join(sourceDir, 'package.json'), 'utf8'))
  const { format, recording } = await runRelease()
  save({ version, commit, format }, recording, archiveData(dataDir))
} finally {
  rmSync(dir, { recursive: true, force: true })
}

function git(...args: string[]): string {
  return execFileSync('git', args, { cwd: root, encoding: 'utf8' }).trim()
}

async function runRelease(): Promise<{ format: number; recording: Recording }> {
  const server = await startCommit(sourceDir, dataDir)
  try {
    const url = await waitForUrl(server)
    const recording = await fillClusters(url)
    const status = await fetch(`${url}/clusters/default/upgrade`)
    const { format } = (await status.json()) as { format?: number }
    if (format === undefined) throw new Error(`the upgrade status failed: HTTP ${status.status}`)
    return { format, recording }
  } finally {
    server.child.kill()
    await server.exited
  }
}

function save(release: Release, recording: Recording, archive: Buffer): void {
  const files = filesOf(release.version)
  mkdirSync(dirname(files.release), { recursive: true })
  writeFileSync(files.data, gzipSync(archive, { level: 9 }))
  writeFileSync(files.contents, `${JSON.stringify(recording, null, 2)}\n`)
  writeFileSync(files.release, `${JSON.stringify(release, null, 2)}\n`)
  const folder = relative(root, dirname(files.release))
  console.log(`Recorded ${release.commit} as release ${release.version}. Commit ${folder}.`)
}
