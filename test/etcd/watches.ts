/**
 * Usage: node test/etcd/watches.ts ETCD_URL QUORATE_URL [--steps N] [--seed S]
 *
 * Sends the same random writes to a new etcd and a new Quorate, while opening and canceling the
 * same random watches over POST and WebSocket. Some requests are split across messages or followed
 * by junk. Each watch must receive the same events from both servers, although the servers may
 * group them into messages differently during catch-up. Finally, the test compares keepalives. The
 * last line of output is "N passed, N failed".
 */

import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { b64 } from '../harness/encoding.ts'
import { waitFor } from '../harness/processes.ts'
import { createRandom } from './compare.ts'

const { values, positionals } = parseArgs({
  options: { steps: { type: 'string', default: '600' }, seed: { type: 'string', default: '1' } },
  allowPositionals: true,
})
const [etcd = '', quorate = ''] = positionals
const MAX_REPORTED = 5
/** How long a stream must be silent to count as drained. */
const QUIET_MS = 500
/** How long to wait for a message. The final comparison reports any that are missing. */
const TIMEOUT_MS = 6000

const { int, chance } = createRandom(Number(values.seed))
const key = (): string => b64('abcd'.charAt(int(4)) + (chance(50) ? 'xy'.charAt(int(2)) : ''))

type Json = Record<string, unknown>
interface CallResponse {
  readonly result?: {
    readonly watch_id?: string
    readonly created?: boolean
    readonly events?: Json[]
  } & Json
  readonly error?: Json
}

/** A watch stream to one server, with the messages received for each watch ID. */
interface Stream {
  readonly received: Map<string, string[]>
  count: number
  send(request: Json): void
  /** Sends a message that is not a valid request. */
  sendJunk(): void
  end(): void
}

function record(stream: Stream, text: string): void {
  stream.count++
  const { result, error } = JSON.parse(text) as CallResponse
  const id = result?.watch_id ?? '0'
  const log = stream.received.get(id) ?? []
  stream.received.set(id, log)
  if (result === undefined) log.push(canon(error ?? {}))
  else {
    const { header: _, watch_id: __, events = [], fragment: ___, ...message } = result
    for (const event of events) log.push(canon(event))
    if (events.length === 0) log.push(canon(message))
  }
}

/** Serializes JSON with sorted keys, because the API does not guarantee field order. */
function canon(json: unknown): string {
  return JSON.stringify(json, (_, inner) =>
    typeof inner === 'object' && inner !== null && !Array.isArray(inner)
      ? Object.fromEntries(Object.entries(inner).sort(([a], [b]) => (a < b ? -1 : 1)))
      : inner,
  )
}

/**
 * Splits some requests into chunks. The split is deterministic and does not fall inside a JSON
 * string.
 */
function splitRequest(text: string): string[] {
  const at = text.indexOf(':') + 1
  return text.length % 3 === 0 ? [text.slice(0, at), '', text.slice(at)] : [text]
}

/** Sends keepalives over a WebSocket, some split across messages, and returns the responses. */
async function keepAlives(base: string): Promise<string[]> {
  const body = JSON.stringify({ ID: '7700', TTL: '600' })
  await fetch(`${base}/v3/lease/grant`, { method: 'POST', body })
  const socket = new WebSocket(`${base.replace('http', 'ws')}/v3/lease/keepalive`)
  const responses: string[] = []
  socket.onmessage = ({ data }) => {
    const { result } = JSON.parse(data as string) as { result?: Json }
    responses.push(canon({ ID: result?.ID, TTL: result?.TTL }))
  }
  await new Promise((resolve) => {
    socket.onopen = resolve
  })
  for (const chunk of ['{"ID":7700}', '{"ID"', ':7701}', '{"ID":7700}{"ID":"7700"', '}', ' '])
    socket.send(chunk)
  for (let n = 0; n < 300 && responses.length < 4; n++) await sleep(10)
  await sleep(QUIET_MS)
  socket.close()
  return responses
}

async function bySocket(base: string, requests: readonly Json[]): Promise<Stream> {
  const socket = new WebSocket(`${base.replace('http', 'ws')}/v3/watch`)
  const stream: Stream = {
    received: new Map(),
    count: 0,
    send: (request) => {
      for (const chunk of splitRequest(JSON.stringify(request))) socket.send(chunk)
    },
    sendJunk: () => socket.send('xx'),
    end: () => socket.close(),
  }
  socket.onmessage = ({ data }) => record(stream, data as string)
  await new Promise((resolve) => {
    socket.onopen = resolve
  })
  for (const request of requests) stream.send(request)
  return stream
}

async function byPost(base: string, requests: readonly Json[]): Promise<Stream> {
  const controller = new AbortController()
  const body = requests.map((request) => JSON.stringify(request)).join('\n')
  const response = await fetch(`${base}/v3/watch`, {
    method: 'POST',
    body,
    signal: controller.signal,
  })
  const stream: Stream = {
    received: new Map(),
    count: 0,
    send: () => {},
    sendJunk: () => {},
    end: () => controller.abort(),
  }
  const read = async (): Promise<void> => {
    let rest = ''
    for await (const chunk of (response.body ?? []) as AsyncIterable<Uint8Array>) {
      const lines = (rest + Buffer.from(chunk).toString()).split('\n')
      rest = lines.pop() ?? ''
      for (const line of lines) record(stream, line)
    }
  }
  read().catch(() => {})
  return stream
}

async function writeAndGetRevision(base: string, path: string, body: Json): Promise<string> {
  const response = await fetch(base + path, { method: 'POST', body: JSON.stringify(body) })
  const { header } = (await response.json()) as { header?: { revision?: string } }
  return header?.revision ?? ''
}

let revision = 1
let compacted = 0
const create = (): Json => ({
  create_request: {
    key: key(),
    ...(chance(60) ? { range_end: chance(30) ? b64('\0') : b64('abcde'.charAt(1 + int(4))) } : {}),
    ...(chance(50) ? { start_revision: String(Math.max(0, revision - 40 + int(50))) } : {}),
    ...(chance(30) ? { prev_kv: true } : {}),
    ...(chance(20) ? { filters: [chance(50) ? 'NOPUT' : 'NODELETE'] } : {}),
    ...(chance(20) ? { fragment: true } : {}),
    ...(chance(15) ? { watch_id: String(1 + int(4)) } : {}),
  },
})
function write(): [path: string, body: Json] {
  const kind = int(100)
  if (kind < 60) return ['/v3/kv/put', { key: key(), value: b64(String(int(1000))) }]
  if (kind < 75)
    return ['/v3/kv/deleterange', { key: key(), ...(chance(30) ? { range_end: b64('d') } : {}) }]
  if (kind < 97) {
    const put = () => ({ request_put: { key: key(), value: b64('t') } })
    return ['/v3/kv/txn', { success: [put(), { request_delete_range: { key: key() } }] }]
  }
  compacted = Math.max(compacted + 1, revision - 30)
  return ['/v3/kv/compaction', { revision: String(compacted), physical: true }]
}

/** Reports whether the watch was created and has not been canceled. */
function isRunning(stream: Stream, id: string): boolean {
  const received = stream.received.get(id) ?? []
  return (
    received.some((message) => message.includes('"created":true')) &&
    !received.some((message) => message.includes('"canceled":true'))
  )
}

/** Reports whether the stream has a running watch. */
function hasRunningWatch(stream: Stream): boolean {
  return [...stream.received.keys()].some((id) => isRunning(stream, id))
}

/** Counts the responses to create requests. A rejection also has `created` set. */
function countCreated(stream: Stream): number {
  return [...stream.received.values()]
    .flat()
    .filter((message) => message.includes('"created":true')).length
}

/** Reports whether both servers have sent the same number of messages for every watch. */
function isInSync({ etcd, quorate }: Pair): boolean {
  return [...etcd.received.keys(), ...quorate.received.keys()].every(
    (id) => etcd.received.get(id)?.length === quorate.received.get(id)?.length,
  )
}

const until = (done: () => boolean) => waitFor(done, TIMEOUT_MS)

/** Waits until both servers have caught up and all streams are silent. */
async function drain(): Promise<void> {
  await until(() => pairs.every(isInSync))
  const total = (): number =>
    pairs.reduce((sum, pair) => sum + pair.etcd.count + pair.quorate.count, 0)
  for (let before = -1; before !== total(); ) {
    before = total()
    await sleep(QUIET_MS)
  }
}

interface Pair {
  readonly etcd: Stream
  readonly quorate: Stream
  readonly transport: string
  readonly requests: Json[]
}
const pairs: Pair[] = []
for (let i = 0; i < Number(values.steps); i++) {
  if (i % 20 === 0) {
    const requests = Array.from({ length: 1 + int(4) }, create)
    const open = chance(50) ? bySocket : byPost
    const [a, b] = await Promise.all([open(etcd, requests), open(quorate, requests)])
    const pair = { etcd: a, quorate: b, transport: open.name, requests }
    pairs.push(pair)
    // Wait until both servers have created the watches before writing again. Counting messages is
    // not enough, because one watch's history may arrive before the next watch is created.
    await until(() => [a, b].every((stream) => countCreated(stream) >= requests.length))
    await until(() => isInSync(pair))
  }
  const pair = pairs[int(pairs.length)]
  if (pair?.transport === 'bySocket' && chance(10)) {
    const id = String(int(4))
    const request = { cancel_request: { watch_id: id } }
    pair.requests.push(request)
    // Let earlier writes be delivered before canceling.
    await sleep(50)
    await until(() => isInSync(pair))
    const streams = [pair.etcd, pair.quorate]
    // There is no response if the watch is not running, or if the stream has received junk.
    const expectsResponse =
      isRunning(pair.etcd, id) && !pair.requests.some((sent) => 'junk' in sent)
    for (const stream of streams) stream.send(request)
    if (expectsResponse) await until(() => streams.every((stream) => !isRunning(stream, id)))
    else await sleep(50)
  }
  // Send junk only if a watch is running. Otherwise Quorate returns an error and etcd does not.
  const clean =
    pair !== undefined &&
    !pair.requests.some((request) => 'cancel_request' in request || 'junk' in request)
  if (
    pair?.transport === 'bySocket' &&
    clean &&
    hasRunningWatch(pair.etcd) &&
    hasRunningWatch(pair.quorate) &&
    chance(4)
  ) {
    pair.requests.push({ junk: true })
    for (const stream of [pair.etcd, pair.quorate]) stream.sendJunk()
    await sleep(50)
  }
  const [path, body] = write()
  // Let the watches catch up first. etcd syncs lagging watches only every 100 ms, so a compaction
  // would race with them.
  if (path === '/v3/kv/compaction') await drain()
  const [a, b] = await Promise.all([
    writeAndGetRevision(etcd, path, body),
    writeAndGetRevision(quorate, path, body),
  ])
  if (a !== b)
    throw new Error(`step ${i}: revisions ${a} and ${b}, after ${path} ${JSON.stringify(body)}`)
  revision = Number(a || revision)
}
await drain()

let passed = 0
let failed = 0
let compared = 0
for (const { etcd: want, quorate: got, transport, requests } of pairs) {
  for (const id of new Set([...want.received.keys(), ...got.received.keys()])) {
    const [a, b] = [want.received.get(id) ?? [], got.received.get(id) ?? []]
    compared += a.length
    const at = a.findIndex((event, i) => event !== b[i])
    if (at < 0 && a.length === b.length) passed++
    else if (failed++ < MAX_REPORTED) {
      const position = at < 0 ? a.length : at
      console.log(
        `--- ${transport}, watch ${id} of ${canon(requests)}, at ${position} of ${a.length} and ${b.length}`,
      )
      console.log(`  etcd     ${a[position]}\n  quorate  ${b[position]}`)
    }
  }
  want.end()
  got.end()
}
const [want, got] = await Promise.all([keepAlives(etcd), keepAlives(quorate)])
if (want.length > 0 && canon(want) === canon(got)) passed++
else if (failed++ < MAX_REPORTED)
  console.log(`--- keepalives\n  etcd     ${want}\n  quorate  ${got}`)
console.log(`seed ${values.seed}: ${pairs.length} streams, ${compared} events and responses`)
console.log(`${passed} passed, ${failed} failed`)
process.exit(failed === 0 && passed > 0 ? 0 : 1)
