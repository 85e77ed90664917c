/** `quorate restore --replace` on workerd. */
import { execFile } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { b64 } from '../../harness/encoding.ts'
import { startServer } from './server.ts'

test('the CLI replaces the default cluster, and the named clusters survive', async () => {
  const { url } = await startServer(onTestFinished)
  const dir = mkdtempSync(join(tmpdir(), 'quorate-replace-'))
  onTestFinished(() => rmSync(dir, { recursive: true }))
  const file = join(dir, 'backup.db')
  const cli = (...args: string[]): Promise<string> =>
    new Promise((resolve) =>
      execFile(
        process.execPath,
        ['packages/cli/bin/quorate.js', '--endpoints', url, ...args],
        (_, out, err) => resolve(out + err),
      ),
    )
  const post = (path: string, body: object = {}) =>
    fetch(`${url}${path}`, { method: 'POST', body: JSON.stringify(body) })
  const json = async (path: string, body?: object) => (await post(path, body)).json()
  const key = b64('k')
  const valueIs = (value: string) => ({ kvs: [{ value: b64(value) }] })

  await json('/v3/kv/put', { key, value: b64('good') })
  await cli('snapshot', 'save', file)
  await json('/v3/kv/put', { key, value: b64('bad') })
  await json('/clusters/named')
  const watch = await post('/v3/watch', { create_request: { key } })

  expect(await cli('restore', file, '--replace')).toContain('Nothing was replaced')
  expect(await json('/v3/kv/range', { key })).toMatchObject(valueIs('bad'))
  expect(await cli('restore', file, '--replace', '--yes')).toContain('Restored cluster default')
  expect(await watch.text()).toContain('was replaced by a restore')
  expect(await json('/v3/kv/range', { key })).toMatchObject(valueIs('good'))
  expect(await (await fetch(`${url}/clusters`)).json()).toMatchObject({
    clusters: [{ name: 'default', generation: 1 }, { name: 'named' }],
  })
  expect(await cli('backup')).toContain('default/')
  expect(await cli('upgrade', 'status')).toContain('named')
})
