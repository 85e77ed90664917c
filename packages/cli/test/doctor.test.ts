/** The checks that `quorate doctor` runs on a project directory. */
import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { faultToleranceFindings } from '../src/doctor/finding.ts'
import { projectFindings } from '../src/doctor/project.ts'

const SIGNAL = 'compatibility_flags = ["enable_request_signal"]\n'
const MEMBERS = '[[durable_objects.bindings]]\nname = "MEMBERS"\nclass_name = "QuorateMember"\n'
const MIGRATION = '[[migrations]]\ntag = "v1"\nnew_sqlite_classes = ["QuorateMember"]\n'
const SERVICE = '[[services]]\nbinding = "Q"\nservice = "quorate"\n'
const BOUND = '[[services]]\nbinding = "Q"\nservice = "config"\nentrypoint = "QuorateBinding"\n'

test.each([
  ['', 'well', ''],
  ['name = ', 'wrong', ''],
  ['name = "app"\n', 'doubtful', 'does not use Quorate'],
  [SIGNAL + MEMBERS + MIGRATION, 'well', 'configured correctly'],
  [MEMBERS + MIGRATION, 'doubtful', 'enable_request_signal is not set'],
  [SIGNAL + MEMBERS, 'wrong', 'QuorateMember is not declared as a SQLite-backed class'],
  [
    `compatibility_date = "2026-10-01"\n${SIGNAL}${MEMBERS}${MIGRATION}`,
    'doubtful',
    'stay in memory',
  ],
  [`${SIGNAL}${MEMBERS}${MIGRATION}[vars]\nQUORATE_ROOT_PASSWORD = "x"\n`, 'wrong', 'is in [vars]'],
  [
    `${SIGNAL}${MEMBERS}${MIGRATION}[vars]\nQUORATE_OPEN = "true"\n`,
    'doubtful',
    'gives full access to anyone',
  ],
  [
    `workers_dev = true\nroute = "q.example.com/*"\n${SIGNAL}${MEMBERS}${MIGRATION}[vars]\nQUORATE_OPEN = "true"\n`,
    'wrong',
    'through workers.dev, bypassing the access control',
  ],
  [
    `${SIGNAL}${MEMBERS}${MIGRATION}[vars]\nQUORATE_REGIONS = "weur,moon,oc"\n`,
    'wrong',
    'unknown region "moon"',
  ],
  [
    `${SIGNAL}${MEMBERS}${MIGRATION}[vars]\nQUORATE_REGIONS = "weur,weur,oc"\n`,
    'doubtful',
    'are in weur',
  ],
  [
    `${SIGNAL}${MEMBERS}${MIGRATION}[vars]\nQUORATE_REGIONS = "sam,enam,oc"\n`,
    'doubtful',
    'may be in enam',
  ],
  [
    `${SIGNAL}${MEMBERS}${MIGRATION}[vars]\nQUORATE_MEMBERS = "a,b,c,d,e"\n`,
    'doubtful',
    '3 of 5 voters are in wnam',
  ],
  [
    `${SIGNAL}${MEMBERS}${MIGRATION}[vars]\nQUORATE_MEMBERS = "a"\nQUORATE_REGIONS = "sam"\n`,
    'well',
    'configured correctly',
  ],
  [
    `${SIGNAL}${MEMBERS}${MIGRATION}[vars]\nQUORATE_JURISDICTION = "eu"\nQUORATE_REGIONS = "weur,eeur,oc"\n`,
    'wrong',
    'outside the jurisdiction eu',
  ],
  [SERVICE, 'wrong', 'the public HTTP entry point'],
  [`${SERVICE}entrypoint = "QuorateBinding"\n`, 'well', 'configured correctly'],
  [`${BOUND}props = { user = "app", prefx = "a/" }\n`, 'wrong', 'unknown prop "prefx"'],
  [`${BOUND}props = { user = "app", prefix = "" }\n`, 'wrong', 'is empty'],
  [`${BOUND}props = { user = 1 }\n`, 'wrong', 'not a string'],
  [`${BOUND}props = { cluster = "A B" }\n`, 'wrong', 'not a cluster name'],
  [`${BOUND}props = "app"\n`, 'wrong', 'not an object'],
  [`${BOUND.replace('[[', '[[env.prod.')}props = { usr = "a" }\n`, 'wrong', 'of env.prod'],
])('reports the configuration %j as %s: %s', async (text, state, what) => {
  const dir = tempDir()
  if (text !== '') writeFileSync(join(dir, 'wrangler.toml'), text)
  const findings = await projectFindings(dir)
  expect(findings).toHaveLength(text === '' ? 0 : 1)
  if (text !== '') expect(findings[0]).toMatchObject({ state, what: expect.stringContaining(what) })
})

test('reports a data directory that other users can read', async () => {
  const dir = tempDir()
  mkdirSync(join(dir, '.quorate'), { mode: 0o700 })
  expect(await projectFindings(dir)).toMatchObject([{ state: 'well' }])
  chmodSync(join(dir, '.quorate'), 0o750)
  expect(await projectFindings(dir)).toMatchObject([{ state: 'wrong' }])
})

test('reports how many failures a cluster tolerates', () => {
  const states = (...regions: readonly string[]) =>
    faultToleranceFindings(regions).map(({ state }) => state)
  expect(states('weur')).toEqual(['doubtful'])
  expect(states('weur', 'oc', 'enam')).toEqual(['well'])
  expect(states('weur', 'oc', 'enam', 'apac')).toEqual(['doubtful'])
  expect(states('', '', '')).toEqual(['well'])
})

function tempDir(): string {
  const dir = mkdtempSync(join(tmpdir(), 'quorate-test-'))
  onTestFinished(() => rmSync(dir, { recursive: true }))
  return dir
}
