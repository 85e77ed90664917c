/** The client in a Worker, in a real workerd. */
import { spawn } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { build } from 'esbuild'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { freePort } from '../../../../test/etcd/servers.ts'
import { waitFor } from '../../../../test/harness/processes.ts'
import { connect } from '../../src/index.ts'
import { PATIENT, type Server, startQuorate } from './servers.ts'

const password = 'a good password'
let server: Server
let app: string
const ends: (() => void)[] = []

beforeAll(async () => {
  server = await startQuorate({ QUORATE_ROOT_PASSWORD: password })
  const authorization = `Basic ${btoa(`root:${password}`)}`
  await fetch(`${server.url}/clusters/default`, { method: 'POST', headers: { authorization } })
  app = await startWorker()
})
afterAll(async () => {
  for (const end of ends) end()
  await server.stop()
})

async function startWorker(): Promise<string> {
  const dir = mkdtempSync(join(tmpdir(), 'quorate-client-'))
  const port = await freePort()
  const entry = new URL('app.worker.ts', import.meta.url).pathname
  const outfile = join(dir, 'app.js')
  await build({
    entryPoints: [entry],
    outfile,
    bundle: true,
    format: 'esm',
    target: 'es2022',
    external: ['cloudflare:*'],
  })
  const config = `using Workerd = import "/workerd/workerd.capnp";
const config :Workerd.Config = (
  services = [
    (name = "app", worker = (
      modules = [(name = "app.js", esModule = embed "app.js")],
      compatibilityDate = "2026-01-01",
      bindings = [(name = "URL", text = "${server.url}"), (name = "PASSWORD", text = "${password}")])),
    (name = "internet", network = (allow = ["private", "public"]))],
  sockets = [(name = "http", address = "127.0.0.1:${port}", http = (), service = "app")]);
`
  writeFileSync(join(dir, 'config.capnp'), config)
  const child = spawn('node_modules/.bin/workerd', ['serve', join(dir, 'config.capnp')], {
    stdio: 'inherit',
  })
  ends.push(() => {
    child.kill('SIGKILL')
    rmSync(dir, { recursive: true, force: true })
  })
  const url = `http://127.0.0.1:${port}`
  await waitFor(() => fetch(url).then(Boolean, () => false), 10_000)
  return url
}

async function ask(path: string): Promise<unknown> {
  const response = await fetch(`${app}/${path}`)
  return response.json()
}

test('reads, writes and watches, with one client for all requests', async () => {
  expect(await ask('keys/a')).toEqual({ result: 'on' })
  expect(await ask('txn/once')).toEqual({ result: true })
  expect(await ask('txn/once')).toEqual({ result: false })
  expect(await ask('watch/b')).toEqual({ result: '1' })
  const many = await Promise.all(Array.from({ length: 20 }, (_, i) => ask(`keys/many-${i}`)))
  expect(many).toEqual(many.map(() => ({ result: 'on' })))
  const q = connect({ url: server.url, username: 'root', password })
  // No answer has waited for that write.
  await expect.poll(() => q.get('seen/a').text(), PATIENT).toBe('keys')
})

test('locks a section that requests enter at the same time', async () => {
  const results = await Promise.all(Array.from({ length: 5 }, () => ask('lock/l')))
  expect(results.map((one) => (one as { result: number }).result).sort()).toEqual([0, 1, 2, 3, 4])
})

test('a request that is cut off harms no other', async () => {
  for (let i = 0; i < 10; i++) {
    const signal = AbortSignal.timeout(3 * i)
    await fetch(`${app}/lock/cut`, { signal }).catch(() => {})
  }
  expect(await ask('keys/after')).toEqual({ result: 'on' })
})
