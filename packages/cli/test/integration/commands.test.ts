/** Side effects and output formats of commands. `npm test -- etcd` compares the rest with etcdctl. */
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { buffer, text } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import { op } from '@quorate/client'
import { afterAll, expect, onTestFinished, test } from 'vitest'
import { root } from '../../../../test/harness/processes.ts'
import { quorate as run } from '../run.ts'
import { startDeployed } from './deployment.ts'
import { startProxy } from './faulty-proxy.ts'

const { url, dir, q } = await startDeployed(afterAll)

function spawnCli(...args: readonly string[]): ChildProcess {
  const program = join(root, 'packages/cli/bin/quorate.js')
  return spawn(process.execPath, [program, '--endpoints', url, ...args])
}

/** Resolves when the child has written `expected` to stdout. */
function waitForOutput(child: ChildProcess, expected: string): Promise<void> {
  let output = ''
  return new Promise((resolve) => {
    child.stdout?.on('data', (chunk: Buffer) => {
      output += chunk
      if (output.includes(expected)) resolve()
    })
  })
}

function waitForExit(child: ChildProcess): Promise<number | null> {
  return new Promise((resolve) => child.once('close', resolve))
}

/** Runs a command in this process, which is faster than spawning it. */
async function quorate(...args: readonly string[]): Promise<string> {
  const { out, err, code } = await run(['--endpoints', url, ...args])
  if (code !== 0) throw new Error(err)
  return out
}

test('lock holds the lock while its command runs, and exits with the command’s code', async () => {
  const child = spawnCli('lock', 'door', '--', 'sh', '-c', 'echo "$ETCD_LOCK_KEY"; exit 7')
  const [output = '', code] = await Promise.all([
    child.stdout && text(child.stdout),
    waitForExit(child),
  ])
  expect(output).toMatch(/^door\/[0-9a-f]+\n$/)
  expect(code).toBe(7)
  expect(await quorate('get', '--prefix', 'door/')).toBe('')
})

test('lock holds the lock until its command exits, despite repeated SIGTERMs', async () => {
  // The command runs while this file exists, so if the test fails, removing the directory stops it.
  const busy = join(dir, 'busy')
  writeFileSync(busy, '')
  const script = 'echo runs; while [ -e "$0" ]; do sleep 0.1; done; exit 3'
  const child = spawnCli('lock', 'hall', '--', 'sh', '-c', script, busy)
  await waitForOutput(child, 'runs')
  const exited = waitForExit(child)
  for (let i = 0; i < 3; i++) {
    child.kill('SIGTERM')
    await sleep(100)
  }
  expect(await quorate('get', '--prefix', 'hall/', '--keys-only')).toContain('hall/')
  rmSync(busy)
  expect(await exited).toBe(3)
  expect(await quorate('get', '--prefix', 'hall/')).toBe('')
})

test('lock terminates its command when the lock is lost', async () => {
  // The TTL is long enough that the lease does not expire on a busy machine before it is revoked.
  const child = spawnCli('lock', 'yard', '--ttl', '5', '--', 'sh', '-c', 'echo runs; exec sleep 60')
  await waitForOutput(child, 'runs')
  const error = child.stderr && text(child.stderr)
  const key = await quorate('get', '--prefix', 'yard/', '--keys-only')
  const [, lease = ''] = /yard\/(\w+)/.exec(key) ?? []
  await Promise.all([waitForExit(child), quorate('lease', 'revoke', lease)])
  expect(child.exitCode).toBe(1)
  expect(await error).toContain('the lock was lost')
})

test('a waiter acquires the lock when the holder is interrupted', async () => {
  const first = spawnCli('lock', 'gate')
  await waitForOutput(first, 'gate/')
  const second = spawnCli('lock', 'gate', 'echo', 'mine')
  const printed = waitForOutput(second, 'mine')
  const [firstExit, secondExit] = [waitForExit(first), waitForExit(second)]
  first.kill('SIGINT')
  expect(await firstExit).toBe(0)
  await printed
  expect(await secondExit).toBe(0)
})

test('watch finishes printing large events before it runs its command', async () => {
  const value = 'x'.repeat(100_000)
  for (let i = 0; i < 5; i++) await q.put('long', value)
  const watch = spawnCli('watch', 'long', '--rev', '1', '--', 'sh', '-c', 'echo ran; kill $PPID')
  // Leave the pipe full for a moment. A command that started too early would write to it now.
  if (watch.stdout) await once(watch.stdout, 'readable')
  await sleep(200)
  const lines = watch.stdout && (await text(watch.stdout)).split('\n')
  expect(lines?.filter((line) => line.includes('ran'))).toEqual(['ran'])
})

test('lease timetolive prints the exact bytes of attached keys', async () => {
  const lease = await q.lease(60)
  for (const key of [Buffer.from([0xff, 0x41]), 'b']) await q.put(key, '', { lease })
  const child = spawnCli('lease', 'timetolive', lease.id.toString(16), '--keys')
  const output = child.stdout && (await buffer(child.stdout)).toString('latin1')
  expect(output).toMatch(/ attached keys\(\[(b \xffA|\xffA b)\]\)\n$/)
  await lease.revoke()
})

test.each([
  'get --prefix m/',
  'put f x',
  'del none',
  'lease list',
  'member list',
  'endpoint status',
  'endpoint health',
  'endpoint hashkv',
  'alarm list',
  'user list',
  'role list',
  'auth status',
  'version',
])('%s supports every output format', async (command) => {
  await q.put('m/1', 'one')
  for (const format of ['json', 'jsonl', 'fields', 'table']) {
    const output = await quorate(...command.split(' '), '-w', format)
    // A response without rows prints nothing as a table or as JSON lines.
    if (format === 'json') expect(typeof JSON.parse(output)).toBe('object')
    if (format === 'fields') expect(output).toMatch(/^("\w+" :.*\n|\n)+$/)
    if (format === 'jsonl')
      for (const line of output.split('\n').slice(0, -1)) expect(line).toMatch(/^\{.*\}$/)
    if (format === 'table' && output !== '') expect(output).toMatch(/^┌.*┘\n$/s)
  }
})

test('get --stream returns every page at the same revision', async () => {
  const keys = Array.from({ length: 1100 }, (_, i) => `many/${String(i).padStart(4, '0')}`)
  for (let i = 0; i < keys.length; i += 100) {
    const puts = keys.slice(i, i + 100).map((key) => op.put(key, 'x'))
    await q
      .txn()
      .then(...puts)
      .commit()
  }
  const values = await quorate('get', '--prefix', 'many/', '--stream')
  expect(values).toBe(keys.map((key) => `${key}\nx\n`).join(''))
  const [json, unstreamed] = [
    await quorate('get', '--prefix', 'many/', '--stream', '-w', 'json'),
    await quorate('get', '--prefix', 'many/', '-w', 'json'),
  ]
  expect(json).toBe(unstreamed)
})

test('snapshot status describes a snapshot and rejects any other file', async () => {
  const file = join(dir, 'snapshot.db')
  await quorate('snapshot', 'save', file)
  const { revision, totalKey } = JSON.parse(await quorate('snapshot', 'status', file, '-w', 'json'))
  const { header, count } = JSON.parse(await quorate('get', '--prefix', '', '-w', 'json'))
  expect([revision, totalKey]).toEqual([header.revision, count])
  await expect(quorate('snapshot', 'status', join(root, 'package.json'))).rejects.toThrow('bbolt')
})

test('sets the cache lifetime, and settles writes and revisions', async () => {
  expect(await quorate('cache-lifetime')).toContain('cache lifetime: 5000 ms')
  expect(await quorate('cache-lifetime', '0s')).toBe(
    'cache lifetime: 0 ms\nsettled writes wait: 0 ms\n',
  )
  await expect(quorate('cache-lifetime', '6m')).rejects.toThrow('from 0 to 300000 ms')
  const explained = await run(['--endpoints', url, '--explain', 'put', 'gate', 'on', '--settle'])
  expect(explained).toMatchObject({ out: 'OK\n', err: expect.stringMatching(/^settle /m), code: 0 })
  expect(await quorate('del', 'gate', '--settle')).toBe('1\n')
  const undo = ['rollback', 'gate', '--to', '2', '--settle']
  expect((await run(['--endpoints', url, '--explain', ...undo])).err).toMatch(/^settle /m)
  expect(await quorate('settle', '2')).toBe('settled revision 2\n')
  await expect(quorate('settle', '999999', '--command-timeout', '1s')).rejects.toThrow(
    'revision 999999 is not settled',
  )
})

test('--settle reports the member that it waits for, and succeeds without it', async () => {
  const members = [{ name: 'm1', reached: true }, { name: 'm2' }]
  const waits = [300_000, 0]
  const proxy = await startProxy(url, async ({ path }) =>
    path.endsWith('/settle') ? JSON.stringify({ members, wait_ms: waits.shift() }) : undefined,
  )
  onTestFinished(proxy.close)
  const { out, err, code } = await run(['--endpoints', proxy.url, 'put', 'gate', 'on', '--settle'])
  expect([out, code]).toEqual(['OK\n', 0])
  expect(err).toMatch(
    /^Target: .*\nNot confirmed by m2\. Waiting up to \d+ s.*\nsettled revision \d+, without confirmation from m2\n$/,
  )
})
