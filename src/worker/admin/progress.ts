/** Streams progress reports during a long-running request. */
import { streamError } from '../../base/status.ts'
import { EtcdError } from '../../errors/index.ts'
import { streamResponse } from '../http/response.ts'
import { abortedResponseError } from '../service/truncation.ts'

/** Sends one progress report as a line of JSON. */
export type ProgressReporter = (progress: Readonly<Record<string, string>>) => void

/**
 * Runs `work` and streams its progress reports, followed by its response as the last line. If there
 * are no reports, the response is returned unchanged. The HTTP status is sent with the first report
 * and cannot change afterward, so a later error is written as the last line, in the stream error
 * format.
 */
export function withProgress(
  work: (report: ProgressReporter) => Promise<Response>,
): Promise<Response> {
  const { readable, writable } = new TransformStream<Uint8Array, Uint8Array>()
  const writer = writable.getWriter()
  const response = Promise.withResolvers<Response>()
  let isStreaming = false
  // Writes fail after the client disconnects. Ignore those errors, because `work` detects the
  // disconnect on its own.
  const write = (line: string) => writer.write(new TextEncoder().encode(line)).catch(() => {})
  const run = async (): Promise<void> => {
    try {
      const last = await work((progress) => {
        if (!isStreaming) response.resolve(streamResponse(readable))
        isStreaming = true
        void write(`${JSON.stringify(progress)}\n`)
      })
      if (!isStreaming) response.resolve(last)
      else await write(`${await last.text()}\n`)
    } catch (e) {
      if (!isStreaming) response.reject(e)
      else if (e instanceof EtcdError) await write(streamError(e))
      else await writer.abort(abortedResponseError(e))
    }
    if (isStreaming) await writer.close().catch(() => {})
  }
  void run()
  return response.promise
}
