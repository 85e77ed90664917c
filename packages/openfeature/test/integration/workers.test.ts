/** The built provider in workerd, which forbids `eval`, bundled by Wrangler as in the guide. */
// @module-tag release
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { createTestHarness } from 'wrangler'
import { copyOfRepository, npmBuild } from '../../../../test/harness/repository.ts'

const root = copyOfRepository()

const WORKER = `
import { env } from 'cloudflare:workers'
import { OpenFeature } from '@openfeature/server-sdk'
import { connect, defineConfig } from '@quorate/client'
import { flagSchema, QuorateProvider } from '@quorate/openfeature'

const q = connect(env.QUORATE)
const config = q.config(defineConfig('flags/', { entries: flagSchema, fallback: {} }))
OpenFeature.setProvider(new QuorateProvider(config))
const flags = OpenFeature.getClient()

export default {
  async fetch(request) {
    const { pathname, searchParams } = new URL(request.url)
    if (pathname === '/eval') return new Response(await (async () => eval('"ran"'))().catch(String))
    if (request.method === 'PUT')
      return Response.json(await q.put('flags' + pathname, await request.text()))
    const context = Object.fromEntries(searchParams)
    return Response.json(await flags.getBooleanDetails(pathname.slice(1), false, context))
  },
}`

const WRANGLER = {
  name: 'app',
  main: 'index.js',
  compatibility_date: '2026-09-30',
  compatibility_flags: ['nodejs_compat'],
  services: [
    {
      binding: 'QUORATE',
      service: 'quorate',
      entrypoint: 'QuorateBinding',
      props: { prefix: 'flags/' },
    },
  ],
}

test("evaluates the guide's targeting rule in a Worker", async () => {
  process.env.WRANGLER_SEND_METRICS = 'false'
  process.env.CLOUDFLARE_CF_FETCH_ENABLED = 'false'
  // Wrangler runs the build command of wrangler.toml in the working directory.
  process.chdir(root)
  for (const name of ['client', 'openfeature']) npmBuild(join(root, 'packages', name))
  mkdirSync('app')
  writeFileSync('app/index.js', WORKER)
  writeFileSync('app/wrangler.json', JSON.stringify(WRANGLER))
  const workers = [{ configPath: 'app/wrangler.json' }, { configPath: 'wrangler.toml' }]
  const server = createTestHarness({ root, workers })
  onTestFinished(() => server.close())
  const { url } = await server.listen()
  const send = (path: string, init?: RequestInit) => fetch(new URL(path, url), init)
  const evaluate = async (query: string) =>
    (await send(`/new-checkout?${query}`)).json() as Promise<{ value: boolean; reason: string }>

  expect(await (await send('/eval')).text()).toContain('EvalError')
  const guide = readFileSync('docs/guides/feature-flags.md', 'utf8')
  const [, body = ''] = /set flags\/ new-checkout='(.*?)'/s.exec(guide) ?? []
  expect((await send('/new-checkout', { method: 'PUT', body })).status).toBe(200)
  const users = Array.from({ length: 40 }, (_, i) => `targetingKey=user-${i}`)
  const others = await Promise.all(users.map(evaluate))
  expect(new Set(others.map(({ value, reason }) => `${value} ${reason}`))).toEqual(
    new Set(['true TARGETING_MATCH', 'false TARGETING_MATCH']),
  )
  const excluded = users[others.findIndex(({ value }) => !value)]
  expect(await evaluate(`${excluded}&email=ann@example.com`)).toMatchObject({ value: true })
})
