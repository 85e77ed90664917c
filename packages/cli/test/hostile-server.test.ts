/** Text from a server cannot control the user's terminal. For the shell, see integration/shell.test.ts. */
import { expect, test } from 'vitest'
import { b64 } from '../../../test/harness/encoding.ts'
import { quorate, serve } from './run.ts'

const ATTACK = 'x\x1b]0;title\x07\x1b[31m\u009b2J\u202e'

/** Runs a command as if on a terminal, against a server that always sends this response. */
async function run(args: string, status: number, body: object): Promise<string> {
  const url = await serve((_, response) => {
    response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body))
  })
  const globals = ['--endpoints', url, '--command-timeout', '50s']
  const { out, err } = await quorate([...globals, ...args.split(' ')], { isTTY: true })
  return out + err
}

const header = { revision: '2' }

test.each([
  ['export', 200, { header, count: '1', kvs: [{ key: b64(ATTACK), value: b64(ATTACK) }] }],
  ['user list', 200, { header, users: [ATTACK] }],
  ['member list -w json', 200, { header, members: [{ ID: '1', name: ATTACK }] }],
  ['endpoint status', 400, { code: 3, message: ATTACK }],
])('%s escapes control characters', async (args, status, body) => {
  const output = await run(args, status, body)
  expect(output).toContain('title')
  expect(output.replaceAll('\n', '')).not.toMatch(/[\p{Cc}\p{Cf}]/u)
})
