/** Streams progress reports during a long-running request. */
import { streamError } from '../../base/status.ts'
import { EtcdError } from '../../errors.ts'
import { streamResponse } from '../http/response.ts'
import { brokenOff } from '../service/broken.ts'

/** Sends one progress report as a line of JSON. */
export type Report = (progress: Readonly<Record<string, string>>) => void

/**
 * Runs `work` and streams its reports, followed by its response as the last line. If it reports
 * nothing, its response is returned unchanged. The first report commits the HTTP status, so a later
 * error is sent as the last line, in the format of a stream error.
 */
export function withReports(work: (report: Report) => Promise<Response>): Promise<Response> {
  const { readable, writable } = new TransformStream<Uint8Array, Uint8Array>()
  const writer = writable.getWriter()
  const response = Promise.withResolvers<Response>()
  let hasBegun = false
  // Writes fail after a disconnect. That is ignored here, because `work` detects it itself.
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
