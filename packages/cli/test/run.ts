/** Runs the command line inside the test process, which is much faster than spawning it. */
import { once } from 'node:events'
import { createServer, type RequestListener } from 'node:http'
import type { AddressInfo } from 'node:net'
import { Writable } from 'node:stream'
import { onTestFinished, vi } from 'vitest'
import { reportError } from '../src/errors.ts'
import { run } from '../src/program.ts'

interface Result {
  readonly out: string
  readonly err: string
  readonly code: number
}

/** Runs one command. It replaces stdout and stderr meanwhile, so calls must not overlap. */
export async function quorate(args: readonly string[], { isTTY = false } = {}): Promise<Result> {
  const [out, err] = [capture('stdout', isTTY), capture('stderr', isTTY)]
  try {
    await run(args).catch(reportError)
    return { out: out.text(), err: err.text(), code: Number(process.exitCode ?? 0) }
  } finally {
    process.exitCode = undefined
    out.restore()
    err.restore()
  }
}

function capture(name: 'stdout' | 'stderr', isTTY: boolean) {
  const chunks: Buffer[] = []
  const stream = new Writable({
    write(chunk, _, done) {
      chunks.push(chunk)
      done()
    },
  })
  Object.assign(stream, { isTTY, hasColors: () => false })
  return { text: () => Buffer.concat(chunks).toString(), restore: replaceStream(name, stream) }
}

/** Replaces stdout or stderr, and returns the function that restores it. */
export function replaceStream(name: 'stdout' | 'stderr', stream: Writable): () => void {
  const spy = vi.spyOn(process, name, 'get').mockReturnValue(stream as never)
  return () => spy.mockRestore()
}

/** Serves HTTP until the test ends, and returns the URL. */
export async function serve(listener: RequestListener): Promise<string> {
  const server = createServer(listener).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close().closeAllConnections())
  await once(server, 'listening')
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`
}
