/** The steps of a recording, which `npm run release:record` and the fixture test share. */
import { execFileSync } from 'node:child_process'
import { homedir } from 'node:os'
import { dirname } from 'node:path'
import { replicaPeerURL } from '../../src/cluster/replicas.ts'
import { root } from '../harness/processes.ts'
import { addMember, call, eventually, memberNames } from './api.ts'
import {
  type Recording,
  readCaching,
  readContents,
  readOrigins,
  writeContents,
} from './contents.ts'

/** Fills two clusters of the new deployment at `url`, and returns their contents. */
export async function fillClusters(url: string): Promise<Recording> {
  const tenant = `${url}/clusters/tenant`
  await writeContents(url, 'default')
  await addMember(url, 'm4', false)
  await call(url, '/clusters/tenant')
  await writeContents(tenant, 'tenant')
  const recording: Recording = {}
  recording.default = { members: await memberNames(url), contents: await readContents(url) }
  const members = await memberNames(tenant)
  const key = { name: 'ci', user: 'ann' }
  const { api_key: apiKey } = await call<{ api_key: string }>(tenant, '/v3/auth/apikey/create', key)
  await call(tenant, '/v3/auth/enable')
  recording.tenant = { members, contents: await eventually(() => readContents(tenant)), apiKey }
  recording.default.origins = await readOrigins(url)
  await call(url, '/v3/cluster/member/add', { peerURLs: [replicaPeerURL('oc')], isLearner: true })
  await call(url, '/v3/settle/lifetime/set', { lifetime_ms: 7000 })
  recording.default.caching = await eventually(() => readCaching(url))
  return recording
}

/** Returns the persistent files as a tar archive. The others are recreated at each start. */
export function archiveData(dataDir: string): Buffer {
  const anonymous = ['--owner=0', '--group=0', '--numeric-owner']
  const args = ['-cf', '-', ...anonymous, '-C', dataDir, 'quorate.json', 'objects']
  const archive = execFileSync('tar', args, { maxBuffer: Infinity })
  for (const path of [dirname(dataDir), root, `${homedir()}/`])
    if (path.length > 2 && archive.includes(path))
      throw new Error(`the data directory contains the local path ${path}`)
  return archive
}
