/**
 * Runs the README's first example as printed: its files in workerd, and its commands against a
 * deployment with a root password. Only Wrangler and the Cloudflare account are replaced.
 */
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { buildSync } from 'esbuild'
import { Miniflare } from 'miniflare'
import { expect, onTestFinished, test } from 'vitest'
import { WORKER_BUILD_OPTIONS } from '../../../packages/server/src/runtime/bundle.ts'
import { workerWithMembers } from '../../harness/miniflare.ts'
import { launch, root, temporaryDir } from '../../harness/processes.ts'

const PASSWORD = 'correct-horse'
const POLL = { timeout: 120_000, interval: 50 }

const [example = ''] = readFileSync(join(root, 'README.md'), 'utf8').split('\n## ')
const blocksOf = (language: string) =>
  [...example.matchAll(new RegExp(`^\`\`\`${language}\n(.*?)^\`\`\``, 'gms'))].map(
    ([, c = '']) => c,
  )
const commands = blocksOf('sh').flatMap((code) => code.replace(/ +#.*/g, '').trim().split('\n'))

/** Writes the example's files into a Worker project that knows nothing else about Quorate. */
function createApp(dir: string): void {
  const write = (file: string, text: string) =>
    writeFileSync(join(dir, file), text, { mode: 0o700 })
  for (const code of blocksOf('ts')) write(/^\/\/ (.*)/.exec(code)?.[1] ?? '', code)
  write('shop.json', blocksOf('json').join(''))
  write('package.json', '{ "type": "module", "scripts": { "deploy": "wrangler deploy" } }')
  write(
    'wrangler.json',
    '{ "name": "app", "main": "index.ts", "compatibility_date": "2026-09-30" }',
  )
  write('account.json', '{ "versions": [], "live": [] }')

  mkdirSync(join(dir, 'node_modules/.bin'), { recursive: true })
  for (const name of ['@quorate', 'zod'])
    symlinkSync(join(root, 'node_modules', name), join(dir, 'node_modules', name))
  const exec = (file: string) => `exec '${process.execPath}' '${join(root, file)}' "$@"\n`
  write('node_modules/.bin/quorate', `#!/bin/sh\n${exec('packages/cli/bin/quorate.js')}`)
  write(
    'node_modules/.bin/wrangler',
    `#!/bin/sh\nif [ "$*" = deploy ]; then echo 'The app is deployed'; exit; fi
${exec('packages/cli/test/integration/fake-wrangler.ts')}`,
  )
}

/** Configures one isolate of the app, with the binding from its Wrangler configuration. */
function isolate(name: string, dir: string) {
  const config = JSON.parse(readFileSync(join(dir, 'wrangler.json'), 'utf8'))
  const [{ binding, service, entrypoint, props }] = config.services
  const { outputFiles } = buildSync({
    ...WORKER_BUILD_OPTIONS,
    conditions: ['@quorate/source', ...WORKER_BUILD_OPTIONS.conditions],
    entryPoints: [join(dir, config.main)],
    write: false,
  })
  const modules = { 'app.mjs': { type: 'esm', contents: outputFiles[0]?.text } }
  return {
    config: {
      name,
      compatibilityDate: config.compatibility_date,
      compatibilityFlags: config.compatibility_flags,
      manifest: { mainModule: 'app.mjs', modulesRoot: '/', modules },
      env: { [binding]: { type: 'worker', worker: service, exportName: entrypoint, props } },
    },
    dev: { unsafeDirectSockets: [{ port: 0 }] },
  }
}

test("the README's first example keeps its promises", { timeout: 600_000 }, async () => {
  const dir = temporaryDir(onTestFinished)
  createApp(dir)
  const env: Record<string, string> = {
    NO_COLOR: '1',
    ACCOUNT: dir,
    XDG_CONFIG_HOME: dir,
    QUORATE_COMMAND_TIMEOUT: '60s',
  }
  const run = async (command: string, code = 0) => {
    const { exited, output } = launch('bash', ['-ec', `cd '${dir}'\n${command}`], env)
    expect(await exited, `${command}\n${output()}`).toBe(code)
    return output()
  }
  const [init = '', deploy = '', release = '', typo = '', rollout = '', kill = '', ...rest] =
    commands
  expect(rest).toEqual([])
  await run(`${init} --yes`)

  const vars = { QUORATE_MEMBERS: 'm1,m2,m3', QUORATE_ROOT_PASSWORD: PASSWORD }
  const miniflare = new Miniflare({
    telemetry: { enabled: false },
    handleStructuredLogs: () => {},
    workers: [
      workerWithMembers('quorate', './src/testing/index.ts', vars),
      isolate('running', dir),
      isolate('new', dir),
    ],
  } as never)
  onTestFinished(() => miniflare.dispose())
  env.URL = (await miniflare.ready).origin
  const visit = async (name: string, headers = {}) => {
    const response = await fetch(await miniflare.unsafeGetDirectURL(name), { headers })
    return `${response.status} ${await response.text()}`
  }

  await run(`QUORATE_PASSWORD=${PASSWORD} ${deploy}`)
  expect(await run(release)).toContain('The app is deployed')
  await expect.poll(() => visit('running'), POLL).toBe('200 Welcome')

  // The cluster also rejects the typo from a tool that does not check it.
  expect(await run(typo, 1)).toContain('Nothing was written')
  const put = 'npx quorate put shop/checkout \'"ture"\' --env production'
  expect(await run(put, 1)).toContain('expected true or false')

  await run(`${rollout} --detach`)
  let user = 0
  const visitors = () =>
    Promise.all(
      Array.from({ length: 10 }, () => visit('running', { 'cf-connecting-ip': `::${user++}` })),
    )
  await expect.poll(visitors, POLL).toContain('200 Sale')
  expect(await visit('running')).toBe('200 Welcome')

  await run(kill)
  expect(await visit('running')).toBe('200 Orders are paused')
  await run(kill.replace('false', 'true'))
  expect(await visit('running')).toBe('200 Welcome')

  const body = JSON.stringify({ do: 'cutOff', members: ['m1', 'm2', 'm3'] })
  await fetch(`${env.URL}/testing?cluster=default`, { method: 'POST', body })
  expect(await visit('new')).toBe('200 Orders are paused')
  expect(await visit('running')).toBe('200 Welcome')
})
