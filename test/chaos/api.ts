/** A client for etcd's JSON API that uses the types in history.ts. Works with Quorate and etcd. */
import { Agent, request as httpRequest, type IncomingMessage } from 'node:http'
import { text } from 'node:stream/consumers'
import { b64 } from '../harness/encoding.ts'
import type { CallResponse, Change, Event, Kv, Request, State, Step } from './history.ts'

export type Json = Readonly<Record<string, unknown>>

/** A definite failure: the server rejected the call, or the connection was refused. */
export class DefiniteFailure extends Error {}

/** The gRPC status codes that guarantee that the call did not and will not take effect. */
const DEFINITE_FAILURE_CODES: ReadonlySet<unknown> = new Set([3, 5, 6, 9, 11])

const fromB64 = (text: unknown): string => Buffer.from(String(text ?? ''), 'base64').toString()

const agent = new Agent({ keepAlive: true })

/**
 * Posts a request and returns the parsed response. Throws {@link DefiniteFailure} if the call had
 * no effect. After any other error, the outcome is unknown.
 */
export async function post<T = Json>(
  url: string,
  path: string,
  body: Json,
  ms: number,
  headers: Readonly<Record<string, string>> = {},
): Promise<T> {
  const signal = AbortSignal.timeout(ms)
  const response = await open(url, path, body, signal, headers)
  const responseText = await text(response)
  if (response.statusCode === 200) return JSON.parse(responseText) as T
  let code: unknown
  try {
    code = (JSON.parse(responseText) as Json).code
  } catch {
    // The body is not an API error.
  }
  const message = `${path}: ${response.statusCode} ${responseText.slice(0, 200)}`
  throw DEFINITE_FAILURE_CODES.has(code) ? new DefiniteFailure(message) : new Error(message)
}

/** Sends a POST request and returns the response as a stream. */
export function open(
  url: string,
  path: string,
  body: Json,
  signal: AbortSignal,
  headers: Readonly<Record<string, string>> = {},
): Promise<IncomingMessage> {
  const payload = JSON.stringify(body)
  const length = { 'content-length': Buffer.byteLength(payload) }
  return new Promise((resolve, reject) => {
    const options = { agent, method: 'POST', signal, headers: { ...headers, ...length } }
    const onError = (error: NodeJS.ErrnoException): void =>
      reject(error.code === 'ECONNREFUSED' ? new DefiniteFailure(error.message) : error)
    httpRequest(url + path, options, resolve)
      .on('error', onError)
      .end(payload)
  })
}

/** The JSON API omits fields that are zero or empty. */
interface WireKv {
  readonly key?: string
  readonly value?: string
  readonly create_revision?: string
  readonly mod_revision?: string
  readonly version?: string
}

function decodeKv({ key, value, create_revision, mod_revision, version }: WireKv): Kv {
  return {
    key: fromB64(key),
    value: fromB64(value),
    create: Number(create_revision ?? 0),
    mod: Number(mod_revision ?? 0),
    version: Number(version ?? 0),
  }
}

interface WireResponse {
  readonly header?: { readonly revision?: string }
  readonly kvs?: readonly WireKv[]
  readonly prev_kv?: WireKv
  readonly prev_kvs?: readonly WireKv[]
  /** The result of an increment. */
  readonly value?: string
  readonly succeeded?: boolean
  readonly responses?: readonly Readonly<Record<string, WireResponse>>[]
}

function decodeKvs({ kvs, prev_kv, prev_kvs, value }: WireResponse): readonly Kv[] {
  if (value !== undefined) return [{ ...decodeKv({}), value }]
  return [...(kvs ?? []), ...(prev_kvs ?? []), ...(prev_kv ? [prev_kv] : [])].map(decodeKv)
}

function encodeStep(step: Step): readonly [path: string, name: string, body: Json] {
  if ('put' in step) {
    const { put, value, lease, prev } = step
    const body = { key: b64(put), value: b64(value), ...(lease && { lease }) }
    return ['/v3/kv/put', 'request_put', { ...body, ...(prev && { prev_kv: true }) }]
  }
  if ('delete' in step)
    return ['/v3/kv/deleterange', 'request_delete_range', { key: b64(step.delete), prev_kv: true }]
  if ('increment' in step)
    return ['/v3/kv/increment', 'quorate_increment', { key: b64(step.increment), by: step.by }]
  const { get, end } = step
  const body = { key: b64(get), ...(end && { range_end: b64(end) }) }
  return ['/v3/kv/range', 'request_range', body]
}

/** Executes a transaction. A single unconditional step is sent as a call of its own. */
export async function executeTxn(
  url: string,
  request: Request,
  ms: number,
  headers?: Readonly<Record<string, string>>,
): Promise<CallResponse> {
  const [first, ...others] = request.success
  if (first !== undefined && others.length === 0 && request.compare.length === 0) {
    const [path, , body] = encodeStep(first)
    const response = await post<WireResponse>(url, path, body, ms, headers)
    return { revision: revisionOf(response), succeeded: true, results: [decodeKvs(response)] }
  }
  const steps = (branch: readonly Step[]) =>
    branch.map((step) => {
      const [, name, body] = encodeStep(step)
      return { [name]: body }
    })
  const compare = request.compare.map(({ key, mod }) => ({
    key: b64(key),
    target: 'MOD',
    result: 'EQUAL',
    mod_revision: String(mod),
  }))
  const body = { compare, success: steps(request.success), failure: steps(request.failure) }
  const response = await post<WireResponse>(url, '/v3/kv/txn', body, ms, headers)
  const results = (response.responses ?? []).map((item) => decodeKvs(Object.values(item)[0] ?? {}))
  return { revision: revisionOf(response), succeeded: response.succeeded ?? false, results }
}

function revisionOf({ header }: { readonly header?: { readonly revision?: string } }): number {
  return Number(header?.revision ?? 0)
}

/** Reads all keys. A serializable read returns the member's local state without a quorum check. */
export async function fetchState(url: string, ms: number, isSerializable = false): Promise<State> {
  const body = { key: b64('\0'), range_end: b64('\0'), serializable: isSerializable }
  const response = await post<WireResponse>(url, '/v3/kv/range', body, ms)
  return { revision: revisionOf(response), kvs: decodeKvs(response) }
}

/** Discards the history before `revision`. */
export async function compact(url: string, revision: number, ms: number): Promise<void> {
  await post(url, '/v3/kv/compaction', { revision: String(revision) }, ms)
}

export async function fetchHash(url: string, revision: number, ms: number): Promise<number> {
  const body = { revision: String(revision) }
  const { hash } = await post<{ hash?: number }>(url, '/v3/maintenance/hashkv', body, ms)
  return hash ?? 0
}

interface WireMember {
  readonly ID: string
  readonly name?: string
  readonly peerURLs?: readonly string[]
}

/** Returns member IDs by peer URL, including members that have not started yet. */
export async function listMembers(url: string, ms: number): Promise<ReadonlyMap<string, string>> {
  const path = '/v3/cluster/member/list'
  const { members } = await post<{ members: readonly WireMember[] }>(url, path, {}, ms)
  return new Map(members.map(({ ID, peerURLs }) => [peerURLs?.[0] ?? '', ID]))
}

/** Downloads a snapshot file from the member. */
export async function fetchSnapshot(url: string, ms: number): Promise<Buffer> {
  const response = await open(url, '/v3/maintenance/snapshot', {}, AbortSignal.timeout(ms))
  const chunks = (await text(response)).trim().split('\n')
  return Buffer.concat(
    chunks.map((line) => {
      const { result } = JSON.parse(line) as { readonly result?: { readonly blob?: string } }
      if (result === undefined) throw new Error(`snapshot failed: ${line.slice(0, 200)}`)
      return Buffer.from(result.blob ?? '', 'base64')
    }),
  )
}

interface WireEvent {
  readonly type?: 'DELETE'
  readonly kv?: WireKv
}

interface WatchMessage {
  readonly result?: {
    readonly header?: { readonly revision?: string }
    readonly created?: boolean
    readonly canceled?: boolean
    readonly events?: readonly WireEvent[]
  }
  readonly error?: Json
}

/** Yields every change from revision `from` on, until the signal aborts or the watch fails. */
export async function* watch(
  url: string,
  from: number,
  signal: AbortSignal,
): AsyncGenerator<Change> {
  const create_request = { key: b64('\0'), range_end: b64('\0'), start_revision: String(from) }
  const response = await open(url, '/v3/watch', { create_request }, signal)
  let rest = ''
  for await (const chunk of response.setEncoding('utf8')) {
    const lines = (rest + chunk).split('\n')
    rest = lines.pop() ?? ''
    for (const line of lines) {
      const { result, error } = JSON.parse(line) as WatchMessage
      if (error !== undefined || result?.canceled) throw new Error(`the watch ended: ${line}`)
      yield* groupByRevision(result?.events ?? [])
    }
  }
  throw new Error('the watch ended')
}

/** Groups events into one change per revision. */
function groupByRevision(events: readonly WireEvent[]): readonly Change[] {
  const changes: { revision: number; events: Event[] }[] = []
  for (const { type, kv = {} } of events) {
    const event: Event = { kind: type === 'DELETE' ? 'delete' : 'put', kv: decodeKv(kv) }
    const last = changes.at(-1)
    if (last?.revision === event.kv.mod) last.events.push(event)
    else changes.push({ revision: event.kv.mod, events: [event] })
  }
  return changes
}
