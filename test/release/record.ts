/**
 * `npm run release:record`: records HEAD as the release of its version. It runs that commit in
 * workerd, fills three clusters, and saves the data directory together with the expected contents.
 * An earlier recording of the same version is replaced.
 */
import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { homedir, tmpdir } from 'node:os'
import { dirname, join, relative } from 'node:path'
import { gzipSync } from 'node:zlib'
import { replicaPeerURL } from '../../src/cluster/replicas.ts'
import { root, waitForUrl } from '../harness/processes.ts'
import { addMember, call, eventually, memberNames } from './api.ts'
import {
  type Recording,
  readCaching,
  readContents,
  readOrigins,
  writeContents,
} from './contents.ts'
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
  save({ version, commit, format }, recording, archiveData())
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
    const tenant = `${url}/clusters/tenant`
    await writeContents(url, 'default')
    await addMember(url, 'm4', false)
    await call(url, '/clusters/tenant')
    await writeContents(tenant, 'tenant')
    const recording: Recording = {}
    recording.default = { members: await memberNames(url), contents: await readContents(url) }
    const members = await memberNames(tenant)
    const key = { name: 'ci', user: 'ann' }
    const { api_key: apiKey } = await call<{ api_key: string }>(
      tenant,
      '/v3/auth/apikey/create',
      key,
    )
    await call(tenant, '/v3/auth/enable')
    recording.tenant = { members, contents: await eventually(() => readContents(tenant)), apiKey }
    recording.default.origins = await readOrigins(url)
    await call(url, '/v3/cluster/member/add', { peerURLs: [replicaPeerURL('oc')], isLearner: true })
    await call(url, '/v3/settle/lifetime/set', { lifetime_ms: 7000 })
    recording.default.caching = await eventually(() => readCaching(url))
    const status = await fetch(`${url}/clusters/default/upgrade`)
    const { format } = (await status.json()) as { format?: number }
    if (format === undefined) throw new Error(`the upgrade status failed: HTTP ${status.status}`)
    return { format, recording }
  } finally {
    server.child.kill()
    await server.exited
  }
}

/** Returns the persistent files as a tar archive. The others are recreated at each start. */
function archiveData(): Buffer {
  const anonymous = ['--owner=0', '--group=0', '--numeric-owner']
  const args = ['-cf', '-', ...anonymous, '-C', dataDir, 'quorate.json', 'objects']
  const archive = execFileSync('tar', args, { maxBuffer: Infinity })
  for (const path of [dir, root, `${homedir()}/`])
    if (path.length > 2 && archive.includes(path))
      throw new Error(`the data directory contains the local path ${path}`)
  return archive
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
