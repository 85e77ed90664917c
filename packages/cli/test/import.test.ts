import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { quorate, serve } from './run.ts'

/** Imports new keys into a server that allows 128 operations. Returns the accepted writes. */
async function importKeys(count: number, flags: readonly string[] = [], succeeded = true) {
  const dir = mkdtempSync(join(tmpdir(), 'quorate-import-'))
  onTestFinished(() => rmSync(dir, { recursive: true }))
  const file = join(dir, 'keys.env')
  writeFileSync(file, Array.from({ length: count }, (_, i) => `K${i}=1\n`).join(''))
  const writes: { readonly compare?: readonly object[] }[] = []
  const url = await serve(async (request, response) => {
    const txn = JSON.parse(Buffer.concat(await request.toArray()).toString())
    if (txn.success.length > 128)
      return void response.writeHead(400).end('{"code":3,"message":"too many operations"}')
    const isWrite = 'request_put' in txn.success[0]
    if (isWrite) writes.push(txn)
    const responses = isWrite ? [] : txn.success.map(() => ({ response_range: { header: {} } }))
    response.end(JSON.stringify({ header: {}, succeeded: succeeded || !isWrite, responses }))
  })
  return { ...(await quorate(['--endpoints', url, 'import', file, ...flags])), writes }
}

test('an import is one guarded transaction, and fails if a guard does', async () => {
  const { code, writes } = await importKeys(3)
  expect([code, writes.map(({ compare }) => compare?.length)]).toEqual([0, [3]])
  expect((await importKeys(3, [], false)).err).toMatch(/^Error: Nothing was imported/)
})

test('a large import writes nothing without --batches', async () => {
  const rejected = await importKeys(200)
  expect(rejected).toMatchObject({ code: 1, writes: [], err: expect.stringContaining('--batches') })
  expect(rejected.err).not.toContain('Imported')
  expect((await importKeys(200, ['--dry-run'])).err).toContain('needs --batches')
  expect((await importKeys(200, ['--batches'])).writes).toHaveLength(2)
})
