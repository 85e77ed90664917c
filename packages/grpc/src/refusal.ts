import { Code, StatusError } from './status.ts'

/**
 * Turns an HTTP error response into a StatusError, or into a plain Error if the cluster is
 * temporarily unavailable or the body is not one of its errors.
 */
export function refusalOf(httpStatus: number, body: string): Error {
  try {
    const { code, message } = JSON.parse(body) as { code: number; message: unknown }
    const isError = Number.isInteger(code) && code > Code.OK && code <= Code.Unauthenticated
    if (isError && code !== Code.Unavailable) return new StatusError({ code, text: `${message}` })
    return new Error(`${message}`)
  } catch {
    return new Error(`the cluster answers with HTTP status ${httpStatus}`)
  }
}
