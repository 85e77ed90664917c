/**
 * The edge's structured log: one JSON object per line, which Workers observability indexes. Lines
 * never contain secrets.
 */
import { Errors, EtcdError } from '../../errors/index.ts'
import type { Trace } from '../context/trace.ts'

/** The levels that `console` has a method for. */
type Level = 'info' | 'warn' | 'error'

export function log(level: Level, event: string, fields: Readonly<Record<string, unknown>>): void {
  console[level](JSON.stringify({ level, event, ...fields }))
}

/** Logs a bug in Quorate. The caller only gets the trace ID, which identifies this line. */
function logInternalError(e: unknown, trace: string): void {
  log('error', 'internal error', {
    trace,
    error: e instanceof Error ? (e.stack ?? e.message) : String(e),
  })
}

/**
 * Converts an exception to an error that is safe to show to a client. Anything other than an
 * EtcdError is logged and replaced with a generic internal error.
 */
export function toEtcdError(e: unknown, trace: Trace): EtcdError {
  if (e instanceof EtcdError) return e
  logInternalError(e, trace.id)
  return Errors.internal()
}
