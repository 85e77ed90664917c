/** Text from a server cannot control the user's terminal or shell. */
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { fileURLToPath } from 'node:url'
import { expect, onTestFinished, test } from 'vitest'

const ATTACK = 'x\x1b]0;title\x07\x1b[31m\u009b2J\u202e'
const BIN = fileURLToPath(new URL('../bin/quorate.js', import.meta.url))
const AS_TERMINAL = 'data:text/javascript,process.stdout.isTTY=true;process.stdout.hasColors=()=>0'
const base64 = (value: string) => Buffer.from(value).toString('base64')

/** Runs a command as if on a terminal, against a server that always sends this response. */
async function run(args: string, status: number, body: object): Promise<string> {
  const server = createServer((_, response) => {
    response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body))
  }).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  const endpoint = `127.0.0.1:${(server.address() as AddressInfo).port}`
  const globals = ['--endpoints', endpoint, '--command-timeout', '50s']
  const all = ['--import', AS_TERMINAL, BIN, ...globals, ...args.split(' ')]
  const child = spawn(process.execPath, all, { stdio: ['ignore', 'pipe', 'pipe'] })
  return (await Promise.all([text(child.stdout), text(child.stderr)])).join('')
}

const header = { revision: '2' }

test.each([
  ['export', 200, { header, count: '1', kvs: [{ key: base64(ATTACK), value: base64(ATTACK) }] }],
  ['user list', 200, { header, users: [ATTACK] }],
  ['member list -w json', 200, { header, members: [{ ID: '1', name: ATTACK }] }],
  ['endpoint status', 400, { code: 3, message: ATTACK }],
])('%s escapes control characters', async (args, status, body) => {
  const output = await run(args, status, body)
  expect(output).toContain('title')
  expect(output.replaceAll('\n', '')).not.toMatch(/[\p{Cc}\p{Cf}]/u)
})

test('the variables that member add prints are safe to source', async () => {
  const name = '$(echo ran)`echo ran`"\\'
  const members = [{ ID: '1', name, peerURLs: ['http://a:1'] }]
  const output = await run('member add m2 --peer-urls http://b:1', 200, { header, members })
  const input = `${output.slice(output.indexOf('ETCD_NAME'))}printf %s "$ETCD_INITIAL_CLUSTER"`
  expect(execFileSync('sh', { input, encoding: 'utf8' })).toBe(`${name}=http://a:1`)
})
