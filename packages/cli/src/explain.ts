/** `--explain`: prints the serving member and a latency breakdown for each request to stderr. */
import { paintFor, printable } from './output/terminal.ts'

type Fetch = (url: string, init: RequestInit) => Promise<Response>

/** The number of requests and quorum round trips so far. */
const totals = { calls: 0, waits: 0 }
/** A description of the leader. Undefined until it has been looked up. */
let leader: string | undefined

/** Parses a header like `Server-Timing: edge;dur=1, member;dur=143;desc=m2, commit;dur=141`. */
function parseServerTiming(header: string | null) {
  const parts = (header ?? '').split(/,\s*/).map((part) => {
    const [name = '', ...rest] = part.split(';')
    const value = (key: string) =>
      rest.find((param) => param.startsWith(`${key}=`))?.slice(key.length + 1)
    return [name, { ms: Number(value('dur') ?? 0), description: value('desc') ?? '' }] as const
  })
  return new Map(parts)
}

/** Wraps `fetch` to print a line for each request, and a summary when the process exits. */
export function withExplain(fetch: Fetch): Fetch {
  if (process.listenerCount('exit', printSummary) === 0) process.on('exit', printSummary)
  return async (url, init) => {
    const { host } = new URL(url)
    const [, base, call] = /^(.*)\/v3\/(.*)$/.exec(url) ?? []
    if (base === undefined || call === undefined) return fetch(url, init)
    const startedAt = performance.now()
    const report = (what: string) => printRequest(call, performance.now() - startedAt, what)
    totals.calls++
    try {
      const response = await fetch(url, init)
      const header = response.headers.get('server-timing')
      const took = performance.now() - startedAt
      const failure = response.ok ? '' : `, failed with HTTP ${response.status}`
      report(
        header === null
          ? `at ${host}${failure}`
          : formatTiming(parseServerTiming(header), took) + failure,
      )
      leader ??= await describeLeader(fetch, base, init)
      return response
    } catch (error) {
      report(`no response from ${host}`)
      throw error
    }
  }
}

function printRequest(call: string, ms: number, what: string): void {
  const paint = paintFor(process.stderr)
  const took = `${Math.round(ms)} ms`.padStart(8)
  process.stderr.write(`${paint('dim', `${call.padEnd(22)} ${took}`)}  ${printable(what)}\n`)
}

/** Formats the latency breakdown in whole milliseconds. The server omits phases under 1 ms. */
function formatTiming(timing: ReturnType<typeof parseServerTiming>, took: number): string {
  const of = (name: string) => timing.get(name)?.ms ?? 0
  const waits = [
    ['commit', 'commit'],
    ['readindex', 'read index'],
    ['minrevision', 'revision wait'],
    ['apply', 'apply'],
  ] as const
  totals.waits += Number(timing.has('commit')) + Number(timing.has('readindex'))
  const waited = waits
    .filter(([name]) => of(name) > 0)
    .map(([name, label]) => `${label} ${of(name)}`)
  const member = timing.get('member')
  const network = Math.max(0, Math.round(took - of('edge') - of('member')))
  const parts = [
    `network ${network}`,
    ...(of('edge') > 0 ? [`edge ${of('edge')}`] : []),
    ...(member ? [`${member.description} ${member.ms}`] : []),
  ]
  return parts.join(' + ') + (waited.length > 0 ? ` (${waited.join(', ')})` : '')
}

/** Looks up the leader with the same credentials as the original request. */
async function describeLeader(
  fetch: Fetch,
  base: string,
  { headers }: RequestInit,
): Promise<string> {
  const post = async (path: string) => {
    const signal = AbortSignal.timeout(2000)
    const response = await fetch(`${base}/v3/${path}`, {
      method: 'POST',
      body: '{}',
      signal,
      ...(headers && { headers }),
    })
    return JSON.parse(await response.text())
  }
  try {
    const [{ leader: id, raftTerm }, { members }] = await Promise.all([
      post('maintenance/status'),
      post('cluster/member/list'),
    ])
    const name = members.find(({ ID }: { ID: string }) => ID === id)?.name
    return name === undefined ? '' : `leader ${name} in term ${raftTerm}`
  } catch {
    return ''
  }
}

function printSummary(): void {
  const { calls, waits } = totals
  if (calls === 0) return
  const plural = (n: number, what: string) => `${n} ${what}${n === 1 ? '' : 's'}`
  // etcd sends no timing header, so its round trips are unknown.
  const parts = [plural(calls, 'call'), waits && `${plural(waits, 'quorum round trip')}`, leader]
  process.stderr.write(`${printable(parts.filter(Boolean).join(', '))}.\n`)
}
