/**
 * Usage: node test/etcd/oddities.ts ETCD_URL QUORATE_URL [--steps N] [--seed S]
 *
 * Sends randomly mutated requests (test/fuzz/mutate.ts) to a new etcd and a new Quorate. Both must
 * accept the same requests, and reject the others with the same errors. The last line of output is
 * "N passed, N failed".
 */
import { request } from 'node:http'
import { parseArgs } from 'node:util'
import { MAX_JSON_BYTES } from '../../src/limits.ts'
import { formatRequest, Mutator } from '../fuzz/mutate.ts'
import { canon, type Json, strip } from './compare.ts'

const { values, positionals } = parseArgs({
  options: { steps: { type: 'string', default: '4000' }, seed: { type: 'string', default: '1' } },
  allowPositionals: true,
})
const [etcd = '', quorate = ''] = positionals
const MAX_REPORTED = 20
/** Calls that block, depend on server-specific IDs, or would break later calls. */
const SKIPPED =
  /^\/v3\/(watch|lock|election\/(campaign|observe)|maintenance\/(alarm|snapshot|downgrade|transfer-leadership)|cluster\/member\/(add|remove|update|promote)|auth\/enable)/
/** Calls whose response bodies must match, apart from server IDs. */
const COMPARE_BODY = /^\/v3(beta)?\/(kv\/(range|put|deleterange|txn|compaction)|lease\/keepalive)$/
/** Reports whether the JSON is nested too deeply for Quorate (docs/reference/limits.md). */
function isTooDeep(body: Uint8Array): boolean {
  let depth = 0
  let deepest = 0
  for (const byte of body) {
    if (byte === 0x5b || byte === 0x7b) deepest = Math.max(deepest, ++depth)
    else if (byte === 0x5d || byte === 0x7d) depth--
  }
  return deepest > 90
}
const TYPES = [
  'application/json',
  'text/plain',
  'application/x-www-form-urlencoded',
  'application/grpc',
  'application/json; charset=utf-16',
]

interface CallResponse {
  readonly status: number
  readonly text: string
}

/** Sends a request with node:http, because fetch would normalize it. */
function post(base: string, path: string, body: Uint8Array, type: string): Promise<CallResponse> {
  const { hostname, port } = new URL(base)
  const headers = { 'content-length': body.length, 'content-type': type }
  return new Promise((resolve, reject) => {
    const call = request({ hostname, port, method: 'POST', path, headers }, (response) => {
      const chunks: Buffer[] = []
      response.on('data', (chunk: Buffer) => chunks.push(chunk))
      response.on('end', () =>
        resolve({ status: response.statusCode ?? 0, text: Buffer.concat(chunks).toString() }),
      )
    })
    call.on('error', reject)
    call.end(body)
  })
}

function normalize({ status, text: body }: CallResponse, path: string): string {
  let lines: Json[]
  try {
    const written = body.trim().split('\n')
    lines = written.map((line) => JSON.parse(line) as Json)
  } catch {
    return `${status} ${body}`
  }
  if (status !== 200) {
    const [json = {}] = lines
    const error = (typeof json.error === 'object' ? json.error : json) as Json
    // protojson emits either a regular or a non-breaking space, depending on the build.
    return `${status} ${error.code} ${String(error.message).replaceAll('\u00a0', ' ')}`
  }
  if (!COMPARE_BODY.test(path)) return '200'
  for (const line of lines)
    for (const field of ['cluster_id', 'member_id', 'raft_term']) strip(line, field)
  // Server-assigned lease IDs are random.
  const text = lines.map(canon).join(' ')
  return `200 ${text.replace(/"lease":"\d{16,}"/g, '"lease":"any"')}`
}

/** Reports whether Quorate differs from etcd here on purpose. */
function isKnownDifference(path: string, want: string, got: string): boolean {
  // etcd ignores a malformed request on a stream. Quorate returns an error, as for any other call.
  if (path === '/v3/lease/keepalive') return want.startsWith('200') && /^400 3 |"code":3/.test(got)
  // Until it restarts, etcd caches the hashes of earlier compaction revisions.
  if (path === '/v3/maintenance/hashkv' && want === '200')
    return got.endsWith('required revision has been compacted')
  // Quorate truncates request text that it quotes in an error.
  return got.endsWith('…') && want.startsWith(got.slice(0, -1))
}

const mutator = new Mutator(Number(values.seed))
const statuses = new Map<string, number>()
let passed = 0
let failed = 0
for (let step = 0; step < Number(values.steps); step++) {
  const mutant = mutator.next()
  if (SKIPPED.test(mutant.path) || isTooDeep(mutant.body) || mutant.body.length > MAX_JSON_BYTES)
    continue
  const type = mutator.random.chance(10)
    ? mutator.random.pick('application/json', ...TYPES)
    : 'application/json'
  const [want, got] = (
    await Promise.all([
      post(etcd, mutant.path, mutant.body, type),
      post(quorate, mutant.path, mutant.body, type),
    ])
  ).map((response) => normalize(response, mutant.path))
  statuses.set(want?.slice(0, 3) ?? '', (statuses.get(want?.slice(0, 3) ?? '') ?? 0) + 1)
  if (want === got || isKnownDifference(mutant.path, want ?? '', got ?? '')) passed++
  else if (failed++ < MAX_REPORTED)
    console.log(
      `--- step ${step} ${type} ${formatRequest(mutant)}\n  etcd     ${want?.slice(0, 500)}\n  quorate  ${got?.slice(0, 500)}`,
    )
}
console.log(
  `seed ${values.seed}; etcd status counts: ${JSON.stringify(Object.fromEntries(statuses))}`,
)
console.log(`${passed} passed, ${failed} failed`)
process.exitCode = failed === 0 && passed > 0 ? 0 : 1
