/**
 * Converts a JSON request to protobuf in one pass, without intermediate objects.
 *
 * It accepts the same input as etcd 3.7's gateway (Go's protojson, discarding unknown fields):
 * names in snake_case or lowerCamelCase, exact 64-bit integers as numbers or strings, standard or
 * URL-safe base64, and `null` for an unset field. It rejects duplicate fields, a second member of a
 * oneof, and invalid UTF-8.
 */
import { Code, Errors, EtcdError } from '../../errors/index.ts'
import { Cursor, END, Fault, type HintSink, ILL_FORMED, lossy } from './cursor.ts'
import { out, readMessage } from './message-reader.ts'
import { type MessageName, message } from './schema.ts'
import { stringFault } from './string.ts'
import { scan } from './syntax.ts'

/**
 * Formats a position as a 1-based line and column. Both are counted from the start of the JSON
 * value, and columns are measured in characters.
 */
function lineAndColumn(json: Uint8Array, from: number, pos: number): string {
  const lines = lossy.decode(json.subarray(from, pos)).split('\n')
  return `(line ${lines.length}:${[...(lines.at(-1) ?? '')].length + 1})`
}

function faultToError(fault: Fault, json: Uint8Array, from: number): EtcdError {
  const scanned = scan(json, from)
  const invalidArgument = (text: string) => new EtcdError(Code.InvalidArgument, text)
  if (scanned.kind === 'truncated') return Errors.unexpectedEOF()
  if (scanned.kind === 'invalid') return invalidArgument(scanned.reason)
  const reason =
    fault.text === ILL_FORMED ? stringFault(json.subarray(0, scanned.end), fault.pos) : fault.text
  if (reason === null) return invalidArgument('proto: unexpected EOF')
  return invalidArgument(
    `proto: ${fault.syntax ? 'syntax error ' : ''}${lineAndColumn(json, from, fault.pos)}: ${reason}`,
  )
}

export interface ReadResult {
  /** The message, encoded as protobuf. */
  readonly message: Uint8Array<ArrayBuffer>
  /** The offset just past the JSON value. */
  readonly next: number
}

/**
 * Converts the first JSON value at or after `from` to a message. Returns null if only whitespace
 * remains. Throws an EtcdError (code 3) for invalid input.
 */
export function readJSON(
  name: MessageName,
  json: Uint8Array,
  from = 0,
  hints?: HintSink,
): ReadResult | null {
  const cursor = new Cursor(json, from, hints)
  if (cursor.skipSpace() === END) return null
  const start = cursor.pos
  try {
    readMessage(cursor, message(name))
    return { message: out.take(), next: cursor.pos }
  } catch (e) {
    out.reset()
    if (e instanceof Fault) throw faultToError(e, json, start)
    throw e
  }
}
