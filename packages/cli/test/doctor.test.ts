/** The checks that `quorate doctor` runs on a project directory. */
import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import * as connections from '../src/connect.ts'
import { faultToleranceFindings } from '../src/doctor/finding.ts'
import { projectFindings } from '../src/doctor/project.ts'
import type { Globals } from '../src/globals.ts'

const SIGNAL = 'compatibility_flags = ["enable_request_signal"]\n'
const MEMBERS = '[[durable_objects.bindings]]\nname = "MEMBERS"\nclass_name = "QuorateMember"\n'
const MIGRATION = '[[migrations]]\ntag = "v1"\nnew_sqlite_classes = ["QuorateMember"]\n'
const SERVICE = '[[services]]\nbinding = "Q"\nservice = "quorate"\n'
const BOUND = '[[services]]\nbinding = "Q"\nservice = "config"\nentrypoint = "QuorateBinding"\n'
const inPreviews = (table: string) => table.replace('[[', '[[previews.')
const inProd = (table: string) => table.replace('[[', '[[env.prod.')

test.each([
  ['', 'passed', ''],
  ['name = ', 'failed', ''],
  ['name = "app"\n', 'warning', 'does not use Quorate'],
  [SIGNAL + MEMBERS + MIGRATION, 'passed', 'configured correctly'],
  [`compatibility_date = "2024-04-02"\n${BOUND}props.user = "app"\n`, 'failed', 'have no RPC'],
  [
    `compatibility_flags = ["disable_request_signal"]\n${MEMBERS}${MIGRATION}`,
    'passed',
    'configured correctly',
  ],
  [MEMBERS + MIGRATION, 'warning', 'enable_request_signal is not set'],
  [SIGNAL + MEMBERS, 'failed', 'QuorateMember is not declared as a SQLite-backed class'],
  [
    `compatibility_date = "2026-10-01"\n${SIGNAL}${MEMBERS}${MIGRATION}`,
    'warning',
    'stay in memory',
  ],
  [
    `${SIGNAL}${MEMBERS}${MIGRATION}[vars]\nQUORATE_ROOT_PASSWORD = "x"\n`,
    'failed',
    'is in [vars]',
  ],
  [
    `${SIGNAL}${MEMBERS}${MIGRATION}[vars]\nQUORATE_OPEN = "true"\n`,
    'warning',
    'gives full access to anyone',
  ],
  [
    `workers_dev = true\nroute = "q.example.com/*"\n${SIGNAL}${MEMBERS}${MIGRATION}[vars]\nQUORATE_OPEN = "true"\n`,
    'failed',
    'through workers.dev, bypassing the access control',
  ],
  [
    `${SIGNAL}${MEMBERS}${MIGRATION}[vars]\nQUORATE_REGIONS = "weur,moon,oc"\n`,
    'failed',
    'unknown region "moon"',
  ],
  [
    `${SIGNAL}${MEMBERS}${MIGRATION}[vars]\nQUORATE_REGIONS = "weur,weur,oc"\n`,
    'warning',
    'are in weur',
  ],
  [
    `${SIGNAL}${MEMBERS}${MIGRATION}[vars]\nQUORATE_REGIONS = "sam,enam,oc"\n`,
    'warning',
    'may be in enam',
  ],
  [
    `${SIGNAL}${MEMBERS}${MIGRATION}[vars]\nQUORATE_MEMBERS = "a,b,c,d,e"\n`,
    'passed',
    'configured correctly',
  ],
  [
    `${SIGNAL}${MEMBERS}${MIGRATION}[vars]\nQUORATE_MEMBERS = "a"\nQUORATE_REGIONS = "sam"\n`,
    'passed',
    'configured correctly',
  ],
  [
    `${SIGNAL}${MEMBERS}${MIGRATION}[vars]\nQUORATE_JURISDICTION = "eu"\nQUORATE_REGIONS = "weur,eeur,oc"\n`,
    'failed',
    'outside the jurisdiction eu',
  ],
  [`${BOUND}[previews]\n`, 'warning', 'previews have no binding'],
  [BOUND + inPreviews(BOUND), 'warning', 'lets any branch change your keys'],
  [`${BOUND}${inPreviews(BOUND)}props.readOnly = true\n`, 'passed', 'configured correctly'],
  [
    `${BOUND}props.prefix = "a/"\n${inPreviews(BOUND)}props.readOnly = true\n`,
    'warning',
    'can read more',
  ],
  [
    `${BOUND}${inPreviews(BOUND)}props = { usr = "a" }\n`.replace('[[p', 'props.user = "app"\n$&'),
    'failed',
    'Q of previews has invalid props',
  ],
  [SERVICE, 'failed', 'the public HTTP entry point'],
  [`${SERVICE}entrypoint = "QuorateBinding"\n`, 'passed', 'configured correctly'],
  [`${BOUND}props = { user = "app", prefx = "a/" }\n`, 'failed', 'unknown field "prefx"'],
  [`${BOUND}props = { user = "app", prefix = "" }\n`, 'failed', 'prefix must be'],
  [`${BOUND}props = { user = 1 }\n`, 'failed', 'user must be'],
  [`${BOUND}props = { cluster = "A B" }\n`, 'failed', 'cluster must be'],
  [`${BOUND}props = "app"\n`, 'failed', 'expected a plain object'],
  [`${BOUND}${inProd(BOUND)}props = { usr = "a" }\n`, 'failed', 'env.prod: the binding Q has'],
  [`${BOUND}${inProd(BOUND)}`, 'passed', 'configured correctly'],
  [`${BOUND}[env.prod]\n`, 'failed', 'env.prod: the binding Q is missing'],
  [`${BOUND}${inProd(BOUND).replace('"Q"', '"R"')}`, 'failed', 'the binding Q is missing'],
  [inProd(BOUND), 'warning', 'wrangler.toml: the binding Q is missing'],
  [`${SIGNAL}${MEMBERS}${MIGRATION}[env.prod]\n`, 'failed', 'the binding MEMBERS is missing'],
  [`${SIGNAL}${MEMBERS}${MIGRATION}${inProd(MEMBERS)}`, 'passed', 'configured correctly'],
  [
    `${SIGNAL}${MEMBERS}${MIGRATION}[env.prod]\nmigrations = []\n${inProd(MEMBERS)}`,
    'failed',
    'env.prod: QuorateMember is not declared',
  ],
  [
    `${BOUND}${inProd(BOUND)}[env.prod.vars]\nQUORATE_ROOT_PASSWORD = "x"\n`,
    'failed',
    'env.prod: QUORATE_ROOT_PASSWORD is in [vars]',
  ],
])('reports the configuration %j as %s: %s', async (text, state, message) => {
  const dir = tempDir()
  if (text !== '') writeFileSync(join(dir, 'wrangler.toml'), text)
  const findings = await projectFindings(dir)
  expect(findings).toHaveLength(text === '' ? 0 : 1)
  if (text !== '')
    expect(findings[0]).toMatchObject({ state, message: expect.stringContaining(message) })
})

test('checks only the selected environment', async () => {
  const dir = tempDir()
  writeFileSync(join(dir, 'wrangler.toml'), `${BOUND}${inProd(BOUND)}[env.staging]\n`)
  const check = (env?: string) => projectFindings(dir, undefined, env)
  const message = 'wrangler.toml: env.prod is configured correctly'
  expect(await check('prod')).toEqual([{ state: 'passed', message }])
  await expect(check('stagign')).rejects.toThrow('Its environments: prod, staging')
  writeFileSync(join(dir, '.env'), '# CLOUDFLARE_ENV=staging\nCLOUDFLARE_ENV="prod"\n')
  expect(await check()).toEqual([{ state: 'passed', message }])
  vi.stubEnv('CLOUDFLARE_ENV', '')
  onTestFinished(() => void vi.unstubAllEnvs())
  expect(await check()).toMatchObject([
    { state: 'failed', advice: expect.stringContaining('Run: quorate init') },
  ])
})

test.each([
  ['', 'wnam,weur,apac', expect.stringContaining('set QUORATE_REGIONS to "wnam,weur,apac"')],
  ['QUORATE_REGIONS = "wnam,weur,apac"', 'wnam,weur,apac', undefined],
  ['', 'weur,enam,apac', undefined],
])('compares the variables %j with members in %s', async (vars, regions, advice) => {
  const dir = tempDir()
  writeFileSync(join(dir, 'wrangler.toml'), `${SIGNAL}${MEMBERS}${MIGRATION}[vars]\n${vars}`)
  const members = regions
    .split(',')
    .map((region, i) => ({ name: `m${i + 1}`, peerURLs: [`http://m${i + 1}.${region}:2380`] }))
  const client = { call: async () => ({ members: members.toReversed() }) }
  const spy = vi.spyOn(connections, 'clientTo').mockResolvedValue(client as never)
  onTestFinished(() => spy.mockRestore())
  const globals: Partial<Globals> = { endpoints: ['https://q.example.com'] }
  const findings = await projectFindings(dir, { globals: globals as Globals, needsUser: true })
  expect(findings.map((finding) => finding.advice)).toEqual([advice])
})

test('reports a data directory that other users can read', async () => {
  const dir = tempDir()
  mkdirSync(join(dir, '.quorate'), { mode: 0o700 })
  expect(await projectFindings(dir)).toMatchObject([{ state: 'passed' }])
  chmodSync(join(dir, '.quorate'), 0o750)
  expect(await projectFindings(dir)).toMatchObject([{ state: 'failed' }])
})

test("checks the data directory in Wrangler's state directory", async () => {
  const dir = tempDir()
  writeFileSync(join(dir, 'wrangler.json'), '{}')
  mkdirSync(join(dir, '.wrangler/state/quorate'), { recursive: true })
  chmodSync(join(dir, '.wrangler/state/quorate'), 0o750)
  expect((await projectFindings(dir)).at(-1)).toMatchObject({
    state: 'failed',
    message: expect.stringContaining('.wrangler/state/quorate/'),
  })
})

test('reports how many failures a cluster tolerates', () => {
  const states = (...regions: readonly string[]) =>
    faultToleranceFindings(regions).map(({ state }) => state)
  expect(states('weur')).toEqual(['warning'])
  expect(states('weur', 'oc', 'enam')).toEqual(['passed'])
  expect(states('weur', 'oc', 'enam', 'apac')).toEqual(['warning'])
  expect(states('', '', '')).toEqual(['passed'])
})

function tempDir(): string {
  const dir = mkdtempSync(join(tmpdir(), 'quorate-test-'))
  onTestFinished(() => rmSync(dir, { recursive: true }))
  return dir
}
