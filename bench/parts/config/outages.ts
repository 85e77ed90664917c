/** What readers with default options return while the whole cluster fails, and how long they wait. */
import { setTimeout as sleep } from 'node:timers/promises'
import { DEFAULT_CACHE_LIFETIME_MS, FRESH_MS } from '../../../src/limits.ts'
import { injectFault } from '../../../test/harness/strict.ts'
import { call } from '../../http.ts'
import { type BenchmarkResult, count, number } from '../../report.ts'
import { type App, atRate, during } from './app.ts'
import { POISON_KEY, type Snapshot } from './protocol.ts'

const REGION = 'weur'
const READS_PER_SECOND = 10
/** Longer than the client's timeout of 15 seconds. */
const READ_MS = 20_000
/** A refresh is late after three seconds, and a waiting read checks for that every 100 ms. */
const MAX_WAIT_SECONDS = 3.1

/** Each function starts an outage, and resolves once the members serve nothing as fresh. */
const OUTAGES: Readonly<Record<string, (app: App) => Promise<unknown>>> = {
  unreachable: ({ dir }) => injectFault(dir, 'p all'),
  overloaded: ({ dir }) => injectFault(dir, 'o all'),
  // This one is last, because the cluster does not recover from it.
  async 'safe mode'({ port }) {
    await call(port, '/v3/kv/put', { key: btoa(POISON_KEY) }).catch(() => {})
    await sleep(FRESH_MS)
  },
}

/** The kinds of readers, and the results that each may have in an outage. */
const READERS = [
  { name: 'running', allowed: ['stale'], hasResult: true },
  {
    name: 'new, with a fallback',
    allowed: ['stale', 'fallback'],
    hasResult: true,
    hasFallback: true,
  },
  { name: 'new, without', allowed: ['stale', 'error'], hasResult: false },
] as const

export async function outages(app: App): Promise<BenchmarkResult> {
  const rows = []
  for (const [outage, start] of Object.entries(OUTAGES)) {
    const read = async (ms: number, reader: (typeof READERS)[number]) => {
      const input = { reader: `${outage} ${reader.name}`, hasFallback: 'hasFallback' in reader }
      const reads: Snapshot[] = []
      await atRate(READS_PER_SECOND, during(ms), async () =>
        reads.push(await app.call('snapshot', REGION, input)),
      )
      return { outage, ...reader, reads }
    }
    await app.call('put', REGION)
    await read(2000, READERS[0])
    await start(app)
    await sleep(DEFAULT_CACHE_LIFETIME_MS)
    rows.push(...(await Promise.all(READERS.map((reader) => read(READ_MS, reader)))))
    await injectFault(app.dir, 'r')
  }
  const waited = (reads: readonly Snapshot[]) => reads.filter((read) => read.waited)
  const lastWait = (reads: readonly Snapshot[]) =>
    Math.round(Math.max(0, ...waited(reads).map(({ endMs }) => endMs)) / 100) / 10
  return {
    name: 'outages',
    tables: [
      {
        title: 'Cached reads while the whole cluster fails: service binding, default options',
        head: ['cluster', 'reader', 'result', 'reads', 'waited', 'slowest ms', 'no wait after (s)'],
        rows: rows.map(({ outage, name, reads }) => [
          outage,
          name,
          [...new Set(reads.map(({ result }) => result))].join(', '),
          ...[reads, waited(reads)].map(({ length }) => count(length)),
          number(Math.max(...reads.map(({ ms }) => ms))),
          lastWait(reads).toFixed(1),
        ]),
        notes: ["Times count from each isolate's first read. A running reader's copy has expired."],
      },
    ],
    verdicts: [
      {
        what: 'outage: seconds until reads with a copy or a fallback stop waiting',
        value: Math.max(...rows.filter((row) => row.hasResult).map(({ reads }) => lastWait(reads))),
        wanted: MAX_WAIT_SECONDS,
        atLeast: false,
      },
    ],
    data: rows,
    failures: rows
      .filter(({ reads, allowed }) =>
        reads.some(({ result }) => !allowed.some((a) => a === result)),
      )
      .map(({ outage, name }) => `config: wrong result of a reader (${name}; ${outage})`),
  }
}
