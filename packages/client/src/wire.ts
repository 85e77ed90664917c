/** What a message of etcd's is to this client: a typed object, and a table of its fields. */

/**
 * The type of a field: a scalar of protobuf, the names of an enum in the order of their numbers, or
 * a message.
 */
export type FieldType =
  | 'bytes'
  | 'string'
  | 'bool'
  | 'int64'
  | 'uint64'
  | 'uint32'
  | readonly string[]
  | (() => Fields)

/**
 * `list`: it is repeated. `union`: one of several scalars, which are not there when they are zero.
 */
export type Field = readonly [number: number, type: FieldType, kind?: 'list' | 'union']
export type Fields = Readonly<Record<string, Field>>

/** The fields of the message T, by etcd's names. */
export type Message<T> = { readonly [K in keyof T]-?: Field }

/** A message as a caller writes it: what is left out is zero, false or empty. */
export type Input<T> = T extends Uint8Array | bigint | string | number | boolean
  ? T
  : T extends readonly (infer One)[]
    ? readonly Input<One>[]
    : { readonly [K in keyof T]?: Input<T[K]> | undefined }

/** One RPC of etcd's, with the messages it takes and answers. */
export interface Rpc<Request, Response> {
  /** Its number in a session: `id` in services.proto. */
  readonly method: number
  /** Its path at etcd's JSON gateway, below `/v3/`. */
  readonly path: string
  readonly request: Message<Request>
  readonly response: Message<Response>
  /** It may change something, so it must not be done twice. */
  readonly writes?: true
  /** It may stay open for long: a watch, an observer, a snapshot, a lock or a campaign. */
  readonly waits?: true
}

/** The value of a field that a message does not have; undefined: it is not there. */
export function zeroOf([, type, kind]: Field): unknown {
  if (kind === 'list') return []
  if (typeof type === 'function' || kind === 'union') return undefined
  if (typeof type === 'object') return type[0]
  return ZEROS[type]
}

const ZEROS = {
  bytes: new Uint8Array(0),
  string: '',
  bool: false,
  int64: 0n,
  uint64: 0n,
  uint32: 0,
} as const
