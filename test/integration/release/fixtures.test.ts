/** Runs the current code on the data directory of every recorded release, and on its own. */
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { settleWaitMs } from '../../../src/etcd/settle.ts'
import { post } from '../../chaos/api.ts'
import { b64 } from '../../harness/encoding.ts'
import { start, temporaryDir, waitForUrl } from '../../harness/processes.ts'
import { call, eventually, RESPONSE_MS } from '../../release/api.ts'
import {
  logIn,
  type Recording,
  readCaching,
  readContents,
  readOrigins,
} from '../../release/contents.ts'
import { archiveData, fillClusters } from '../../release/recorder.ts'
import { filesOf, recordedReleases } from '../../release/releases.ts'

test.for(recordedReleases())(
  'the data of release $version can be served, exported and restored',
  async ({ version }, { onTestFinished }) => {
    const files = filesOf(version)
    const dir = temporaryDir(onTestFinished)
    execFileSync('tar', ['-xzf', files.data, '-C', dir])
    await checkData(dir, readFileSync(files.contents, 'utf8'))
  },
)

test('a new recording can be served, exported and restored', async ({ onTestFinished }) => {
  const source = join(temporaryDir(onTestFinished), 'data')
  const server = start(['--port', '0', '--data-dir', source], { direct: true })
  const recording = await fillClusters(await waitForUrl(server))
  server.child.kill()
  await server.exited
  const dir = temporaryDir(onTestFinished)
  execFileSync('tar', ['-xf', '-', '-C', dir], { input: archiveData(source) })
  await checkData(dir, JSON.stringify(recording))
})

async function checkData(dir: string, recordingJson: string): Promise<void> {
  const recording: Recording = JSON.parse(recordingJson)
  expect(Object.keys(recording)).toEqual(expect.arrayContaining(['default', 'tenant']))
  const base = await waitForUrl(start(['--port', '0', '--data-dir', dir], { direct: true }))

  for (const [name, { members, contents, origins, caching, apiKey }] of Object.entries(recording)) {
    const url = `${base}/clusters/${name}`
    for (const member of members) {
      const served = await eventually(() => readContents(`${url}/members/${member}`))
      expect(served, `${name}/${member}`).toEqual(contents)
      if (origins) expect(await readOrigins(`${url}/members/${member}`)).toEqual(origins)
    }
    // The wait is not stored. Each release computes it from the stored lifetime.
    const wait_ms = settleWaitMs(Number(caching?.lifetime_ms))
    if (caching) expect(await readCaching(url)).toEqual({ ...caching, wait_ms })

    const snapshot = await fetch(`${url}/snapshot`, { headers: await logIn(url, 'root') })
    expect(snapshot.status).toBe(200)
    const copy = `${base}/clusters/${name}-copy`
    const body = await snapshot.arrayBuffer()
    const restored = await fetch(`${copy}/restore`, { method: 'POST', body })
    expect(restored.status, await restored.text()).toBe(200)
    expect(await eventually(() => readContents(copy)), `${name}, restored`).toEqual(contents)

    // Both clusters accept writes, and enforce the recorded passwords and permissions.
    for (const cluster of [url, copy]) {
      const ann = await logIn(cluster, 'ann')
      await call(cluster, '/v3/kv/put', { key: b64('app/new') }, ann)
      // The cluster with recorded origins also has a schema.
      if (origins) {
        const invalid = { key: b64('typed/on'), value: b64('1') }
        const root = await logIn(cluster, 'root')
        const put = post(cluster, '/v3/kv/put', invalid, RESPONSE_MS, root)
        await expect(put).rejects.toThrow('expected true or false')
      }
      if (apiKey)
        await call(cluster, '/v3/kv/put', { key: b64('app/key') }, { authorization: apiKey })
      if (!contents.authEnabled) continue
      const denied = post(cluster, '/v3/kv/put', { key: b64('empty') }, RESPONSE_MS, ann)
      await expect(denied).rejects.toThrow('permission denied')
    }
  }
}
