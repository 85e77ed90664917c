/** Parses key ranges (a key, a range, a prefix, or from a key onward) and other arguments. */
import type { Bytes, Range } from '@quorate/client'
import { endOfPrefix } from '@quorate/client/rpc'
import { type Command, InvalidArgumentError } from 'commander'
import { CommandError, EXIT } from './errors.ts'

export interface RangeOptions {
  readonly prefix?: boolean
  readonly fromKey?: boolean
}

export interface KeyRange {
  readonly key: Uint8Array
  readonly range_end?: Uint8Array
}

export function rangeOptions(command: Command): Command {
  return command
    .option('--prefix', 'match all keys with this prefix')
    .option('--from-key', 'match this key and every key after it')
}

export function parseKeyRange(
  key: string,
  end: string | undefined,
  { prefix = false, fromKey = false }: RangeOptions,
): KeyRange {
  if (prefix && fromKey) throw usageError('--prefix and --from-key cannot be used together')
  if (end !== undefined && (prefix || fromKey))
    throw usageError('a range end cannot be used with --prefix or --from-key')
  const bytes = Buffer.from(key)
  if (end !== undefined) return { key: bytes, range_end: Buffer.from(end) }
  if (!prefix && !fromKey) return { key: bytes }
  // etcd rejects an empty key. The smallest key is a zero byte.
  const from = bytes.length === 0 ? ZERO : bytes
  return { key: from, range_end: prefix && bytes.length > 0 ? endOfPrefix(bytes) : ZERO }
}

/** Like `parseKeyRange`, but returns the keys in the form that the client's methods take. */
export function parseKeys(key: string, options: RangeOptions): Bytes | Range {
  const { key: from, range_end: to } = parseKeyRange(key, undefined, options)
  return to === undefined ? from : { from, to }
}

const ZERO = Buffer.from([0])

export function usageError(message: string): CommandError {
  return new CommandError(message, EXIT.badArguments)
}

/** Parses an integer option, such as a revision or a limit. */
export function parseInteger(text: string): bigint {
  if (!/^-?\d+$/.test(text)) throw new InvalidArgumentError('Expected an integer.')
  return BigInt(text)
}

/** Parses a hexadecimal lease or member ID. */
export function parseHexId(text: string): bigint {
  if (!/^[\da-f]+$/i.test(text))
    throw usageError(`invalid ID "${text}": expected a hexadecimal number`)
  return BigInt(`0x${text}`)
}
