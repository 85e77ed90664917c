/** etcd's API by JSON, in the terms of history.ts: the same for Quorate and for etcd. */
import { Agent, request as httpRequest, type IncomingMessage } from 'node:http'
import { text } from 'node:stream/consumers'
import { b64 } from '../harness/encoding.ts'
import type { CallResponse, Change, Event, Kv, Request, State, Step } from './history.ts'

export type Json = Readonly<Record<string, unknown>>

/** It was not done, and never will be: the server says so, or there was none. */
export class Refused extends Error {}

/** Answers after which the same call can't be done any more: etcd's codes of gRPC. */
const REJECTIONS: ReadonlySet<unknown> = new Set([3, 5, 6, 9, 11])

const fromB64 = (text: unknown): string => Buffer.from(String(text ?? ''), 'base64').toString()

const agent = new Agent({ keepAlive: true })

/** Throws {@link Refused}, or another error: then nobody knows whether it was done. */
export async function post<T = Json>(
  url: string,
  path: string,
  body: Json,
  ms: number,
  headers: Readonly<Record<string, string>> = {},
): Promise<T> {
  const signal = AbortSignal.timeout(ms)
  const response = await open(url, path, body, signal, headers)
  const said = await text(response)
  if (response.statusCode === 200) return JSON.parse(said) as T
  let code: unknown
  try {
    code = (JSON.parse(said) as Json).code
  } catch {
    // It is no answer of the API.
  }
  const why = `${path}: ${response.statusCode} ${said.slice(0, 200)}`
  throw REJECTIONS.has(code) ? new Refused(why) : new Error(why)
}

/** The answer as it comes in. */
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
      reject(error.code === 'ECONNREFUSED' ? new Refused(error.message) : error)
    httpRequest(url + path, options, resolve)
      .on('error', onError)
      .end(payload)
  })
}

/** Fields that are zero or empty are not sent. */
interface WireKv {
  readonly key?: string
  readonly value?: string
  readonly create_revision?: string
  readonly mod_revision?: string
  readonly version?: string
}

function kvOf({ key, value, create_revision, mod_revision, version }: WireKv): Kv {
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
  readonly succeeded?: boolean
  readonly responses?: readonly Readonly<Record<string, WireResponse>>[]
}

function kvsOf({ kvs, prev_kv, prev_kvs }: WireResponse): readonly Kv[] {
  return [...(kvs ?? []), ...(prev_kvs ?? []), ...(prev_kv ? [prev_kv] : [])].map(kvOf)
}

function wireOf(step: Step): readonly [path: string, name: string, body: Json] {
  if ('put' in step) {
    const { put, value, lease, prev } = step
    const body = { key: b64(put), value: b64(value), ...(lease && { lease }) }
    return ['/v3/kv/put', 'request_put', { ...body, ...(prev && { prev_kv: true }) }]
  }
  if ('delete' in step)
    return ['/v3/kv/deleterange', 'request_delete_range', { key: b64(step.delete), prev_kv: true }]
  const { get, end } = step
  const body = { key: b64(get), ...(end && { range_end: b64(end) }) }
  return ['/v3/kv/range', 'request_range', body]
}

/** A transaction; a single step without conditions is the call of its own that it is. */
export async function ask(
  url: string,
  request: Request,
  ms: number,
  headers?: Readonly<Record<string, string>>,
): Promise<CallResponse> {
  const [first, ...others] = request.success
  if (first !== undefined && others.length === 0 && request.compare.length === 0) {
    const [path, , body] = wireOf(first)
    const response = await post<WireResponse>(url, path, body, ms, headers)
    return { revision: revisionOf(response), succeeded: true, results: [kvsOf(response)] }
  }
  const steps = (all: readonly Step[]) =>
    all.map((step) => {
      const [, name, body] = wireOf(step)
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
  const results = (response.responses ?? []).map((one) => kvsOf(Object.values(one)[0] ?? {}))
  return { revision: revisionOf(response), succeeded: response.succeeded ?? false, results }
}

function revisionOf({ header }: { readonly header?: { readonly revision?: string } }): number {
  return Number(header?.revision ?? 0)
}

/** All keys, as this member has them: `isSerializable` for without asking the others. */
export async function stateOf(url: string, ms: number, isSerializable = false): Promise<State> {
  const all = { key: b64('\0'), range_end: b64('\0'), serializable: isSerializable }
  const response = await post<WireResponse>(url, '/v3/kv/range', all, ms)
  return { revision: revisionOf(response), kvs: kvsOf(response) }
}

/** Forgets what was before this revision. */
export async function compact(url: string, revision: number, ms: number): Promise<void> {
  await post(url, '/v3/kv/compaction', { revision: String(revision) }, ms)
}

export async function hashOf(url: string, revision: number, ms: number): Promise<number> {
  const body = { revision: String(revision) }
  const { hash } = await post<{ hash?: number }>(url, '/v3/maintenance/hashkv', body, ms)
  return hash ?? 0
}

interface WireMember {
  readonly ID: string
  readonly name?: string
  readonly peerURLs?: readonly string[]
}

/** The members, by peer URL; not yet started ones too. */
export async function membersOf(url: string, ms: number): Promise<ReadonlyMap<string, string>> {
  const path = '/v3/cluster/member/list'
  const { members } = await post<{ members: readonly WireMember[] }>(url, path, {}, ms)
  return new Map(members.map(({ ID, peerURLs }) => [peerURLs?.[0] ?? '', ID]))
}

/** The state as a file, from this member. */
export async function snapshotOf(url: string, ms: number): Promise<Buffer> {
  const response = await open(url, '/v3/maintenance/snapshot', {}, AbortSignal.timeout(ms))
  const chunks = (await text(response)).trim().split('\n')
  return Buffer.concat(
    chunks.map((line) => {
      const { result } = JSON.parse(line) as { readonly result?: { readonly blob?: string } }
      if (result === undefined) throw new Error(`no snapshot: ${line.slice(0, 200)}`)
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

/** Every change from a revision on, as this member tells it, until the signal or an error. */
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
      if (error !== undefined || result?.canceled) throw new Error(`the watch ends: ${line}`)
      yield* changesOf(result?.events ?? [])
    }
  }
  throw new Error('the watch ends')
}

/** Events of one revision are one change. */
function changesOf(events: readonly WireEvent[]): readonly Change[] {
  const changes: { revision: number; events: Event[] }[] = []
  for (const { type, kv = {} } of events) {
    const event: Event = { kind: type === 'DELETE' ? 'delete' : 'put', kv: kvOf(kv) }
    const last = changes.at(-1)
    if (last?.revision === event.kv.mod) last.events.push(event)
    else changes.push({ revision: event.kv.mod, events: [event] })
  }
  return changes
}
