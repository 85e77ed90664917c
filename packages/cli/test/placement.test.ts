/** The commands that warn about regions. `deploy` is covered in integration/deploy.test.ts. */
import { text } from 'node:stream/consumers'
import { expect, test } from 'vitest'
import { quorate, serve } from './run.ts'

test('member add warns about the new set of voters, unless the cluster is local', async () => {
  const members = [
    ...['m1.wnam', 'm2.enam', 'm3.sam'].map((host) => ({ peerURLs: [`http://${host}:2380`] })),
    ...['l1.oc', 'l2.oc'].map((host) => ({ peerURLs: [`http://${host}:2380`], isLearner: true })),
  ]
  const url = await serve((_, response) => response.end(JSON.stringify({ members })))
  const add = (endpoint: string) =>
    quorate(['--endpoints', endpoint, 'member', 'add', 'm3', '--peer-urls', 'http://m3.sam:2380'])
  expect(await add(url)).toMatchObject({ code: 0, err: `Target: ${url}\n` })
  // This address reaches the same server, but the CLI does not treat it as local.
  expect(await add(url.replace('127.0.0.1', '0.0.0.0'))).toMatchObject({
    code: 0,
    err: expect.stringContaining('Warning: 2 of 3 voters may be in enam'),
  })
})

test('clusters create and restore send the jurisdiction and print warnings', async () => {
  const requests: string[] = []
  const url = await serve(async (request, response) => {
    requests.push(`${request.url} ${await text(request)}`)
    response.end(JSON.stringify({ name: 'a', state: 'ready', warnings: ['careful'] }))
  })
  for (const command of ['clusters create a', '--cluster-name a restore b/c.db']) {
    const result = await quorate(['--endpoints', url, ...command.split(' '), '--jurisdiction=eu'])
    expect(result).toMatchObject({
      code: 0,
      err: expect.stringMatching(/^Target: .*\nWarning: careful\n$/),
    })
  }
  expect(requests).toEqual([
    '/clusters/a {"jurisdiction":"eu"}',
    '/clusters/a/restore?progress=true&from=b%2Fc.db&jurisdiction=eu ',
  ])
})
