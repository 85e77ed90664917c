/** Tests `quorate dev` and the Vite plugin in a Wrangler project with a service binding. */
// @module-tag release
import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdirSync, renameSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { connect } from '@quorate/client'
import { expect, onTestFinished, test } from 'vitest'
import { listeningPorts, unguardedRequests } from '../../../../test/harness/listeners.ts'
import { root, temporaryDir } from '../../../../test/harness/processes.ts'
import { quorate } from '../../bin/vite.js'

const CLI = join(root, 'packages/cli/bin/quorate.js')
const APP = `import { connect } from '@quorate/client'
export default {
  async fetch(request, env) {
    if (request.headers.has('preview')) return env.PREVIEW.fetch(request)
    if (request.url.includes('/v3/')) return env.QUORATE.fetch(request)
    const q = connect(env.QUORATE)
    await using lock = await q.lock('app/lock')
    const outside = await q.get('secret').text().catch(() => 'denied')
    return new Response(await q.get('app/greeting').json() + ' ' + outside)
  },
}`

const fieldsModule = (more = '') => `import * as z from 'zod'
export const fields = { greeting: z.string(), ${more} }`

const definitionModule = (name: string) => `import { defineConfig } from '@quorate/client'
import { fields } from './src/fields.ts'
export const ${name} = defineConfig('${name}/', { fields, fallback: { greeting: 'fallback' } })`

function createProject() {
  const cwd = temporaryDir(onTestFinished)
  const props = { user: 'app', prefix: 'app/' }
  const staging = {
    ...{ binding: 'QUORATE', service: 'store-staging', entrypoint: 'QuorateBinding' },
    props: { ...props, cluster: 'named' },
  }
  const preview = { ...staging, binding: 'PREVIEW', props: { ...staging.props, readOnly: true } }
  const config = {
    name: 'app',
    main: 'index.js',
    compatibility_date: '2026-09-30',
    alias: { '@quorate/client': join(root, 'packages/client/src/index.ts') },
    services: [{ binding: 'QUORATE', service: 'store', entrypoint: 'QuorateBinding', props }],
    env: { staging: { services: [staging, preview] } },
  }
  writeFileSync(join(cwd, 'wrangler.json'), JSON.stringify(config))
  writeFileSync(join(cwd, 'index.js'), APP)
  writeFileSync(join(cwd, 'quorate.config.ts'), definitionModule('app'))
  writeFileSync(join(cwd, 'app.json'), '{"greeting":"hello"}')
  mkdirSync(join(cwd, 'src'))
  writeFileSync(join(cwd, 'src/fields.ts'), fieldsModule())
  symlinkSync(join(root, 'node_modules'), join(cwd, 'node_modules'))
  const env = {
    ...process.env,
    VITEST: undefined,
    XDG_CONFIG_HOME: join(cwd, 'config'),
    CLOUDFLARE_DEV_REGISTRY_PATH: join(cwd, 'registry'),
    WRANGLER_REGISTRY_PATH: join(cwd, 'registry'),
    WRANGLER_SEND_METRICS: 'false',
    CLOUDFLARE_CF_FETCH_ENABLED: 'false',
  }
  return { cwd, env }
}

const node = (args: readonly string[], project: object) =>
  promisify(execFile)('node', args, { ...project, encoding: 'utf8', timeout: 240_000 })

/** Calls the HTTP API through an app that forwards requests to its binding. */
async function expectHttpApi(app: string): Promise<void> {
  const post = (path: string, body: object, headers = {}) =>
    fetch(`${app}/v3/${path}`, { method: 'POST', body: JSON.stringify(body), headers })
  const key = btoa('app/greeting')
  expect((await post('kv/range', { key: btoa('secret') })).status).toBe(403)
  expect((await post('kv/range', { key }, { 'grpc-timeout': 'soon' })).status).toBe(400)
  const range = await post('kv/range', { key }, { authorization: 'x', 'quorate-cluster': 'other' })
  expect(await range.json()).toMatchObject({ kvs: [{ value: btoa('"hello"') }] })
  const lines = (await post('watch', { create_request: { key } })).body?.getReader()
  expect(new TextDecoder().decode((await lines?.read())?.value)).toContain('"created":true')
  await lines?.cancel()
  const socket = new WebSocket(`${app.replace('http', 'ws')}/v3/watch`)
  await once(socket, 'open')
  socket.send(JSON.stringify({ create_request: { key } }))
  expect((await once(socket, 'message'))[0].data).toContain('"created":true')
  socket.close()
}

test("an app reads seeded data through its environment's binding, also after losing a region", async () => {
  const project = createProject()
  const wrangler = join(root, 'node_modules/wrangler/bin/wrangler.js')
  const app = ['node', wrangler, 'dev', '--ip', '127.0.0.1', '--port', '0', '--inspector-port', '0']
  const args = [CLI, 'dev', '--port', '0', '--', ...app, '--env', 'staging']
  const child = spawn('node', args, { ...project, stdio: ['ignore', 'pipe', 'pipe'] })
  onTestFinished(() => void child.kill())
  let output = ''
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (output += text))
  const READY = /Ready on .*?(http:[\d/.:]+)/
  await expect.poll(() => output, { timeout: 240_000 }).toMatch(READY)
  const read = async () => (await fetch(READY.exec(output)?.[1] ?? '')).text()
  await expect.poll(read, { timeout: 120_000 }).toBe('hello denied')
  await expectHttpApi(READY.exec(output)?.[1] ?? '')
  const init = { method: 'POST', body: '{"key":"YXBwL2E="}', headers: { preview: 'yes' } }
  const denied = await fetch(`${READY.exec(output)?.[1]}/v3/kv/put`, init)
  expect(denied.headers.get('quorate-reason')).toBe('readOnlyBinding')
  const q = connect({ url: /The app's cluster: (\S+)\/ui/.exec(output)?.[1] ?? '' })
  const schema = () => q.get('_quorate/schemas/app/').text()
  // Many editors save a file by replacing it.
  const file = join(project.cwd, 'src/fields.ts')
  writeFileSync(file, 'export const {')
  await expect.poll(() => output, { timeout: 120_000 }).toContain('does not load')
  for (const name of ['first', 'second', 'third']) {
    writeFileSync(`${file}.tmp`, fieldsModule(`${name}: z.int().optional()`))
    renameSync(`${file}.tmp`, file)
    await expect.poll(schema, { timeout: 120_000 }).toContain(name)
  }
  expect((await node([CLI, 'fault', 'kill', 'weur'], project)).stdout).toMatch(/m1 +weur +killed/)
  await expect.poll(read, { timeout: 120_000 }).toBe('hello denied')

  const second = [CLI, 'dev', '--port', '0', '--data-dir', 'second', '-e', 'staging']
  const stderr = expect.stringContaining('.wrangler/state/quorate already serves "store-staging"')
  await expect(node(second, project)).rejects.toMatchObject({ code: 1, stderr })
  // A second app applies its configuration to the running cluster, and leaves that running.
  const other = { ...createProject(), env: project.env }
  writeFileSync(join(other.cwd, 'quorate.config.ts'), definitionModule('other'))
  writeFileSync(join(other.cwd, 'other.json'), '{"greeting":"hi"}')
  const joining = [...second, '--', 'sh', '-c', 'exit 7']
  await expect(node(joining, other)).rejects.toMatchObject({ code: 7, stderr })
  expect(await q.get('other/greeting').json()).toBe('hi')
  expect(existsSync(join(other.cwd, 'second'))).toBe(false)
  await expect.poll(read, { timeout: 120_000 }).toBe('hello denied')

  const entry = join(project.cwd, 'registry/store-staging')
  expect(existsSync(entry)).toBe(true)
  expect(existsSync(join(project.cwd, '.wrangler/state/quorate/quorate.json'))).toBe(true)
  child.kill()
  expect(await once(child, 'exit')).toEqual([0, null])
  await expect.poll(() => existsSync(entry), { timeout: 120_000 }).toBe(false)
}, 600_000)

test.each([
  ['in strict mode, with a replica', ['--strict', '--replicas', 'apac', '--rtt', 'world:weur']],
  ['without the gRPC proxy', ['--together', '--no-grpc']],
])(
  'every listener rejects a foreign web page %s',
  async (_, flags) => {
    const args = [CLI, 'dev', '--port', '0', ...flags, '--', 'sh', '-c', 'echo started; exec cat']
    const child = spawn('node', args, { ...createProject(), stdio: ['pipe', 'pipe', 'inherit'] })
    onTestFinished(async () => void (child.kill() && (await once(child, 'exit'))))
    let output = ''
    child.stdout.on('data', (text) => (output += text))
    await expect.poll(() => output, { timeout: 240_000 }).toContain('started')
    const ports = listeningPorts(child.pid ?? 0)
    expect(ports).toContain(Number(/127\.0\.0\.1:(\d+)/.exec(output)?.[1]))
    expect(await unguardedRequests(ports)).toEqual([])
  },
  600_000,
)

test("a root password turns bindings off, and the command's exit code is returned", async () => {
  const { cwd, env } = createProject()
  const args = [CLI, 'dev', '--port', '0', '--together', '--', 'sh', '-c', 'exit 7']
  const project = { cwd, env: { ...env, QUORATE_ROOT_PASSWORD: 'a-long-root-password' } }
  const stderr = expect.stringMatching(/service bindings are off.*with "quorate config publish"/s)
  await expect(node(args, project)).rejects.toMatchObject({ code: 7, stderr })
  expect(existsSync(join(cwd, 'registry'))).toBe(false)
}, 600_000)

test('the Vite plugin keeps one cluster across a restart, and stops it with the server', async () => {
  const project = createProject()
  // Without these, Wrangler and Cloudflare's Vite plugin use different registries.
  Object.assign(project.env, {
    CLOUDFLARE_DEV_REGISTRY_PATH: undefined,
    WRANGLER_REGISTRY_PATH: undefined,
  })
  mkdirSync(join(project.cwd, 'web'))
  const script = `import { existsSync } from 'node:fs'
import { getDefaultDevRegistryPath } from 'miniflare'
import { createServer, preview } from 'vite'
import { quorate } from ${JSON.stringify(join(root, 'packages/cli/bin/vite.js'))}
const plugins = [quorate({ args: ['--port', '0', '--together', '--service', 'store'] })]
const server = await createServer({ root: 'web', plugins, server: { host: '127.0.0.1', port: 0 } })
await server.listen()
await server.restart()
console.log('registered:', existsSync(getDefaultDevRegistryPath() + '/store'))
await server.close()
const built = await preview({ root: 'web', plugins, appType: 'custom', preview: { port: 0 } })
console.log('previewing:', existsSync(getDefaultDevRegistryPath() + '/store'))
await built.close()`
  // The script exits only if the cluster has stopped.
  const { stdout, stderr } = await node(['--input-type=module', '-e', script], project)
  expect(stderr).toContain('The schema of app/ is now published.\nApplied app.json: greeting')
  expect(stdout).toMatch(/registered: true.*previewing: true/s)
  const urls = stdout.match(/(?<=Quorate: )\S+\/ui/g) ?? []
  // The last one is the preview's.
  expect(urls.length).toBeGreaterThanOrEqual(3)
  expect(new Set(urls.slice(0, -1)).size).toBe(1)
}, 600_000)

test.each([
  [null, 'options must be an object'],
  [{ port: 4000 }, 'unknown option "port"'],
  [{ seed: 'seed.json' }, 'values come from quorate.config.ts'],
  [{ args: '--together' }, 'args must be an array of strings'],
  [{ args: ['--port', 4000] }, 'args must be an array of strings'],
])('the Vite plugin rejects the options %j', (options, message) => {
  expect(() => quorate(options as never)).toThrow(message)
})
