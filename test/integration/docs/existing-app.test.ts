/**
 * Takes an existing app through docs/guides/environments.md, to two deployments with root
 * passwords and a colleague. Only Wrangler, the Cloudflare account and the install are replaced.
 */
// @module-tag release
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { buildSync } from 'esbuild'
import { Miniflare } from 'miniflare'
import { expect, onTestFinished, test } from 'vitest'
import { WORKER_BUILD_OPTIONS } from '../../../packages/server/src/runtime/bundle.ts'
import { workerWithMembers } from '../../harness/miniflare.ts'
import { launch, root, temporaryDir } from '../../harness/processes.ts'

const POLL = { timeout: 120_000, interval: 100 }
const guide = readFileSync(join(root, 'docs/guides/environments.md'), 'utf8')
const [init = '', ...commands] =
  /^npx quorate init --env[^`]*/m.exec(guide)?.[0].trim().split('\n') ?? []

const exec = (file: string) => `exec '${process.execPath}' '${join(root, file)}' "$@"\n`
const FILES = {
  'package.json': JSON.stringify({
    type: 'module',
    scripts: { build: 'true', deploy: 'npm run build && wrangler deploy' },
    dependencies: { '@quorate/client': '*', hono: '*', quorate: '*', zod: '*' },
  }),
  // These are the options of Cloudflare's starter, but for the paths to the client's sources.
  'tsconfig.json': JSON.stringify({
    compilerOptions: {
      ...{ target: 'es2024', module: 'es2022', moduleResolution: 'bundler', lib: ['esnext'] },
      ...{ strict: true, noEmit: true, skipLibCheck: true, types: ['@cloudflare/workers-types'] },
      ...{ customConditions: ['@quorate/source'], allowImportingTsExtensions: true },
    },
    include: ['src'],
  }),
  'wrangler.json': JSON.stringify({
    ...{ name: 'shop', main: 'src/index.ts', compatibility_date: '2026-09-30' },
    d1_databases: [{ binding: 'DB', database_name: 'shop' }],
  }),
  'src/index.ts': '',
  'staging/account.json': '{ "versions": [], "live": [] }',
  'production/account.json': '{ "versions": [], "live": [] }',
  'node_modules/.bin/quorate': `#!/bin/sh\n${exec('packages/cli/bin/quorate.js')}`,
  'node_modules/.bin/wrangler': `#!/bin/sh
case "$*" in 'deploy --env '*) echo "Deployed the app to $3"; exit; esac
${exec('packages/cli/test/integration/fake-wrangler.ts')}`,
}

/** The rest of the app, around the code that `init` prints. */
const appWith = (printed: string) => `import { Hono } from 'hono'
const app = new Hono()
${printed}
app.get('/write', async (c) => c.text(await config.set({ banner: 'Mine' }).then(() => 'written', (e) => e.code)))
export default app
`

/** Runs an environment's deployment, app and preview, with the bindings from the Wrangler file. */
async function serve(dir: string, name: string) {
  const config = JSON.parse(readFileSync(join(dir, 'wrangler.json'), 'utf8'))
  const { outputFiles } = buildSync({
    ...WORKER_BUILD_OPTIONS,
    conditions: ['@quorate/source', ...WORKER_BUILD_OPTIONS.conditions],
    entryPoints: [join(dir, config.main)],
    write: false,
  })
  const modules = { 'app.mjs': { type: 'esm', contents: outputFiles[0]?.text } }
  const worker = (name: string, [{ binding, service, entrypoint, props }]: typeof config) => ({
    config: {
      name,
      compatibilityDate: config.compatibility_date,
      manifest: { mainModule: 'app.mjs', modulesRoot: '/', modules },
      env: { [binding]: { type: 'worker', worker: service, exportName: entrypoint, props } },
    },
    dev: { unsafeDirectSockets: [{ port: 0 }] },
  })
  const { services, previews } = config.env[name]
  const password = `${name}-root-password`
  const vars = { QUORATE_MEMBERS: 'm1', QUORATE_ROOT_PASSWORD: password }
  const miniflare = new Miniflare({
    telemetry: { enabled: false },
    handleStructuredLogs: () => {},
    workers: [
      workerWithMembers(`quorate-${name}`, './src/testing/index.ts', vars),
      worker('app', services),
      worker('preview', previews.services),
    ],
  } as never)
  onTestFinished(() => miniflare.dispose())
  const { origin: url } = await miniflare.ready
  const visit = async (worker: string, path = '/example') =>
    (await fetch(new URL(path, await miniflare.unsafeGetDirectURL(worker)))).text()
  return {
    url,
    visit,
    variables: { URL: url, ACCOUNT: join(dir, name), QUORATE_PASSWORD: password },
  }
}

test('an existing app gets two environments and a colleague', { timeout: 600_000 }, async () => {
  const dir = temporaryDir(onTestFinished)
  for (const [name, text] of Object.entries(FILES)) {
    mkdirSync(dirname(join(dir, name)), { recursive: true })
    writeFileSync(join(dir, name), text, { mode: 0o700 })
  }
  for (const name of ['@quorate', '@cloudflare', 'hono', 'zod', '.bin/tsc'])
    symlinkSync(join(root, 'node_modules', name), join(dir, 'node_modules', name))
  const run = async (command: string, variables = {}, code = 0) => {
    const env = { XDG_CONFIG_HOME: join(dir, 'owner'), QUORATE_COMMAND_TIMEOUT: '60s' }
    const script = `cd '${dir}'\n${command}`
    const { exited, output } = launch('bash', ['-ec', script], { ...env, ...variables })
    expect(await exited, `${command}\n${output()}`).toBe(code)
    return output()
  }

  // With the install, these are eight commands.
  expect(commands).toHaveLength(6)
  const printed = await run(`${init} --yes`)
  expect(printed).toContain('env.staging does not inherit DB (d1_databases).')
  expect(printed).toContain(commands.slice(0, 4).join('\n  '))
  const [, code = ''] = /^Read the configuration in src\/index.ts:\n(.*?)^\S/ms.exec(printed) ?? []
  writeFileSync(join(dir, 'src/index.ts'), appWith(code))
  await run('npx tsc')
  const [staging, production] = [await serve(dir, 'staging'), await serve(dir, 'production')]

  for (const command of commands) {
    const name = command.split(' ').at(-1)
    const { variables } = name === 'staging' ? staging : production
    const isFirst = command.includes('quorate deploy')
    const output = await run(
      `${command} <<< $'anns-password\\nanns-password'`,
      isFirst ? variables : {},
    )
    if (command.startsWith('npm')) expect(output).toContain(`Deployed the app to ${name}\n`)
  }
  const values = (banner: string) => JSON.stringify({ banner, checkout: true })
  for (const { visit } of [staging, production])
    await expect.poll(() => visit('app'), POLL).toBe(values('Welcome'))
  // The only finding for the project is the D1 binding, so the users of both bindings exist.
  expect((await run('npx quorate doctor --env staging')).match(/wrangler.json.*/g)).toEqual([
    "wrangler.json: env.staging: lacks the top level's DB (d1_databases)",
  ])

  const ann = { XDG_CONFIG_HOME: join(dir, 'ann') }
  await run(`echo anns-password | npx quorate login ${staging.url} --env staging --user ann`, ann)
  await run('npx quorate config set shop/ banner=Sale --env staging --settle', ann)
  expect(await staging.visit('app')).toBe(values('Sale'))
  await expect.poll(() => staging.visit('preview'), POLL).toBe(values('Sale'))
  expect(await production.visit('preview', '/write')).toBe('PERMISSION_DENIED')
  expect(await run('npx quorate get shop/banner --env production')).toContain('"Welcome"')
  expect(await production.visit('app')).toBe(values('Welcome'))
  expect(await production.visit('app', '/write')).toBe('written')
})
