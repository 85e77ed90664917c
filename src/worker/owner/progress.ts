/** An answer that tells how far its work is, for who waits long and wants to see it. */
import { streamError } from '../../base/status.ts'
import { EtcdError } from '../../errors.ts'
import { streamResponse } from '../http/response.ts'
import { brokenOff } from '../service/broken.ts'

/** What is told: a line of JSON. */
export type Report = (progress: Readonly<Record<string, string>>) => void

/**
 * The work's own answer, as the last line after those that it has reported. Work that reports
 * nothing is answered as ever. By the first report the status has left, so a refusal from then on
 * is the last line, in the form of a stream's.
 */
export function withReports(work: (report: Report) => Promise<Response>): Promise<Response> {
  const { readable, writable } = new TransformStream<Uint8Array, Uint8Array>()
  const writer = writable.getWriter()
  const response = Promise.withResolvers<Response>()
  let hasBegun = false
  // Whoever is gone reads none of it. The work hears of that by itself.
  const say = (line: string) => writer.write(new TextEncoder().encode(line)).catch(() => {})
  const end = async (): Promise<void> => {
    try {
      const last = await work((progress) => {
        if (!hasBegun) response.resolve(streamResponse(readable))
        hasBegun = true
        void say(`${JSON.stringify(progress)}\n`)
      })
      if (!hasBegun) response.resolve(last)
      else await say(`${await last.text()}\n`)
    } catch (e) {
      if (!hasBegun) response.reject(e)
      else if (e instanceof EtcdError) await say(streamError(e))
      else await writer.abort(brokenOff(e))
    }
    if (hasBegun) await writer.close().catch(() => {})
  }
  void end()
  return response.promise
}
