/** Streams progress reports during a long-running request. */
import { streamError } from '../../base/status.ts'
import { EtcdError } from '../../errors.ts'
import { streamResponse } from '../http/response.ts'
import { abortedResponseError } from '../service/truncation.ts'

/** Sends one progress report as a line of JSON. */
export type ProgressReporter = (progress: Readonly<Record<string, string>>) => void

/**
 * Runs `work` and streams its reports, followed by its response as the last line. If it reports
 * nothing, its response is returned unchanged. The first report commits the HTTP status, so a later
 * error is sent as the last line, in the format of a stream error.
 */
export function withProgress(
  work: (report: ProgressReporter) => Promise<Response>,
): Promise<Response> {
  const { readable, writable } = new TransformStream<Uint8Array, Uint8Array>()
  const writer = writable.getWriter()
  const response = Promise.withResolvers<Response>()
  let isStreaming = false
  // Writes fail after a disconnect. That is ignored here, because `work` detects it itself.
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
