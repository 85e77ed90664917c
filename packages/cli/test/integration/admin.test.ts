/** The admin commands, against a deployment that requires authentication. */
import { spawn } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { afterAll, expect, test } from 'vitest'
import { root } from '../../../../test/harness/processes.ts'
import { PASSWORD, startDeployed } from './deployment.ts'

const { url, dir } = await startDeployed(afterAll)

/** Runs a command as root and returns its stdout followed by its stderr. */
function quorate(...args: readonly string[]): Promise<string> {
  return runCommand('--endpoints', url, '--user', `root:${PASSWORD}`, ...args)
}

async function runCommand(...args: readonly string[]): Promise<string> {
  const child = spawn(process.execPath, [join(root, 'packages/cli/bin/quorate.js'), ...args], {
    stdio: ['ignore', 'pipe', 'pipe'],
    env: { ...process.env, QUORATE_USER: '' },
  })
  return (await Promise.all([text(child.stdout), text(child.stderr)])).join('')
}

test('creates, backs up, restores and deletes clusters', async () => {
  expect(await quorate('clusters', 'create', 'default')).toContain('default, ready, m1 in wnam')
  expect(await quorate('clusters', 'create', 'prod', '--regions', 'weur')).toBe(
    'prod, ready, m1 in weur\n',
  )
  await quorate('--cluster-name', 'prod', 'put', 'a', '1')
  const backupOutput = await quorate('--cluster-name', 'prod', 'backup')
  const key = /prod\/\S+\.db/.exec(backupOutput)?.[0] ?? ''
  expect(backupOutput).toContain(`Created backup ${key}`)
  expect(await quorate('--cluster-name', 'prod', 'backup', '--list')).toBe(`${key}\n`)

  expect(await quorate('--cluster-name', 'again', 'restore', key)).toContain(
    'Restored cluster again at revision',
  )
  const file = join(dir, 'backup.db')
  await quorate('--cluster-name', 'again', 'snapshot', 'save', file)
  expect(await quorate('--cluster-name', 'more', 'restore', file)).toContain(
    'Restored cluster more at revision',
  )
  expect(await quorate('--cluster-name', 'more', 'get', 'a')).toBe('a\n1\n')

  expect(await quorate('clusters', 'delete', 'prod')).toContain('Nothing was deleted')
  expect(await quorate('clusters', 'delete', 'prod', '--yes')).toBe('Deleted cluster prod\n')
  expect(await quorate('clusters', 'list')).not.toContain('prod')
})

test('migrate copies a live cluster or a snapshot and verifies the hash', async () => {
  const old = ['--cluster-name', 'old']
  await quorate('clusters', 'create', 'old', '--regions', 'weur')
  for (const value of ['1', '2', '3']) await quorate(...old, 'put', 'a', value)
  await quorate(...old, 'put', 'b', '1')
  await quorate(...old, 'del', 'b')
  await quorate(...old, 'compaction', '5')
  await quorate(...old, 'put', 'a', '4')
  const file = join(dir, 'old.db')
  await quorate(...old, 'snapshot', 'save', file)
  const hashes = [`${url}/clusters/old`, file].map(async (from, i) => {
    const args = ['migrate', '--from', from, '--from-user', `root:${PASSWORD}`]
    const output = await quorate('--cluster-name', `new${i}`, ...args)
    return /HashKV at revision \d+ is (\d+) on both sides/.exec(output)?.[1] ?? output
  })
  const [live = '', saved] = await Promise.all(hashes)
  expect(live).toMatch(/^\d+$/)
  expect(saved).toBe(live)
  expect(await quorate('--cluster-name', 'new1', 'get', 'a')).toBe('a\n4\n')
})

test('doctor reports a healthy deployment that requires authentication', async () => {
  const output = await quorate('doctor')
  expect(output).toContain('Unauthenticated requests are rejected')
  expect(output).toContain('The cluster has a quorum')
  expect(output).toContain('3 members: the cluster tolerates the loss of 1')
  expect(output).not.toContain('✗')
})

test('recover rejects a cluster that still has a quorum', async () => {
  const output = await quorate('recover', '--yes')
  expect(output).toMatch(/m3 +last log index \d/)
  expect(output).toContain('still has a quorum (3 of 3 voters)')
})

test('tells a user who is not an admin how to authenticate', async () => {
  const output = await quorate('--user', 'ann:wrong', 'clusters', 'list')
  expect(output).toMatch(/Error: .*\nAuthenticate with --user root/)
})

test('a saved profile works for keys and for the admin API', async () => {
  const login = (password: string) =>
    runCommand('login', url, '--profile', 'prod', '--password', password)
  const asProfile = (...args: string[]) => runCommand('--profile', 'prod', ...args)
  expect(await login('wrong')).toContain('authentication failed')
  expect(await asProfile('ls')).toContain('there is no profile named prod')
  expect(await login(PASSWORD)).toContain('Saved the profile prod')

  const file = join(dir, 'flags.json')
  writeFileSync(file, '{"a":true,"b":false}')
  const flags = ['--message', 'launch', '--settle']
  expect(await asProfile('import', file, 'flags/', ...flags)).toContain('Imported 2 new')
  expect(await asProfile('history', 'flags/', '--prefix')).toMatch(
    /^\d+ .*root.*launch.*\n {2}flags\/a {2}true\n {2}flags\/b {2}false\n$/,
  )
  expect(await asProfile('clusters', 'list')).toContain('default, ready')
})
