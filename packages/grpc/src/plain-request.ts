/**
 * Requests by HTTP/1.1 that are plain calls of the JSON API. What is said in any other way than
 * clients say it every day is none: the cluster itself reads that, so no two readers can differ
 * about where a request ends.
 */
import { RPCS } from './generated/rpcs.ts'

/** The frequent calls with a single response, by path. */
const CALLS = new Map<string, { readonly method: number; readonly writes: boolean }>(
  [
    ...[RPCS.Range, RPCS.Put, RPCS.DeleteRange, RPCS.Txn, RPCS.Compact],
    ...[RPCS.LeaseGrant, RPCS.LeaseRevoke, RPCS.LeaseTimeToLive, RPCS.LeaseKeepAlive],
    ...[RPCS.LeaseLeases, RPCS.MemberList, RPCS.Status, RPCS.Alarm, RPCS.HashKV],
    ...[RPCS.AuthStatus, RPCS.UserList, RPCS.UserGet, RPCS.RoleList, RPCS.RoleGet],
  ].map(({ paths, id, write }) => [paths[0], { method: id, writes: write }]),
)

/** A body with one keepalive, as most have: there may be several, and they may come one by one. */
const ONE = /^\s*\{\s*"ID"\s*:\s*("?)\d{1,19}\1\s*\}\s*$/

/** What a client says of itself, which changes no answer. */
const OF_NO_MATTER: ReadonlySet<string> = new Set([
  'accept',
  'accept-encoding',
  'accept-language',
  'cache-control',
  'content-type',
  'pragma',
  'sec-fetch-mode',
  'user-agent',
])
const END = Buffer.from('\r\n\r\n')
const MAX_HEAD_BYTES = 8 * 1024
const MAX_BODY_BYTES = 256 * 1024
/** `Name: value`, in printable ASCII. */
const HEADER = /^([\w-]+): ?([\x21-\x7e](?:[\x20-\x7e]*[\x21-\x7e])?)$/
const HOST = /^(?:[\w.-]+|\[[\da-f:.]+\])(?::\d{1,5})?$/i
const LOOPBACK = /^(?:localhost|127(?:\.\d{1,3}){3}|\[::1\])(?::\d+)?$/i
const UINT = /^\d{1,15}$/
const REQUEST_ID = /^[\da-f]{32}$/i

export interface PlainRequest {
  readonly method: number
  readonly writes: boolean
  /** Whether the client calls this machine by a name for itself. */
  readonly isHere: boolean
  /** As the header `Authorization` has it; empty: there is none. */
  readonly token: string
  /** Null: the client gave it none. */
  readonly requestId: Uint8Array | null
  readonly minRevision: number
  /** The connection ends with the answer. */
  readonly isLast: boolean
  readonly body: Buffer
  /** Head and body, as they came. */
  readonly bytes: Buffer
}

/**
 * The request that these bytes begin with; null: they begin another one. A number: they may be the
 * beginning of one, which has so many bytes at least.
 */
export function readPlain(bytes: Buffer): PlainRequest | number | null {
  const end = bytes.indexOf(END)
  if (end === -1) return bytes.length > MAX_HEAD_BYTES ? null : bytes.length + 1
  const [first = '', ...lines] = bytes.toString('latin1', 0, end).split('\r\n')
  const head = headOf(first, lines)
  if (head === null) return null
  const begin = end + END.length
  const length = begin + head.bodyBytes
  if (bytes.length < length) return length
  const body = bytes.subarray(begin, length)
  const { method } = head.request
  if (method === RPCS.LeaseKeepAlive.id && !ONE.test(body.toString('latin1'))) return null
  return { ...head.request, body, bytes: bytes.subarray(0, length) }
}

interface Head {
  readonly request: Omit<PlainRequest, 'body' | 'bytes'>
  readonly bodyBytes: number
}

/** Null: it is that of another request. */
function headOf(first: string, lines: readonly string[]): Head | null {
  const call = /^POST (\/\S+) HTTP\/1\.1$/.exec(first)?.[1]
  const known = call === undefined ? undefined : CALLS.get(call)
  if (known === undefined) return null
  const said = new Map<string, string>()
  for (const line of lines) {
    const [, name = '', value = ''] = HEADER.exec(line) ?? []
    const key = name.toLowerCase()
    if (key === '') return null
    if (OF_NO_MATTER.has(key)) continue
    if (said.has(key)) return null
    said.set(key, value)
  }
  const take = (name: string, form: RegExp): string | null | undefined => {
    const value = said.get(name)
    said.delete(name)
    return value === undefined ? null : form.test(value) ? value : undefined
  }
  const host = take('host', HOST)
  const length = take('content-length', UINT)
  const connection = take('connection', /^(?:keep-alive|close)$/i)
  const token = take('authorization', /^.{1,4096}$/)
  const id = take('quorate-request-id', REQUEST_ID)
  const revision = take('quorate-min-revision', UINT)
  if (said.size > 0 || !host || !length || Number(length) > MAX_BODY_BYTES) return null
  if (connection === undefined || token === undefined || id === undefined || revision === undefined)
    return null
  return {
    request: {
      ...known,
      isHere: LOOPBACK.test(host),
      token: token ?? '',
      requestId: id === null ? null : Buffer.from(id, 'hex'),
      minRevision: Number(revision ?? 0),
      isLast: connection?.toLowerCase() === 'close',
    },
    bodyBytes: Number(length),
  }
}
