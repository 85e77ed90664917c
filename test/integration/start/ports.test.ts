/** The ports of `npm start`. */
import { once } from 'node:events'
import { readdirSync, readFileSync, readlinkSync } from 'node:fs'
import { createServer } from 'node:net'
import { describe, expect } from 'vitest'
import { MAX_MEMBERS } from '../../../packages/server/src/cluster/options.ts'
import { WATCH_HEADER } from '../../../packages/server/src/runtime/config.ts'
import { freePorts } from '../../harness/ports.ts'
import { findPid, waitForUrl } from '../../harness/processes.ts'
import { startStub, test } from './fixtures.ts'

/** Returns the IPv4 TCP ports on which a process listens. */
function listeningPorts(pid: number): number[] {
  const fds = `/proc/${pid}/fd`
  const open = new Set(readdirSync(fds).map((fd) => readlinkSync(`${fds}/${fd}`)))
  return readFileSync('/proc/net/tcp', 'latin1')
    .split('\n')
    .map((line) => line.trim().split(/ +/))
    .filter((fields) => fields[3] === '0A' && open.has(`socket:[${fields[9]}]`))
    .map((fields) => Number.parseInt(fields[1]?.split(':')[1] ?? '', 16))
}

describe.concurrent('ports', () => {
  test.for([
    ['the cluster', 0],
    ['member m2', 3],
  ] as const)(
    'the error names the port of %s if it is in use',
    async ([purpose, offset], { dir, onTestFinished }) => {
      const [base] = await freePorts(MAX_MEMBERS + 2)
      const server = createServer().listen(base + offset, '127.0.0.1')
      onTestFinished(() => void server.close())
      await once(server, 'listening')
      const started = startStub(dir, '--port', `${base}`)
      expect(await started.exited).not.toBe(0)
      expect(started.output()).toContain(
        `port ${base + offset} on 127.0.0.1 is in use (needed for ${purpose})`,
      )
    },
  )

  test.for([1, 3, 5])(
    'each of %d members has its own port, and spare ports are open',
    async (members, { dir }) => {
      const started = startStub(dir, '--members', `${members}`)
      const mainPort = Number(new URL(await waitForUrl(started)).port)
      for (let i = 0; i < 9; i++) {
        const response = await fetch(`http://127.0.0.1:${mainPort + 2 + i}/health`)
        expect(await response.json()).toMatchObject({ path: `/members/m${i + 1}/health` })
      }
      expect(started.output().match(/^ {2}m\d /gm)).toHaveLength(members)
    },
  )

  test("workerd's only TCP port rejects requests without its key", async ({ dir }) => {
    await waitForUrl(startStub(dir))
    const ports = listeningPorts(findPid(dir, 'workerd'))
    expect(ports).toHaveLength(1)
    for (const value of ['', ' cluster', `${'0'.repeat(64)} cluster`]) {
      const headers = value === '' ? {} : { [WATCH_HEADER]: value }
      expect((await fetch(`http://127.0.0.1:${ports[0]}/health`, { headers })).status).toBe(403)
    }
  })

  test('a client cannot forge request.cf', async ({ dir }) => {
    const url = await waitForUrl(startStub(dir))
    const forged = {
      'MF-CF-Blob': '{"country":"XX"}',
      'CF-Blob': '{"country":"XX"}',
      cf: '{"country":"XX"}',
    }
    for (const base of [url, url.replace(/\d+$/, (port) => `${Number(port) + 2}`)]) {
      const { cf } = (await (await fetch(`${base}/health`, { headers: forged })).json()) as {
        cf: object | null
      }
      // workerd itself adds these fields, which it gets from the kernel.
      const builtIn = /^client(Ip|Pid|Uid)$/
      expect(Object.keys(cf ?? {}).filter((name) => !builtIn.test(name))).toEqual([])
    }
  })
})
