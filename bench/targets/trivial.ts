/**
 * Servers that send a constant response. They measure the cost of Node's HTTP modules. Each runs in
 * its own process.
 */
import { spawn } from 'node:child_process'
import http from 'node:http'
import http2 from 'node:http2'
import type net from 'node:net'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { onExit } from '../../test/harness/cleanup.ts'
import type { Target } from './target.ts'

/** It passes the checks for both puts and gets. */
const BODY = JSON.stringify({
  header: { cluster_id: '14841639068965178418', member_id: '10276657743932975437', revision: '5' },
  kvs: [{ key: 'a'.repeat(20), value: 'v'.repeat(136) }],
  count: '1',
})
const HEADERS = { 'content-type': 'application/json', 'content-length': BODY.length }
const EMPTY_GRPC_MESSAGE = Buffer.alloc(5)

const SERVERS = {
  'node:http': () =>
    http.createServer((request, response) => {
      request.resume().on('end', () => response.writeHead(200, HEADERS).end(BODY))
    }),
  'node:http2': () =>
    http2.createServer().on('stream', (stream) => {
      stream.on('error', () => {})
      stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0' }))
      stream.resume().on('end', () => {
        if (stream.closed) return
        stream.respond({ 'content-type': 'application/grpc' }, { waitForTrailers: true })
        stream.end(EMPTY_GRPC_MESSAGE)
      })
    }),
} satisfies Record<string, () => net.Server>

type Module = keyof typeof SERVERS

function serve(module: Module): void {
  const server: net.Server = SERVERS[module]()
  server.listen(0, '127.0.0.1', () => {
    const address = server.address()
    if (typeof address === 'object' && address !== null) process.stdout.write(`${address.port}\n`)
  })
  process.stdin.on('end', () => process.exit(0)).resume()
}

/** Starts the server that is built on `module`. The one on `node:http2` speaks gRPC. */
export async function startTrivial(module: Module): Promise<Target> {
  const child = spawn(
    process.execPath,
    ['--disable-warning=ExperimentalWarning', fileURLToPath(import.meta.url), module],
    {
      stdio: ['pipe', 'pipe', 'inherit'],
    },
  )
  const exited = new Promise<void>((resolve) => child.once('close', () => resolve()))
  const stop = onExit(async () => {
    child.stdin.end()
    await exited
  })
  const port = await new Promise<number>((resolve, reject) => {
    createInterface({ input: child.stdout }).once('line', (line) => resolve(Number(line)))
    child.once('error', reject)
  })
  return {
    name: `empty ${module}`,
    ports: [port],
    pids: () => (child.pid === undefined ? [] : [child.pid]),
    stop,
  }
}

if (process.argv[1] === fileURLToPath(import.meta.url)) serve(process.argv[2] as Module)
