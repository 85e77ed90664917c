import type { Readable } from 'node:stream'

/**
 * Reads a request body, and returns the bytes read. Stops early if the body exceeds `maxBytes` or
 * takes longer than `timeoutMs`. In that case `body.readableEnded` is false, and the rest of the
 * body is still in the paused stream.
 */
export function readBody(body: Readable, maxBytes: number, timeoutMs: number): Promise<Buffer> {
  const chunks: Buffer[] = []
  let bytes = 0
  return new Promise((resolve) => {
    const stop = (): void => {
      clearTimeout(timer)
      body.pause().off('data', onData).off('end', stop)
      resolve(chunks.length === 1 && chunks[0] ? chunks[0] : Buffer.concat(chunks))
    }
    const onData = (chunk: Buffer): void => {
      chunks.push(chunk)
      bytes += chunk.length
      if (bytes > maxBytes) stop()
    }
    const timer = setTimeout(stop, timeoutMs)
    body.on('data', onData).on('end', stop)
  })
}
