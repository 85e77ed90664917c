/**
 * A server that responds without parsing requests, used to measure the load generator's maximum
 * rate. It runs in its own process.
 */
import { spawn } from 'node:child_process'
import { createServer } from 'node:net'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { onExit } from '../cleanup.ts'
import type { Target } from './target.ts'

const BODY =
  '{"header":{"cluster_id":"14841639068965178418","member_id":"10276657743932975437","revision":"5","raft_term":"2"}}'
const RESPONSE = Buffer.from(
  `HTTP/1.1 200 OK\r\ncontent-type: application/json\r\ncontent-length: ${BODY.length}\r\n\r\n${BODY}`,
)

/**
 * Responds once per chunk. Each connection has one request in flight and a request fits in one TCP
 * segment, so every chunk is one request.
 */
function serve(): void {
  const server = createServer((socket) => {
    socket.setNoDelay(true)
    socket.on('data', () => socket.write(RESPONSE))
    socket.on('error', () => {})
  })
  server.listen(0, '127.0.0.1', () => {
    const address = server.address()
    if (typeof address === 'object' && address !== null) process.stdout.write(`${address.port}\n`)
  })
  process.stdin.on('end', () => process.exit(0)).resume()
}

export async function startTrivial(): Promise<Target> {
  const child = spawn(
    process.execPath,
    ['--disable-warning=ExperimentalWarning', fileURLToPath(import.meta.url)],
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
    name: 'trivial',
    ports: [port],
    pids: () => (child.pid === undefined ? [] : [child.pid]),
    stop,
  }
}

if (process.argv[1] === fileURLToPath(import.meta.url)) serve()
