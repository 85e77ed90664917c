/** What clients without credentials can reach on a real server that has a root password. */
import { statSync } from 'node:fs'
import { request } from 'node:http'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { Api } from '../../harness/api.ts'
import { b64 } from '../../harness/encoding.ts'
import { start, temporaryDir, waitForUrl, workerdSocket } from '../../harness/processes.ts'

const PASSWORD = 'the right one'
// A subdirectory, so that the server creates it.
const dataDir = `${temporaryDir(afterAll)}/data`
let api: Api
let token = ''
let calls = 0

beforeAll(async () => {
  const env = { QUORATE_ROOT_PASSWORD: PASSWORD }
  api = Api.at(
    await waitForUrl(start(['--port', '0', '--data-dir', dataDir], { direct: true, env })),
  )
  await api.ok('/clusters/default', {}, `Basic ${b64(`root:${PASSWORD}`)}`)
  token = (await api.ok('/v3/auth/authenticate', { name: 'root', password: PASSWORD }))
    .token as string
})

/** Returns the status of a WebSocket upgrade for a public host name, each from a new network. */
function upgrade(path: string, authorization?: string): Promise<number | undefined> {
  const headers = {
    host: 'quorate.example',
    'cf-connecting-ip': `203.0.${++calls >> 8}.${calls & 255}`,
    connection: 'Upgrade',
    upgrade: 'websocket',
    'sec-websocket-version': '13',
    'sec-websocket-key': 'dGhlIHNhbXBsZSBub25jZQ==',
    ...(authorization === undefined ? {} : { authorization }),
  }
  return new Promise((resolve, reject) => {
    request({ socketPath: workerdSocket(dataDir), path, headers })
      .on('response', (response) => resolve(response.resume().statusCode))
      .on('upgrade', (response, socket) => {
        socket.destroy()
        resolve(response.statusCode)
      })
      .on('error', reject)
      .end()
  })
}

test.each(['/v3/watch', '/v3/lease/keepalive', '/v3/session'])(
  '%s opens a WebSocket only for a valid token',
  async (path) => {
    expect(await upgrade(path)).toBe(400)
    for (const prefix of ['', '/members/m2', '/members/zz', '/clusters/nope'])
      for (const bad of ['nonsense', 'abcdefghijklmnop.1', 'abcdefghijklmnop.9007199254740991'])
        expect(await upgrade(prefix + path, bad), `${prefix} ${bad}`).toBe(401)
    expect(await upgrade(path, token)).toBe(101)
  },
)

test.each([
  ['X-Forwarded-For', '203.0.113.5'],
  ['Forwarded', 'for=203.0.113.5'],
  ['CF-Connecting-IP', '203.0.113.5'],
])('the admin API rejects a request through a local proxy (%s: %s)', async (name, value) => {
  for (const [method, path] of [
    ['DELETE', '/clusters/default'],
    ['POST', '/clusters/x'],
    ['GET', '/clusters'],
  ] as const) {
    const { status } = await api.fetch(path, { method, headers: { [name]: value } })
    expect([401, 403]).toContain(status)
  }
})

test('other users of the machine cannot read the data directory', () => {
  expect(statSync(dataDir).mode & 0o077).toBe(0)
})
