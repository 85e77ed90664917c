/** Credentials go to the endpoints that the user gave, and not to those that a server lists. */
import { expect, test } from 'vitest'
import { quorate, serve } from './run.ts'

/** Serves a cluster under /own, whose member is at `address`. Records the calls outside /own. */
async function setUp(isQuorate: boolean, address = (_own: string, other: string) => other) {
  const outside: string[] = []
  const listener: Parameters<typeof serve>[0] = ({ url = '' }, response) => {
    if (!url.startsWith('/own/')) outside.push(url)
    if (isQuorate) response.setHeader('quorate-version', '0.2.0')
    const members = [{ ID: '1', name: 'm1', clientURLs: [address(own, other)] }]
    const header = { revision: '1', member_id: '2' }
    response.end(JSON.stringify({ header, token: 't', members }))
  }
  const own = `${await serve(listener)}/own`
  const other = await serve(listener)
  const run = (line: string, endpoints = own) =>
    quorate(['--endpoints', endpoints, ...line.split(' ')])
  return { own, other, outside, run }
}

test.each([
  '--user ann:pw',
  '--service-token id:secret',
  '--auth-jwt-token jwt',
  `--api-key qk_1_${'0'.repeat(64)}`,
])('with %s, --cluster reaches a Quorate member through the endpoint', async (flag) => {
  const { own, outside, run } = await setUp(true)
  const { out } = await run(`endpoint status --cluster ${flag}`)
  expect([out.split(',')[0], outside]).toEqual([`${own}/members/m1`, []])
})

test.each(['endpoint health --cluster', 'defrag --cluster', 'move-leader 1', 'doctor'])(
  '%s asks for the address of an etcd member',
  async (line) => {
    const { outside, run } = await setUp(false)
    const { out, err } = await run(`${line} --user ann:pw`)
    expect(outside).toEqual([])
    expect(out + err).toContain('add the client URLs that you trust to --endpoints')
  },
)

test.each(['er', '/../other', '/%2e%2e/other'])(
  'the endpoint plus "%s" is another address',
  async (suffix) => {
    const { outside, run } = await setUp(false, (own) => own + suffix)
    const { code } = await run('endpoint status --cluster --user ann:pw')
    expect([code, outside]).toEqual([128, []])
  },
)

test('--cluster calls a member directly without credentials, or if the user listed it', async () => {
  const { own, other, run } = await setUp(true)
  const anonymous = await run('endpoint status --cluster')
  const listed = await run('endpoint status --cluster --user ann:pw', `${own},${other}`)
  expect([anonymous, listed].map(({ out }) => out.split(',')[0])).toEqual([other, other])
})
