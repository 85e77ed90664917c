/**
 * `npm test -- frameworks`: installs real frameworks and the packed tarballs, and follows
 * docs/guides/frameworks.md in each. It needs the npm registry.
 *
 * Pass names from apps.ts to run only those. `--dir` keeps the apps in a folder, so that the next
 * run installs less. The last line of output is "N passed, N failed".
 */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import {
  existsSync,
  globSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
} from 'node:fs'
import { join, resolve } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { cleanUpOnSignals, runCleanups, temporaryDir } from '../harness/cleanup.ts'
import { kill, root } from '../harness/processes.ts'
import { APPS, type App, COMMON_PACKAGES, type Control, INSTALL, PROBE } from './apps.ts'
import { eventually, guideSection, Project } from './project.ts'

type Server = Awaited<ReturnType<Project['serve']>>

const DATA = '.wrangler/state/quorate'
const LIFETIME_MS = 30_000
const SET_UP = guideSection('Set up')
const [INIT = '', SET_BANNER = ''] = SET_UP.commands

/** Replaces everything but the installed packages with the app and `files`. */
function reset(project: Project, app: App, files: Readonly<Record<string, string>>): void {
  mkdirSync(project.dir, { recursive: true })
  const stale = readdirSync(project.dir).filter((name) => !/^(node_modules|package)/.test(name))
  for (const name of [...stale, 'node_modules/.vite'])
    rmSync(join(project.dir, name), { recursive: true, force: true })
  const compatibility = { compatibility_date: '2026-09-30', compatibility_flags: ['nodejs_compat'] }
  project.write({
    'wrangler.jsonc': JSON.stringify({ name: 'shop', ...compatibility, ...app.wrangler }),
    ...app.files,
    'lib/probe.server.js': 'export const probe = () => new Response()',
    ...files,
  })
}

async function install(project: Project, app: App, tarballs: readonly string[]): Promise<void> {
  const base = guideSection(app.base ?? app.title)
  const guide = { ...SET_UP.files, ...base.files, ...guideSection(app.title).files }
  reset(project, app, { ...guide, 'lib/probe.server.js': PROBE })
  for (const name of ['package-lock.json', 'node_modules/quorate', 'node_modules/@quorate'])
    rmSync(join(project.dir, name), { recursive: true, force: true })
  project.write({
    'package.json': JSON.stringify({ type: 'module', scripts: app.scripts }),
  })
  const versions = Object.entries({ ...COMMON_PACKAGES, ...app.packages })
  const packages = [...versions.map((pair) => pair.join('@')), ...tarballs]
  await project.run(`${INSTALL} ${packages.join(' ')}`)
  await project.run(`${INIT} --yes`)
}

/** If this fails, the framework has been fixed, so remove the warning from the guide. */
async function checkControl(project: Project, app: App, control: Control) {
  reset(project, app, control.files)
  for (const command of control.commands.slice(0, -1)) await project.run(command)
  const server = await project.serve(control.commands.at(-1) ?? '')
  await assert.rejects(server.get('/'), /: 500 /)
  await server.waitFor(control.error)
  await server.stop()
}

/** Returns a function that runs the CLI against the cluster whose dashboard `server` has printed. */
async function cliFor(project: Project, server: Pick<Server, 'waitFor'>) {
  const [, url] = await server.waitFor(/(http:\/\/127\.0\.0\.1:\d+)\/ui/)
  return (command: string, code?: number) => project.run(`${command} --endpoints ${url}`, code)
}

async function checkCalls({ get }: Server): Promise<void> {
  assert.equal(await get('/probe?check=large'), '200000')
  assert.equal(await get('/probe?check=lock'), 'released')
  assert.equal(await get('/probe?check=watch'), 'seen')
}

/** Checks that a refresh completes although the request that started it has ended. */
async function checkRefresh(project: Project, server: Server): Promise<void> {
  const cli = await cliFor(project, server)
  const read = () => server.get('/probe?check=cached')
  await cli(`quorate cache-lifetime ${LIFETIME_MS}ms`)
  await cli('quorate put cached/value old')
  const start = performance.now()
  assert.equal(await read(), 'old')
  const due = sleep(0.75 * LIFETIME_MS)
  await cli('quorate put cached/value new')
  await due
  const members = readFileSync(join(project.dir, DATA, 'members.json'), 'utf8')
  const signal = (name: NodeJS.Signals) => {
    for (const { pid } of JSON.parse(members)) kill(pid, name)
  }
  signal('SIGSTOP')
  try {
    assert.equal(await read(), 'old')
    await sleep(300)
  } finally {
    signal('SIGCONT')
  }
  // Read only once more, because a read can start another refresh.
  await sleep(3000)
  assert.equal(await read(), 'new', 'the refresh ended with its request')
  assert.ok(performance.now() - start < LIFETIME_MS, 'the copy expired, so this proves nothing')
}

/** A plain Worker in another folder, with the same binding. */
function secondApp(project: Project, home: string): Project {
  const second = new Project(temporaryDir('second').path, home)
  symlinkSync(join(project.dir, 'node_modules'), join(second.dir, 'node_modules'))
  const { services } = JSON.parse(readFileSync(join(project.dir, 'wrangler.jsonc'), 'utf8'))
  const config = { name: 'second', main: 'index.js', compatibility_date: '2026-09-30', services }
  second.write({
    'wrangler.jsonc': JSON.stringify(config),
    'index.js': `import { connect } from '@quorate/client'
export default { fetch: async (_, env) => new Response(await connect(env.QUORATE).get('shop/banner').json()) }`,
  })
  return second
}

function stepsOf(project: Project, app: App, home: string, tarballs: readonly string[]) {
  const [dev = '', build = '', built = ''] = guideSection(app.base ?? app.title).commands
  const controls = (app.controls ?? []).map(
    (control) =>
      [
        `control: ${control.title} also fails without Quorate`,
        () => checkControl(project, app, control),
      ] as const,
  )
  const expectBanner = async (server: Server, text: string) =>
    assert.equal(/<h1[^>]*>(.*?)<\/h1>/.exec(await server.get('/'))?.[1], text)
  const isStopped = () => !existsSync(join(project.dir, DATA, 'members.json'))
  return {
    'installs, and init sets up the app': () => install(project, app, tarballs),
    async 'builds without a cluster'() {
      await project.run(build)
      assert.ok(!existsSync(join(project.dir, DATA)), 'the build started a cluster')
    },
    async 'works in development, where a second app can join'() {
      const server = await project.serve(dev)
      const cli = await cliFor(project, server)
      await expectBanner(server, 'Welcome')
      await cli(SET_BANNER)
      await expectBanner(server, 'Summer sale')
      assert.match(await cli('quorate put shop/banner 7', 1), /expected/)
      await checkCalls(server)
      const second = await secondApp(project, home).serve('quorate dev -- wrangler dev')
      assert.equal(await second.get('/'), 'Summer sale')
      await second.stop()
      await checkCalls(server)
      await server.stop()
      await eventually(isStopped)
    },
    async 'joins a cluster that another project started'() {
      const cluster = secondApp(project, home).start('quorate dev')
      const cli = await cliFor(project, cluster)
      const server = await project.serve(dev)
      await cli('quorate config set shop/ banner=Shared')
      await expectBanner(server, 'Shared')
      await server.stop()
      assert.match(await cli('quorate get shop/banner'), /Shared/)
      await cluster.stop()
    },
    async 'works as a built Worker, and refreshes in the background'() {
      const server = await project.serve(built)
      assert.equal(await server.get('/probe?check=runtime'), 'Cloudflare-Workers')
      await expectBanner(server, 'Summer sale')
      await checkCalls(server)
      await checkRefresh(project, server)
      await server.stop()
      await eventually(isStopped)
    },
    ...Object.fromEntries(controls),
  }
}

const { values, positionals } = parseArgs({
  options: { dir: { type: 'string' } },
  allowPositionals: true,
})
const apps = (positionals.length > 0 ? positionals : Object.keys(APPS)).map((name) => {
  const app = APPS[name] ?? assert.fail(`unknown app "${name}". Valid apps: ${Object.keys(APPS)}`)
  return { name, app }
})
cleanUpOnSignals()
const scratch = temporaryDir('frameworks').path
const pack = 'pack --silent -w @quorate/client --include-workspace-root --pack-destination'
execFileSync('npm', [...pack.split(' '), scratch], { cwd: root })
const tarballs = globSync(join(scratch, '*.tgz'))
let [passed, failed] = [0, 0]
for (const { name, app } of apps) {
  const home = join(scratch, `${name}-home`)
  const project = new Project(resolve(values.dir ?? scratch, name), home)
  const steps = Object.entries(stepsOf(project, app, home, tarballs))
  console.log(app.title)
  for (const [i, [title, step]] of steps.entries()) {
    const start = performance.now()
    try {
      await step()
      console.log(`  ok   ${title} (${Math.round((performance.now() - start) / 1000)} s)`)
      passed++
    } catch (error) {
      console.log(`${project.log.slice(-4000)}\n  FAIL ${title}: ${(error as Error).stack}`)
      // Each step depends on the earlier ones.
      failed += steps.length - i
      await project.stopAll()
      break
    }
  }
}
await runCleanups()
console.log(`${passed} passed, ${failed} failed`)
process.exit(failed === 0 ? 0 : 1)
