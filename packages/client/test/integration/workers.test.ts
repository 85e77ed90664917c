/** The client in a Worker, in a real workerd. */
import { spawn } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import type { Readable } from 'node:stream'
import { build } from 'esbuild'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { connect } from '../../src/index.ts'
import { type Server, startQuorateWithAuth } from './servers.ts'

const password = 'a good password'
let server: Server
let app: string
const cleanUps: (() => void)[] = []

beforeAll(async () => {
  server = await startQuorateWithAuth(password)
  app = await startWorker()
})
afterAll(async () => {
  for (const cleanUp of cleanUps) cleanUp()
  await server.stop()
})

async function startWorker(): Promise<string> {
  const dir = mkdtempSync(join(tmpdir(), 'quorate-client-'))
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
      durableObjectNamespaces = [(className = "Room", uniqueKey = "room")],
      durableObjectStorage = (inMemory = void),
      bindings = [
        (name = "ROOMS", durableObjectNamespace = "Room"),
        (name = "URL", text = "${server.url}"),
        (name = "PASSWORD", text = "${password}")])),
    (name = "internet", network = (allow = ["private", "public"]))],
  sockets = [(name = "http", address = "127.0.0.1:0", http = (), service = "app")]);
`
  writeFileSync(join(dir, 'config.capnp'), config)
  const args = ['serve', '--control-fd=3', join(dir, 'config.capnp')]
  const child = spawn('node_modules/.bin/workerd', args, {
    stdio: ['ignore', 'inherit', 'inherit', 'pipe'],
  })
  cleanUps.push(() => {
    child.kill('SIGKILL')
    rmSync(dir, { recursive: true, force: true })
  })
  for await (const line of createInterface({ input: child.stdio[3] as Readable })) {
    const { event, port } = JSON.parse(line) as { event: string; port: number }
    if (event === 'listen') return `http://127.0.0.1:${port}`
  }
  throw new Error('workerd exited before it listened')
}

async function callApp(path: string): Promise<unknown> {
  const response = await fetch(`${app}/${path}`)
  return response.json()
}

test('reads, writes and watches, with one client for all requests', async () => {
  expect(await callApp('keys/a')).toEqual({ result: 'on' })
  expect(await callApp('txn/once')).toEqual({ result: true })
  expect(await callApp('txn/once')).toEqual({ result: false })
  expect(await callApp('watch/b')).toEqual({ result: '1' })
  const many = await Promise.all(Array.from({ length: 20 }, (_, i) => callApp(`keys/many-${i}`)))
  expect(many).toEqual(many.map(() => ({ result: 'on' })))
  const q = connect({ url: server.url, username: 'root', password })
  // The Worker responded without waiting for this write.
  await expect.poll(() => q.get('seen/a').text()).toBe('keys')
})

test('concurrent requests hold a lock one at a time', async () => {
  const results = await Promise.all(Array.from({ length: 5 }, () => callApp('lock/l')))
  expect(results.map((response) => (response as { result: number }).result).sort()).toEqual([
    0, 1, 2, 3, 4,
  ])
})

test('an aborted request does not affect later requests', async () => {
  for (let i = 0; i < 10; i++) {
    const signal = AbortSignal.timeout(3 * i)
    await fetch(`${app}/lock/cut`, { signal }).catch(() => {})
  }
  expect(await callApp('keys/after')).toEqual({ result: 'on' })
})

test('results survive RPC and storage', async () => {
  const entry = { key: 'cloned', keyBytes: 'cloned', value: 'new', revision: 'bigint', version: 2 }
  const previous = { key: 'cloned', value: 'old' }
  const results = {
    put: { previous },
    get: entry,
    getAll: { 0: entry, count: 1, revision: 'bigint' },
    page: { 0: entry },
    txn: { results: [entry] },
    history: { revisions: [{ changes: [{ entry, previous }] }, {}] },
    snapshot: { entries: [entry], stale: false },
  }
  expect(await callApp('results/cloned')).toMatchObject({ result: [results, results] })
})
