/**
 * Aborts streamed responses. The status has already been sent, so the abort itself must tell the
 * client that the response is incomplete.
 */

/**
 * Creates the error used to abort a response stream. On abort, workerd omits the final chunk or
 * closes the connection before the declared length, so clients can tell that the response is
 * incomplete. The error is marked `retryable`, like a lost connection, because the platform logs
 * any other error as an uncaught exception.
 */
export function abortedResponseError(cause: unknown): Error {
  const message = cause instanceof Error ? cause.message : String(cause)
  return Object.assign(new Error(`the response was aborted: ${message}`), { retryable: true })
}

/**
 * Declares a body's length, so that HTTP/1.0 clients, which have no chunked encoding, can also
 * detect truncation. Node has no FixedLengthStream and does not need one.
 */
export function withLength(
  body: ReadableStream<Uint8Array>,
  bytes: number,
): ReadableStream<Uint8Array> {
  if (typeof FixedLengthStream === 'undefined') return body
  const { readable, writable } = new FixedLengthStream(bytes)
  // The reader gets the error from the stream itself.
  body.pipeTo(writable).catch(() => {})
  return readable
}
