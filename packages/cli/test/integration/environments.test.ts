/**
 * Follows docs/guides/environments.md with two deployments that have a root password. The commands
 * come from its code blocks and its workflow. Only Wrangler and GitHub are replaced.
 */
// @module-tag release
import { execFile } from 'node:child_process'
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { connect, defineConfig } from '@quorate/client'
import { expect, onTestFinished, test } from 'vitest'
import { parse } from 'yaml'
import * as z from 'zod'
import {
  COMPILE_CACHE,
  root,
  start,
  temporaryDir,
  waitForUrl,
} from '../../../../test/harness/processes.ts'

type Variables = Readonly<Record<string, string | undefined>>

const guide = readFileSync(join(root, 'docs/guides/environments.md'), 'utf8')
const blocksOf = (language: string) =>
  [...guide.matchAll(new RegExp(`\`\`\`${language}\n(.*?)\n\`\`\``, 'gs'))].map(([, c = '']) => c)
const [setUp = '', byHand = '', addUsers = ''] = blocksOf('sh')
const { jobs } = parse(blocksOf('yaml')[0] ?? '')

const ANY = defineConfig('shop/', { entries: z.unknown(), fallback: {} })

const QUORATE = `#!/bin/sh
exec '${process.execPath}' '${join(root, 'packages/cli/bin/quorate.js')}' "$@"
`
/** Defines `npx` and `npm`. The app's deploy is only recorded. */
const NPX = `exec < /dev/null
npx() { "$@"; }
npm() {
  quorate config publish -- sh -c 'echo "App deployed to $CLOUDFLARE_ENV"' "\${@:3}"
}
`

async function startEnvironment(dir: string, name: string) {
  const [account, password] = [join(dir, name), `${name}-root-password`]
  mkdirSync(account)
  writeFileSync(join(account, 'account.json'), '{"versions":[],"live":[]}')
  const args = ['--port', '0', '--members', '1', '--data-dir', join(account, 'data')]
  const env = { QUORATE_ROOT_PASSWORD: password, QUORATE_ENVIRONMENT: name }
  const url = await waitForUrl(start(args, { direct: true, env }))
  const q = connect({ url, username: 'root', password, timeout: 60_000 })
  return { name, account, password, url, q }
}

function createApp(dir: string) {
  const cwd = join(dir, 'app')
  cpSync(join(root, 'packages/cli/template/app'), cwd, { recursive: true })
  symlinkSync(join(root, 'node_modules'), join(cwd, 'node_modules'))
  const fake = join(import.meta.dirname, 'fake-wrangler.ts')
  const wrangler = `#!/bin/sh\nexec '${process.execPath}' '${fake}' "$@"\n`
  writeFileSync(join(dir, 'wrangler'), wrangler, { mode: 0o700 })
  writeFileSync(join(dir, 'quorate'), QUORATE, { mode: 0o700 })
  const PATH = [dir, process.env.PATH].join(delimiter)
  const base = { ...COMPILE_CACHE, PATH, HOME: dir, QUORATE_COMMAND_TIMEOUT: '1m' }
  const attempt = (script: string, variables: Variables = {}) =>
    new Promise<{ code: unknown; output: string }>((resolve) => {
      const options = { cwd, env: { ...base, ...variables } }
      execFile('bash', ['-ec', NPX + script], options, (error, out, err) =>
        resolve({ code: error?.code ?? 0, output: out + err }),
      )
    })
  const sh = async (script: string, variables?: Variables) => {
    const { code, output } = await attempt(script, variables)
    expect(code, `${script}\n${output}`).toBe(0)
    return output
  }
  return { cwd, attempt, sh }
}

test('a change goes from a pull request to production, as the restricted users', async () => {
  const dir = temporaryDir(onTestFinished)
  const both = await Promise.all([
    startEnvironment(dir, 'staging'),
    startEnvironment(dir, 'production'),
  ])
  const [staging, production] = both
  const { cwd, attempt, sh } = createApp(dir)
  const writeValues = (values: object) =>
    writeFileSync(join(cwd, 'shop.json'), JSON.stringify({ checkout: true, ...values }))

  const [init = '', ...rest] = setUp.split('\n')
  await sh(`${init} --yes`)
  for (const { name, account, password, url, q } of both) {
    const lines = rest.filter((line) => line.endsWith(name))
    const script = lines.join('\n').replace(/user allow .*/, '$& --no-interactive <<< secret')
    const variables = { ACCOUNT: account, URL: url, QUORATE_PASSWORD: password }
    const output = await sh(`${script}\nnpx quorate cache-lifetime 1s --env ${name}`, variables)
    expect(output).toContain(`The Worker quorate-${name} is`)
    expect(output).toContain(`App deployed to ${name}`)
    expect(await sh(`npx quorate doctor --env ${name}`)).toContain(`env.${name} is configured`)
    expect(await q.config(ANY).get()).toEqual({ checkout: true, discount: 20, sale: false })
  }
  await connect({ url: production.url, username: 'ann', password: 'secret' }).put(
    'shop/sale',
    'true',
  )
  // A later deploy leaves the values alone.
  await sh('npm run deploy -- --env production')
  const [pull = '', diff = '', push = ''] = byHand.split('\n')
  await sh(pull)
  expect((await attempt(diff)).code).toBe(1)
  await sh(`${push}\n${push.replace('staging', 'production')} --overwrite sale`)
  expect(await staging.q.get('shop/sale').text()).toBe('true')
  const [stagingKey = '', productionKey = '', reviewKey = ''] =
    (await sh(addUsers)).match(/qk_\w+/g) ?? []
  const keys: Variables = { staging: stagingKey, production: productionKey }

  /** Runs the last step of a job, or another script with its variables. */
  const runJob = (name: string, script?: string) => {
    const { environment, env: own, steps } = jobs[name]
    const context: Variables = {
      'vars.QUORATE_URL': (environment === 'staging' ? staging : production).url,
      'secrets.QUORATE_API_KEY': keys[environment] ?? reviewKey,
      'secrets.CLOUDFLARE_API_TOKEN': '',
    }
    const { env, run } = steps.at(-1)
    const variables = Object.entries<string>(env).map(([key, text]) => [
      key,
      context[text.slice(4, -3)] ?? expect.fail(text),
    ])
    const github = { GITHUB_SHA: 'abc123', XDG_CONFIG_HOME: join(dir, 'runner') }
    return attempt(script ?? run, { ...own, ...Object.fromEntries(variables), ...github })
  }
  const result = (code: number, text: string) => ({ code, output: expect.stringContaining(text) })

  // One pull request adds a field and sets it.
  const schema = join(cwd, 'quorate.config.ts')
  const field = '  limit: z.int().default(1),\n'
  writeFileSync(schema, readFileSync(schema, 'utf8').replace('  sale:', `${field}$&`))
  writeValues({ discount: 30, limit: 'five' })
  expect(await runJob('review')).toMatchObject(result(1, 'limit: '))
  writeValues({ discount: 30, limit: 5 })
  expect(await runJob('review')).toMatchObject(result(0, '20 → 30'))
  expect(await runJob('review', 'npx quorate config publish')).toMatchObject(
    result(1, 'you may not write _quorate/schemas/shop/'),
  )
  expect(await runJob('staging')).toMatchObject(result(0, 'Saved as revision'))
  expect(await runJob('production')).toMatchObject(result(0, 'Saved as revision'))
  for (const { q } of both) {
    const config = q.config(ANY)
    expect(await config.get()).toEqual({ checkout: true, discount: 30, limit: 5 })
    const { revisions } = await config.history({ limit: 1 })
    expect(revisions).toMatchObject([{ user: 'ci', message: 'abc123' }])
  }

  // Someone changes production after the review.
  writeValues({ discount: 40, limit: 5 })
  expect(await runJob('review')).toMatchObject(result(0, '30 → 40'))
  await production.q.put('shop/discount', '0')
  expect(await runJob('production')).toMatchObject(result(1, 'was set to 0 by root'))
  expect(await production.q.get('shop/discount').text()).toBe('0')

  for (const [apiKey, key = ''] of [
    [reviewKey, 'shop/sale'],
    [reviewKey, '_quorate/schemas/shop/'],
    [reviewKey, '_quorate/pushes/shop/'],
    [productionKey, 'other'],
    [productionKey, '_quorate/schemas/other/'],
  ]) {
    const put = connect({ url: production.url, apiKey }).put(key, 'true')
    await expect(put).rejects.toMatchObject({ code: 'PERMISSION_DENIED' })
  }

  // The user `ci` needs no other permission to undo that change on purpose.
  const overwrite = 'npx quorate config push shop/ --yes --overwrite discount'
  expect(await runJob('production', overwrite)).toMatchObject(result(0, 'Saved as revision'))
  expect(await production.q.get('shop/discount').text()).toBe('40')
  const record = await production.q.get('_quorate/pushes/shop/')
  expect(record?.revision).toBe((await production.q.get('shop/discount'))?.revision)
}, 600_000)
