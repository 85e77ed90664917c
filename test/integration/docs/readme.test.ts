/**
 * Runs the README's examples as printed: its files in workerd, and its commands against a local
 * cluster or a deployment with a root password. Only Wrangler and the account are replaced.
 */
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { connect } from '@quorate/client'
import { LeaseTimeToLive } from '@quorate/client/rpc'
import { expect, onTestFinished, test } from 'vitest'
import { launch, root, start, temporaryDir, waitForUrl } from '../../harness/processes.ts'
import { blocksOf, PASSWORD, POLL, sectionOf, startApps } from './examples.ts'

const worker = sectionOf('README.md', 'Use it from a Worker')
const configuration = sectionOf('README.md', 'Typed configuration')
const commands = blocksOf(configuration, 'sh').join('').replace(/ +#.*/g, '').trim().split('\n')

/** Creates a Worker project that has the packages, but is not set up for Quorate. */
function createApp(dir: string): void {
  const write = (file: string, text: string) =>
    writeFileSync(join(dir, file), text, { mode: 0o700 })
  write('index.ts', blocksOf(worker, 'ts').join(''))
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

test('the first commands print what the README shows', async () => {
  const section = sectionOf('README.md', 'Start a cluster')
  expect(blocksOf(section, 'sh')).toEqual([
    'npm install && npm start\n',
    'npm install && npm test\n',
  ])
  const dir = temporaryDir(onTestFinished)
  const url = await waitForUrl(start(['--port', '0', '--data-dir', dir], { direct: true }))
  const env = {
    QUORATE_ENDPOINTS: url,
    QUORATE_COMMAND_TIMEOUT: '60s',
    QUORATE_DIAL_TIMEOUT: '60s',
  }
  const steps = blocksOf(section, 'console').join('').split('$ npx quorate ').slice(1)
  expect(steps.map((step) => step.split(' ')[0])).toEqual(['put', 'get', 'watch'])
  for (const step of steps) {
    const [command = '', ...lines] = step.split('\n')
    const cli = launch(
      'bash',
      ['-c', `exec node packages/cli/bin/quorate.js 2>&1 --env local ${command}`],
      env,
    )
    onTestFinished(() => void cli.child.kill())
    if (!command.startsWith('watch')) expect(await cli.exited, cli.output()).toBe(0)
    await expect.poll(cli.output, POLL).toBe(lines.join('\n').replace('http://127.0.0.1:2379', url))
  }
})

test("the README's Worker and configuration keep their promises", {
  timeout: 600_000,
}, async () => {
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
  const [init = '', deploy = '', release = '', typo = '', kill = '', ...rest] = commands
  expect(rest).toEqual([])
  const read = (file: string) => readFileSync(join(dir, file), 'utf8')
  await run(`${/`(npx quorate .*?)`/.exec(worker)?.[1]} --yes`)
  const store = read('index.ts')

  for (const code of blocksOf(configuration, 'ts'))
    writeFileSync(join(dir, /^\/\/ (.*)/.exec(code)?.[1] ?? ''), code)
  const [, values = '', valuesFile = ''] = /`(\{.*\})` in `(.*?)`/.exec(configuration) ?? []
  writeFileSync(join(dir, valuesFile), values)
  await run(`${init} --yes`)

  const apps = { store, running: read('index.ts'), new: read('index.ts') }
  const miniflare = startApps(apps, JSON.parse(read('wrangler.json')), dir)
  onTestFinished(() => miniflare.dispose())
  env.URL = (await miniflare.ready).origin
  const visit = async (name: string) => {
    const response = await fetch(await miniflare.unsafeGetDirectURL(name))
    return `${response.status} ${await response.text()}`
  }

  await run(`QUORATE_PASSWORD=${PASSWORD} ${deploy}`)
  expect(await run(release)).toContain('The app is deployed')

  const visits = await Promise.all(Array.from({ length: 10 }, () => visit('store')))
  expect(visits).toEqual(Array(10).fill('200 green'))
  const q = connect({ url: env.URL, username: 'root', password: PASSWORD, timeout: 60_000 })
  onTestFinished(() => q.close())
  const ID = (await q.get('invites/ann'))?.lease ?? 0n
  expect((await q.call(LeaseTimeToLive, { ID })).grantedTTL).toBe(600n)
  expect(await q.get('visits').text()).toBe('10')
  expect((await q.get('seats/12'))?.version).toBe(1)
  expect(await q.get('report').text()).toBe('done')
  expect(await q.getAll({ prefix: 'locks/' })).toHaveLength(0)

  await expect.poll(() => visit('running'), POLL).toBe('200 Open')

  // The cluster also rejects the typo from a tool that does not check it.
  expect(await run(typo, 1)).toContain('Nothing was written')
  const put = 'npx quorate put shop/checkout \'"ture"\' --env production'
  expect(await run(put, 1)).toContain('expected true or false')

  await run(kill)
  expect(await visit('running')).toBe('200 Orders are paused')
  await run(kill.replace('false', 'true'))
  expect(await visit('running')).toBe('200 Open')

  const body = JSON.stringify({ do: 'cutOff', members: ['m1', 'm2', 'm3'] })
  await fetch(`${env.URL}/testing?cluster=default`, { method: 'POST', body })
  expect(await visit('new')).toBe('200 Orders are paused')
  expect(await visit('running')).toBe('200 Open')
})
