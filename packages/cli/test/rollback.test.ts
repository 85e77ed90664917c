import { PassThrough } from 'node:stream'
import { json } from 'node:stream/consumers'
import { expect, onTestFinished, test, vi } from 'vitest'
import { quorate, serve } from './run.ts'

/** Rolls back on a terminal, against a cluster at revision 9. Returns the requests. */
async function rollback(input: string, ...flags: string[]) {
  const stdin = Object.assign(new PassThrough(), { isTTY: true })
  const spy = vi.spyOn(process, 'stdin', 'get').mockReturnValue(stdin as never)
  onTestFinished(() => spy.mockRestore())
  stdin.write(input)
  const requests: unknown[] = []
  const url = await serve(async (request, response) => {
    requests.push(await json(request))
    response.end(JSON.stringify({ header: { revision: '9' }, changed: true }))
  })
  await quorate(['--endpoints', url, 'rollback', 'a', '--to', '5', ...flags], { isTTY: true })
  return requests
}

test('a confirmed rollback is conditional on its preview', async () => {
  expect(await rollback('y\n')).toMatchObject([{ dry_run: true }, { if_unchanged_since: '9' }])
})

test('a declined rollback sends only the preview', async () => {
  expect(await rollback('n\n')).toMatchObject([{ dry_run: true }])
})

test('--yes skips the preview and the condition', async () => {
  expect(await rollback('', '--yes')).toMatchObject([{ dry_run: false, if_unchanged_since: '0' }])
})
