/**
 * Scripted members, for tests that need a particular response or failure. Tests that need members
 * with state use `Deployment`.
 */

import type { ClusterRecord } from '../../src/cluster/list.ts'
import { encodeList } from '../../src/cluster/list-wire.ts'
import * as convert from '../../src/etcd/convert.ts'
import { frame, unframe } from '../../src/proto/frames.ts'
import { quorate } from '../../src/proto/generated/member.js'
import { fromU64 } from '../../src/proto/int64.ts'
import { requestFromJSON, writeJSON } from '../../src/proto/json/protojson.ts'
import { clusterId, memberId, revision, term } from '../../src/types.ts'
import { App } from '../../src/worker/app.ts'
import type { EdgePorts } from '../../src/worker/context/context.ts'
import {
  type CallResponse,
  type ClientCall,
  type MemberSocket,
  Method,
  type Target,
  type WatchCall,
} from '../../src/worker/context/contract.ts'
import { errorFromResponse } from '../../src/worker/context/reason.ts'
import type { EdgeEnv } from '../../src/worker/routes.ts'
import type { RoutingScope } from '../../src/worker/routing/caller.ts'
import type { Call } from '../../src/worker/transport/call-batcher.ts'
import { text } from '../harness/encoding.ts'

const { ResponseBatch, CallBatch, Keepalives } = quorate.member

const REGIONS = ['wnam', 'weur', 'apac']

export const header: convert.Header = {
  clusterId: clusterId(14443903163313418560n),
  memberId: memberId(11417610130673999598n),
  revision: revision(5),
  raftTerm: term(2),
}
export const HEADER_JSON = {
  cluster_id: '14443903163313418560',
  member_id: '11417610130673999598',
  revision: '5',
  raft_term: '2',
}

/** Returns the response of a healthy member with an empty store. */
export function healthy(call: ClientCall): CallResponse {
  switch (call.method) {
    case Method.RANGE:
      return {
        body: convert.encodeRangeResponse(header, {
          kind: 'range',
          kvs: [],
          more: false,
          count: 0,
        }),
      }
    case Method.TXN:
      return {
        body: convert.encodeTxnResponse(header, { kind: 'txn', succeeded: true, responses: [] }),
      }
    case Method.LEASE_KEEP_ALIVE:
      return {
        body: convert.encodeLeaseResponse(header, convert.decodeLeaseKeepAlive(call.body), 60),
      }
    case Method.LEASE_KEEP_ALIVES: {
      const messages = Keepalives.decode(call.body).messages.map(
        (body) => healthy({ ...call, method: Method.LEASE_KEEP_ALIVE, body }).body as Uint8Array,
      )
      return { body: Keepalives.encode({ messages }).finish() }
    }
    case Method.CHECK:
    case Method.CREATE:
      return {}
    default:
      return { body: convert.encodePutResponse(header, { kind: 'put', prevKv: null }) }
  }
}

/** Returns the record of a cluster with the given initial members. */
export function clusterRecord(
  name: string,
  members: readonly string[] = ['m1', 'm2', 'm3'],
  generation = 0,
): ClusterRecord {
  const initialMembers = members.map((member, i) => ({
    name: member,
    region: REGIONS[i] ?? 'wnam',
    clientUrl: '',
  }))
  return {
    name,
    generation,
    id: clusterId(1n),
    ready: true,
    restored: false,
    jurisdiction: '',
    initialMembers,
  }
}

/** Returns the default cluster's response to a lookup that finds `records`. */
export function lookupResponse(...records: readonly ClusterRecord[]): CallResponse {
  return { body: encodeList({ lastGeneration: 0, clusters: records, deleted: [] }) }
}

export const write = (method: Method, id: number, timeoutMs = 3000) => ({
  method,
  body: new Uint8Array(1),
  requestId: new Uint8Array(16).fill(id),
  timeoutMs,
  minRevision: 0,
})

export const read = (method: Method, timeoutMs = 3000) => ({
  method,
  body: new Uint8Array(0),
  timeoutMs,
  minRevision: 0,
})

export const broken: BatchHandler = () => {
  throw new Error('this object was reset')
}
/** Throws the platform's error for a Durable Object that has too many queued requests. */
export function overloaded(): never {
  throw Object.assign(new Error('Durable Object is overloaded.'), { overloaded: true })
}
export const silent: BatchHandler = () => new Promise(() => {})
export const respondWith =
  (response: CallResponse): BatchHandler =>
  (calls) =>
    calls.map(() => response)

export interface SentBatch {
  readonly object: string
  readonly calls: readonly Call[]
}

/** Handles a batch as a member would: returns the responses or throws. */
export type BatchHandler = (
  calls: readonly Call[],
  object: string,
) => CallResponse[] | Promise<CallResponse[]>

/** Returns the response to one call. */
type Script = (call: ClientCall) => CallResponse | Promise<CallResponse>

export interface RecordedCall extends ClientCall {
  readonly target: Target
}

export type Env = EdgeEnv

/**
 * The edge's end of a protobuf watch socket. The test acts as the member, and reads and writes the
 * messages as JSON.
 */
export class FakeSocket implements MemberSocket {
  readonly requests: Uint8Array[] = []
  /** The totals that the edge has acknowledged. */
  readonly acks: number[] = []
  binaryType = 'blob'
  bufferedAmount = 0
  closed = false
  answersPings = true
  readonly #listeners = new Map<string, ((event: { data: unknown }) => void)[]>()

  accept(): void {}

  send(data: string | Uint8Array): void {
    if (this.closed) throw new Error('closed')
    if (data === 'ping') {
      if (this.answersPings) this.receive('pong')
    } else if (typeof data === 'string') this.acks.push(Number(data))
    else this.requests.push(...unframe(data))
  }

  get sent(): string[] {
    return this.requests.map((request) => text(writeJSON('WatchRequest', request)))
  }

  close(): void {
    this.closed = true
  }

  addEventListener(type: string, listener: (event: { data: unknown }) => void): void {
    this.#listeners.set(type, [...(this.#listeners.get(type) ?? []), listener])
  }

  /** Sends a line of a JSON stream as a member would on this socket. Returns its size in bytes. */
  sendLine(line: string): number {
    const { result } = JSON.parse(line) as { result?: object }
    const data = result
      ? frame(requestFromJSON('WatchResponse', Buffer.from(JSON.stringify(result))))
      : line
    this.receive(data)
    return data.length
  }

  receive(message: string | Uint8Array): void {
    const data = typeof message === 'string' ? message : message.slice().buffer
    for (const listener of this.#listeners.get('message') ?? []) listener({ data })
  }

  disconnect(): void {
    for (const listener of this.#listeners.get('close') ?? []) listener({ data: undefined })
  }
}

/**
 * Members that follow a script and record what they receive. Routing tests reach them through the
 * Durable Object binding in `caller`. Tests of the layers above routing use `ports`, which has no
 * batching, retries or state shared between tests.
 */
export class Fake {
  /** Overrides the script for batches that arrive through the binding, by object name. */
  readonly members = new Map<string, BatchHandler>()
  /** Returns the socket for a watch stream, or the error that rejects it. */
  accept: (object: string) => FakeSocket | CallResponse = () => new FakeSocket()
  leader = ''
  boot = 1n
  membersVersion = 0
  /** Returns the members' clock, or 0 if they do not report it. */
  now = (): number => 0

  /** Batches, metrics and WebSocket upgrades that arrived through the binding. */
  readonly sent: SentBatch[] = []
  /** The objects that received an empty batch, which is not recorded in `sent`. */
  readonly preloaded: string[] = []
  readonly reportedCounts: { readonly counts: object[]; readonly limited: number }[] = []
  readonly upgrades: Request[] = []
  /** Calls and watch streams that arrived through the ports. */
  readonly calls: RecordedCall[] = []
  readonly watches: (WatchCall & { readonly target: Target })[] = []

  readonly caller: RoutingScope
  readonly ports: EdgePorts<Env> = {
    client: (target) => ({ call: (call) => this.#call(target, call) }),
    initialMember: ({ name }) => ({
      call: (call) => this.#call({ cluster: name, member: null }, call),
    }),
    create: ({ name }) => this.#call({ cluster: name, member: null }, read(Method.CREATE, 0)),
    watch: async (target, _, call) => {
      this.watches.push({ ...call, target })
      const accepted = this.accept(`${target.cluster}/${target.member ?? 'm1'}`)
      if (accepted instanceof FakeSocket) return accepted
      throw errorFromResponse(accepted)
    },
    forget: () => {},
  }
  readonly #script: Script

  constructor(script: Script, caller: Partial<RoutingScope> = {}) {
    this.#script = script
    const namespace = {
      idFromName: (name: string) => name,
      get: (object: string) => ({
        fetch: async (url: string, init: RequestInit) =>
          init.body instanceof Uint8Array
            ? this.#batch(object, init.body)
            : this.#upgrade(object, new Request(url, init)),
      }),
    }
    const env = {
      MEMBERS: namespace as unknown as RoutingScope['env']['MEMBERS'],
      QUORATE_MEMBERS: 'm1,m2,m3',
      QUORATE_REGIONS: REGIONS.join(),
      QUORATE_TRACE_URL: '',
    }
    this.caller = { env, waitUntil: () => {}, cf: undefined, autoCreate: false, ...caller }
  }

  async #call(target: Target, call: ClientCall): Promise<CallResponse> {
    this.calls.push({ ...call, target })
    return this.#script(call)
  }

  async #batch(object: string, body: Uint8Array): Promise<Response> {
    const { calls, counts, limited } = CallBatch.decode(body)
    if (calls.length === 0) {
      this.preloaded.push(object)
      return new Response()
    }
    const override = this.members.get(object)
    // Every cluster exists, unless the test overrides the lookup.
    const isLookup = calls[0]?.method === Method.CLUSTER_FIND && override === undefined
    if (!isLookup) this.sent.push({ object, calls })
    if (counts.length > 0 || limited > 0)
      this.reportedCounts.push({ counts: counts.map((count) => ({ ...count })), limited })
    const respond = (call: Call) =>
      isLookup ? lookupResponse(clusterRecord(text(call.body))) : this.#script(call as ClientCall)
    const responses = await (override?.(calls, object) ?? Promise.all(calls.map(respond)))
    const { leader, membersVersion } = this
    const metadata = { leader, membersVersion, boot: fromU64(this.boot), now: this.now() }
    return new Response(
      ResponseBatch.encode({ responses, ...metadata }).finish() as Uint8Array<ArrayBuffer>,
    )
  }

  #upgrade(object: string, request: Request): object {
    this.upgrades.push(request)
    const accepted = this.accept(object)
    if (accepted instanceof FakeSocket) return { webSocket: accepted }
    return { webSocket: null, json: async () => accepted }
  }
}

/** Returns members that send an empty successful response to every call. */
export function fakeMembers(caller: Partial<RoutingScope> = {}): Fake {
  return new Fake(() => ({}), caller)
}

/** Returns the HTTP API backed by scripted members. Every watch stream uses `socket`. */
export function edge(script: Script = healthy, socket = new FakeSocket()) {
  const fake = new Fake(script)
  fake.accept = () => socket
  const { calls, watches, ports } = fake
  const app = new App<Env>(ports)
  const fetch = (path: string, init: RequestInit = {}, env: Env = {}) =>
    app.fetch(
      new Request(path.startsWith('http') ? path : `http://localhost:2379${path}`, init),
      env,
    )
  const post = (path: string, body: BodyInit | object = {}, headers: Record<string, string> = {}) =>
    fetch(path, { method: 'POST', headers, ...bodyInit(body) })
  return { app, calls, watches, socket, fetch, post }
}

function bodyInit(body: BodyInit | object): RequestInit {
  if (body instanceof ReadableStream) return { body, duplex: 'half' } as RequestInit
  return {
    body:
      typeof body === 'string' || body instanceof Uint8Array
        ? (body as BodyInit)
        : JSON.stringify(body),
  }
}
