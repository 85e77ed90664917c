/** `quorate verify` passes in strict mode, and each of its checks fails under a matching fault. */
import { createInterface } from 'node:readline'
import { text } from 'node:stream/consumers'
import { setTimeout } from 'node:timers/promises'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { b64 } from '../../../../test/harness/encoding.ts'
import { launch, waitFor } from '../../../../test/harness/processes.ts'
import { type StrictCluster, startStrict } from '../../../../test/harness/strict.ts'
import { CHECK_NAMES, type Report, verify } from '../../src/verify/run.ts'
import { quorate } from '../run.ts'
import { type Fault, type ProxiedRequest, startProxy } from './faulty-proxy.ts'

const PASSWORD = 'correct horse'
const USER = `root:${PASSWORD}`
const cleanUps: (() => unknown)[] = []
let server: StrictCluster

const asRoot = (...args: string[]) =>
  quorate(['--endpoints', server.url, '--user', USER, '--command-timeout', '60s', ...args])

beforeAll(async () => {
  server = await startStrict((cleanUp) => cleanUps.push(cleanUp), ['--replicas', 'oc'], {
    QUORATE_ROOT_PASSWORD: PASSWORD,
  })
})
afterAll(async () => {
  for (const cleanUp of cleanUps.reverse()) await cleanUp()
})

/** Returns a line such as `failed commit: …` for each check. */
function linesOf({ checks }: Report): string[] {
  return checks.map(({ name, status, summary }) => `${status} ${name}: ${summary}`)
}

/** Runs some checks through a proxy. Unlike the whole command, such runs can overlap. */
async function runChecks(only: string, fault: Fault = async () => undefined): Promise<string[]> {
  const proxy = await startProxy(server.url, fault)
  cleanUps.push(proxy.close)
  const globals = {
    endpoints: [proxy.url],
    user: USER,
    writeOut: 'json',
    commandTimeout: 0,
  } as const
  const interrupt = new AbortController().signal
  const options = { only: only.split(','), placement: {}, interrupt, onProgress: () => {} }
  const lines = linesOf(await verify(globals, options))
  expect(lines.pop()).toMatch(/^passed cleanup/)
  return lines
}

const matching = (...patterns: RegExp[]) => patterns.map((p) => expect.stringMatching(p))
const isGet = ({ path }: ProxiedRequest) => path.endsWith('/kv/range')

/** Delays the requests that match. */
function delay(ms: number, matches: (request: ProxiedRequest) => boolean): Fault {
  return async (request) => (matches(request) ? setTimeout(ms, undefined) : undefined)
}

/** Edits the responses to the paths that match. */
function edit(paths: RegExp, change: (response: string, path: string) => string): Fault {
  return async ({ path, forward }) =>
    paths.test(path) ? change(await text(await forward()), path) : undefined
}

/** Makes the members report these data centers. */
function inColos(...colos: string[]): Fault {
  const names = ['m1', 'm2', 'm3', 'replica-oc']
  const lines = colos.map(
    (colo, i) => `quorate_member_colo{member="${names[i]}",colo="${colo}"} 1\n`,
  )
  return edit(/\/metrics$/, (metrics) => metrics + lines.join(''))
}

test('every check passes in strict mode, and the other clusters are unchanged', async () => {
  const state = async () => [await asRoot('clusters', 'list'), await asRoot('get', '', '--prefix')]
  await asRoot('put', 'latency', 'mine')
  const before = await state()
  // This is `wake-read` with a wait of three minutes, which makes no difference to workerd.
  const names = CHECK_NAMES.filter((name) => name !== 'cold-read')
  const args = ['--user', USER, 'verify', server.url, '--json', '--only', names.join()]
  const { out, err, code } = await quorate(args)
  const others = [...names.slice(1), 'cleanup'].map((name) => new RegExp(`^passed ${name}`))
  // A local member has no data center.
  const placement = /^unknown placement: m1 in weur, m2 in enam, m3 in apac, replica-oc in oc/
  expect(linesOf(JSON.parse(out)), out).toEqual(matching(placement, ...others))
  expect([code, err]).toEqual([0, expect.stringContaining('[13/13] Checking bill')])
  await expect.poll(state, { timeout: 30_000 }).toEqual(before)
}, 300_000)

test('commit fails if storage is slow', async () => {
  // Slow commits would also delay the cluster's creation and deletion, so limit them to the check.
  const lines = await runChecks('commit', async ({ path }) => {
    if (path.endsWith('/maintenance/status')) await server.inject('s all commitMs=250')
    else if (!path.includes('/v3/') && !path.endsWith('/version')) await server.inject('r')
    return undefined
  })
  expect(lines).toEqual(matching(/^failed commit: .*the limit is/))
})

// These tests mostly wait, so they run together. The longest ones come first.
describe.concurrent('while all alarms are late', () => {
  beforeAll(() => server.inject('l all'))
  afterAll(() => server.inject('r'))

  test('lease fails, and watch fails if it loses an event', async () => {
    const lines = await runChecks('lease,watch', async ({ path, forward }) => {
      if (!path.endsWith('/v3/watch')) return undefined
      const input = await forward()
      return (async function* () {
        for await (const line of createInterface({ input }))
          if (!line.includes('DELETE')) yield `${line}\n`
      })()
    })
    const lease = /^failed lease: a lease of 25 s did not expire/
    expect(lines).toEqual(matching(lease, /^failed watch: received 2 of 3 events/))
  })

  test('sleep fails if the cluster stays awake, and lease if it ends early', async () => {
    let isRunning = true
    const lines = await runChecks('sleep,lease,watch', async ({ path, body, forward }) => {
      if (!path.endsWith('/lease/grant')) return undefined
      const range = path.replace('lease/grant', 'kv/range')
      void (async () => {
        for (; isRunning; await setTimeout(300))
          await forward(range, JSON.stringify({ key: b64('k') })).then(text, () => {})
      })()
      return text(await forward(path, body.replace('"25"', '"15"')))
    }).finally(() => {
      isRunning = false
    })
    expect(lines).toEqual(
      matching(
        /^failed sleep: [01] of 4 members .*still/,
        /^failed lease: .*ended early/,
        /^unknown watch: received 3 of 3 .*did not hibernate/,
      ),
    )
  })

  test('wake-read fails if its first read is stale, although a second would not be', async () => {
    let reads = 0
    const lines = await runChecks(
      'wake-read',
      edit(/\/kv\/range$/, (response) => {
        const body = JSON.parse(response)
        Object.assign(body.quorate_cache, { stale: reads++ === 0 })
        return JSON.stringify(body)
      }),
    )
    expect(lines).toEqual(matching(/^failed wake-read: a cached read took .*it was stale/))
  })

  test('round-trips fails if a quorum is far away', async () => {
    const needsQuorum = (r: ProxiedRequest) =>
      isGet(r) && r.path.includes('/members/') && !r.body.includes('"serializable":true')
    const lines = await runChecks('round-trips', delay(1500, needsQuorum))
    expect(lines).toEqual(matching(/^failed round-trips: .*the limit is 500 ms/))
  })

  test('latency fails if routing to the nearest member is slow', async () => {
    const lines = await runChecks(
      'latency',
      delay(2000, (r) => isGet(r) && !r.path.includes('/members/')),
    )
    expect(lines).toEqual(matching(/^failed latency: .*the limits are/))
  })

  test('concurrency fails if calls are served one at a time', async () => {
    let queue = Promise.resolve(undefined)
    const lines = await runChecks('concurrency', async (request) => {
      if (!isGet(request)) return undefined
      queue = queue.then(() => setTimeout(300, undefined))
      return queue
    })
    expect(lines).toEqual(matching(/^failed concurrency: .*the limit is/))
  })

  test('settle fails if a reader keeps its copy for too long, or is stale', async () => {
    const change = (response: string, path: string) => {
      const body = JSON.parse(response)
      Object.assign(body.quorate_cache, { lifetime_ms: '300000', stale: path.includes('/m2/') })
      return JSON.stringify(body)
    }
    const lines = await runChecks('settle', edit(/\/m[12]\/v3\/kv\/range$/, change))
    expect(lines).toEqual(matching(/^failed settle: .*at m1 missed it, the read at m2 was stale/))
  })

  test('history fails if reads are stale', async () => {
    let cached: string | undefined
    const lines = await runChecks(
      'history',
      edit(/\/kv\/range$/, (response) => (cached ??= response)),
    )
    expect(lines).toEqual(matching(/^failed history: .*a call saw version/))
  })

  test('history fails if the leader does not restart', async () => {
    const lines = await runChecks('history', async ({ path }) =>
      path.endsWith('/restart') ? '{}' : undefined,
    )
    expect(lines).toEqual(matching(/^failed history: .*the leader did not restart/))
  })

  test('restore fails if the snapshot is corrupted', async () => {
    const corrupt = edit(/\/snapshot$/, (lines) => lines.replace('AAAAAAAA', 'AAAABAAA'))
    expect(await runChecks('restore', corrupt)).toEqual(matching(/^failed restore: .*checksum/))
  })

  test('restore fails if the restored cluster lacks a key', async () => {
    const lines = await runChecks('restore', async (request) => {
      if (isGet(request) && request.path.includes('-restored/')) {
        const path = request.path.replace('range', 'deleterange')
        await text(await request.forward(path, JSON.stringify({ key: b64('restore/7') })))
      }
      return undefined
    })
    expect(lines).toEqual(matching(/^failed restore: .*keys differ/))
  })

  test('bill fails if one put writes many rows', async () => {
    const lines = await runChecks('bill', async ({ path, forward }) => {
      if (path.endsWith('/kv/put')) for (let i = 0; i < 40; i++) await text(await forward())
      return undefined
    })
    expect(lines).toEqual(matching(/^failed bill: .*the limit is \$4\.73/))
  })

  test('placement fails only if a majority of the voters shares a data center', async () => {
    expect(await runChecks('placement', inColos('SJC', 'AMS', 'AMS', 'SYD'))).toEqual(
      matching(/^failed placement: .*an outage of AMS/),
    )
    expect(await runChecks('placement', inColos('AMS', 'IAD', 'SIN', 'SIN'))).toEqual([
      'passed placement: m1 in weur (AMS), m2 in enam (IAD), m3 in apac (SIN), replica-oc in oc (SIN)',
    ])
  })
})

test('repeated Ctrl-C stops the checks and still deletes the cluster', async () => {
  const args = ['packages/cli/bin/quorate.js', '--user', USER, 'verify', server.url]
  const { child, output, exited } = launch(process.execPath, [...args, '--only', 'sleep'])
  cleanUps.push(() => child.kill('SIGKILL'))
  for (const step of ['Checking sleep', 'Deleting']) {
    await waitFor(() => output().includes(step), 60_000)
    child.kill('SIGINT')
  }
  await exited
  expect(output()).toMatch(/passed +cleanup +deleted 1 of 1.*\n\n.*\(interrupted\)/)
  expect((await asRoot('clusters', 'list')).out).not.toMatch(/^verify-.*, (ready|creating)/m)
})
