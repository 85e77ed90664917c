/**
 * Guarded rollouts from end to end. The CLI starts them, as a user who is not root. The app runs in
 * workerd, and reports through a prefixed binding whose user may write nothing but reports.
 */
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { type Client, connect } from '@quorate/client'
import {
  GetRollout,
  RoleAdd,
  RoleGrantPermission,
  UserAdd,
  UserGrantRole,
} from '@quorate/client/rpc'
import { Miniflare } from 'miniflare'
import { afterAll, beforeAll, describe, expect, type TestContext, test } from 'vitest'
import { bundle, compatibility } from '../../../../test/harness/cached-bundle.ts'
import { workerConfig, workerWithMembers } from '../../../../test/harness/miniflare.ts'
import { launch, root, temporaryDir } from '../../../../test/harness/processes.ts'
import { PASSWORD, ROOT } from './deployment.ts'

const APP = fileURLToPath(new URL('rollout.worker.ts', import.meta.url))
const BIN = join(root, 'packages/cli/bin/quorate.js')
const POLL = { timeout: 90_000, interval: 200 }
const dir = temporaryDir(afterAll)

interface Served {
  readonly mode: string
  /** How many requests the isolate has served. */
  readonly served: number
}

let miniflare: Miniflare
let url: string
let appUrl: string
let q: Client

function cli(line: string, user = `ann:${PASSWORD}`) {
  const flags = ['--endpoints', url, '--user', user, '--command-timeout', '60s']
  return launch(process.execPath, [BIN, ...line.split(' '), ...flags], { XDG_CONFIG_HOME: dir })
}

beforeAll(async () => {
  const { date, flags } = compatibility()
  const code = { mainModule: 'app.js', modules: { 'app.js': bundle(APP, []) } }
  const app = workerConfig('app', APP, {
    QUORATE: {
      type: 'worker',
      worker: 'quorate',
      exportName: 'QuorateBinding',
      props: { user: 'app', prefix: 'shop/' },
    },
    LOADER: { type: 'worker-loader' },
    CODE: {
      type: 'text',
      value: JSON.stringify({ ...code, compatibilityDate: date, compatibilityFlags: flags }),
    },
  })
  const vars = { QUORATE_MEMBERS: 'm1,m2,m3', QUORATE_ROOT_PASSWORD: PASSWORD }
  miniflare = new Miniflare({
    telemetry: { enabled: false },
    // Discard the members' logs, and workerd's errors about the requests that hang.
    handleStructuredLogs: () => {},
    workers: [
      workerWithMembers('quorate', './src/worker/index.ts', vars),
      // A port of its own lets the app see a client disconnect.
      { ...app, dev: { unsafeDirectSockets: [{ port: 0 }] } },
    ],
  } as ConstructorParameters<typeof Miniflare>[0])
  url = (await miniflare.ready).origin
  appUrl = (await miniflare.unsafeGetDirectURL('app')).origin
  const headers = { authorization: `Basic ${btoa(ROOT)}` }
  expect((await fetch(`${url}/clusters/default`, { method: 'POST', headers })).status).toBe(200)
  q = connect({ url, username: 'root', password: PASSWORD, session: false, timeout: 60_000 })
  const range = { key: Buffer.from('shop/'), range_end: Buffer.from('shop0') }
  for (const [name, permType] of [
    ['app', 'READ'],
    ['ann', 'READWRITE'],
  ] as const) {
    await q.call(RoleAdd, { name })
    await q.call(RoleGrantPermission, { name, perm: { permType, ...range } })
    await q.call(UserAdd, { name, password: PASSWORD })
    await q.call(UserGrantRole, { user: name, role: name })
  }
  for (const name of ['breaking', 'harmless', 'counted']) {
    const key = Buffer.from(`shop/${name}/.rollout/report`)
    await q.call(RoleGrantPermission, { name: 'app', perm: { permType: 'WRITE', key } })
  }
  expect(await cli('cache-lifetime 500ms', ROOT).exited).toBe(0)
})
afterAll(() => miniflare.dispose())

/** Starts to roll out `mode` to half of the users. */
async function rollOut({ onTestFinished }: TestContext, name: string, mode: string, flags: string) {
  await q.put(`shop/${name}/mode`, '"old"')
  await q.put(`_quorate/schemas/shop/${name}/`, '{"properties":{"mode":{"type":"string"}}}')
  const command = cli(
    `config set shop/${name}/ mode=${mode} --rollout --stages 50 --bake 1s ${flags}`,
  )
  onTestFinished(() => void command.child.kill('SIGKILL'))
  return command
}

async function rolloutOf(name: string) {
  return (await q.call(GetRollout, { prefix: Buffer.from(`shop/${name}/`) })).rollout
}

/** Sends requests from new users to new isolates, until the rollout has ended. */
async function sendUntilEnd(name: string): Promise<Served[]> {
  const responses: Served[] = []
  while (((await rolloutOf(name))?.state ?? 'RUNNING') === 'RUNNING') {
    responses.push(await get(`${name}/?once&user=${responses.length}`))
    await sleep(100)
  }
  return responses
}

async function get(path: string, signal: AbortSignal | null = null): Promise<Served> {
  return (await (await fetch(`${appUrl}/${path}`, { signal })).json()) as Served
}

/** Returns the modes that 20 users get from a long-lived isolate. */
async function modesOf(name: string): Promise<Set<string>> {
  const users = Array.from({ length: 20 }, (_, user) => get(`${name}/?user=${user}`))
  return new Set((await Promise.all(users)).map(({ mode }) => mode))
}

test.concurrent('a breaking change is aborted', async (context) => {
  const { expect } = context
  const { exited, output } = await rollOut(context, 'breaking', 'throw', '--min-users 1000')
  await Promise.race([sendUntilEnd('breaking'), exited])
  expect(await exited, output()).toBe(6)
  expect(output()).toMatch(/Aborted at 50%.*100% errors.*Without it: .* 0% errors.*Confirmed/s)
  expect(await modesOf('breaking')).toEqual(new Set(['old']))
  expect(await q.get('shop/breaking/mode').text()).toBe('"old"')
})

test.concurrent('a harmless change is promoted after Ctrl+C, in one revision', async (context) => {
  const { expect } = context
  // The time that a new isolate takes to start depends on the machine's load.
  const flags = '--min-users 2 --ignore latency -m try'
  const { child, exited, output } = await rollOut(context, 'harmless', 'new', flags)
  await expect.poll(output, POLL).toContain('Started')
  child.kill('SIGINT')
  expect(await exited, output()).toBe(9)
  const follower = cli('config rollout shop/harmless/ --follow')
  const responses = await sendUntilEnd('harmless')
  expect(await follower.exited, follower.output()).toBe(0)
  expect(new Set(responses.map(({ served }) => served))).toEqual(new Set([1]))
  expect(await modesOf('harmless')).toEqual(new Set(['new']))
  expect((await q.history({ prefix: 'shop/harmless/' })).revisions).toMatchObject([
    { user: 'ann', message: expect.stringMatching(/^Rollout promoted: try\./) },
    { user: 'root' },
  ])
})

test.concurrent('the command does not exit with 0 if the reader of its output exits first', async (context) => {
  const { child, exited } = await rollOut(context, 'piped', 'new', '--json')
  child.stdout?.destroy()
  context.expect(await exited).toBe(9)
})

const REQUESTS = [
  ['throws in a new isolate', 'mode=throw&once', 5],
  ['hangs', 'mode=hang', 5],
  ['hangs in a new isolate', 'mode=hang&once', 5],
  ['hangs until its client disconnects', 'mode=hang&disconnect', 5],
  ['succeeds after its client has disconnected', 'mode=slow&disconnect', 0],
] as const

/** Returns how many users of both groups have been counted, and how many of them have failed. */
async function counted() {
  const { trial, control } = (await rolloutOf('counted')) ?? {}
  const groups = [trial, control].flatMap((group) => group ?? [])
  const failed = groups.reduce((sum, group) => sum + (group.users * group.error_ppm) / 1e6, 0)
  return { users: groups.reduce((sum, { users }) => sum + users, 0), failed: Math.round(failed) }
}

/** Starts a rollout that stays in its only stage, and that samples every user. */
async function startCounting(context: TestContext): Promise<void> {
  const flags = '--min-users 1000 --ignore errors,latency,traffic --detach'
  context.expect(await (await rollOut(context, 'counted', 'new', flags)).exited).toBe(0)
  const percent = () => get('counted/?user=idle').then(() => rolloutOf('counted'))
  await context.expect.poll(percent, POLL).toMatchObject({ percent: 50 })
  // Wait until the long-lived isolate has this stage.
  await q.put('shop/counted/nested/key', '', { settle: true })
  // The last request may be counted in this stage. Make sure that its user is.
  const users = () => get('counted/?user=idle').then(counted)
  await context.expect.poll(users, POLL).toMatchObject({ users: 1 })
}

async function checkCounts([, query, failed]: (typeof REQUESTS)[number], context: TestContext) {
  const { expect } = context
  if (!(await rolloutOf('counted'))) await startCounting(context)
  const before = await counted()
  const send = async (): Promise<void> => {
    const [controller, user] = [new AbortController(), crypto.randomUUID()]
    const response = get(`counted/?${query}&user=${user}`, controller.signal).catch(() => null)
    if (query.endsWith('disconnect')) {
      await expect.poll(() => get('started')).toContain(user)
      controller.abort()
    }
    // On a busy machine, a new isolate can give up on the cluster. It then reports nothing.
    if ((await response)?.mode === 'fallback') await send()
  }
  await Promise.all(Array.from({ length: 5 }, send))
  await expect.poll(counted).toEqual({ users: before.users + 5, failed: before.failed + failed })
}

// These share one rollout, so they run in turn, but beside the tests above.
describe.concurrent('a request is counted', () => {
  test.for(REQUESTS)('if it %s', { concurrent: false }, checkCounts)
})
