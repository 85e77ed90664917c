/** `quorate etcd` on storage that is lost or damaged. */
import * as fs from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { find, kill, post, type Started, temporaryDir, waitFor } from '../../harness/processes.ts'
import { type Machine, machines, ready } from './machine.ts'

async function alone(): Promise<Machine> {
  const [machine] = await machines(temporaryDir(onTestFinished), 'm1')
  if (!machine) throw new Error('a machine was asked for')
  return machine
}

function databaseOf({ dir }: Machine): string {
  const [name = ''] = fs.globSync('member/*/[0-9a-f]*.sqlite', { cwd: dir })
  return join(dir, name)
}

async function put({ url }: Machine, key: string): Promise<void> {
  const body = JSON.stringify({ key: btoa(key), value: btoa('v'.repeat(100_000)) })
  expect((await fetch(`${url}/v3/kv/put`, { method: 'POST', body })).status).toBe(200)
}

async function stop(member: Started, signal: NodeJS.Signals): Promise<void> {
  member.child.kill(signal)
  await member.exited
}

async function expectExit(member: Started, cause: string): Promise<void> {
  await waitFor(() => member.child.exitCode !== null, 50_000)
  expect(member.child.exitCode, member.output()).toBe(1)
  await member.exited
  expect(member.output()).toMatch(new RegExp(`"fatal".*${cause}.*To recover`))
}

test('a clean shutdown checkpoints, and an older or corrupt database does not start', async () => {
  const m1 = await alone()
  const first = m1.run()
  await ready(first)
  await put(m1, 'a')
  await stop(first, 'SIGTERM')
  const database = databaseOf(m1)
  expect(fs.existsSync(`${database}-wal`)).toBe(false)
  const older = fs.readFileSync(database)

  // A directory of an earlier release has no record.
  fs.rmSync(join(m1.dir, 'position.json'))
  const second = m1.run()
  await ready(second)
  await put(m1, 'b')
  await stop(second, 'SIGTERM')
  const current = fs.readFileSync(database)

  const corrupt = Buffer.from(current).fill(0xff, current.length / 2)
  for (const [content, cause] of [
    [older, 'is older'],
    [corrupt, 'is corrupt'],
  ] as const) {
    fs.writeFileSync(database, content)
    const member = m1.run()
    await expectExit(member, cause)
    expect(member.output()).not.toMatch(/"(birth|leader)"/)
  }
}, 180_000)

test('a shutdown checkpoints even if the signal ends workerd too, as under systemd', async () => {
  const m1 = await alone()
  const member = m1.run()
  await ready(member)
  await put(m1, 'a')
  kill(find(m1.dir, 'workerd'), 'SIGKILL')
  await stop(member, 'SIGTERM')
  expect(fs.existsSync(`${databaseOf(m1)}-wal`)).toBe(false)
}, 120_000)

test('a kill does not count as damage; losing files while workerd restarts or runs does', async () => {
  const m1 = await alone()
  const first = m1.run()
  await ready(first)
  await put(m1, 'a')
  await stop(first, 'SIGKILL')

  const second = m1.run()
  await ready(second)
  const database = databaseOf(m1)
  kill(find(m1.dir, 'workerd'), 'SIGKILL')
  const isServed = async () => {
    const response = await post(`${m1.url}/v3/kv/range`, { key: btoa('a'), count_only: true })
    return JSON.stringify(response ?? null).includes('"count":"1"')
  }
  expect(await waitFor(() => second.output().includes('serves again'), 50_000)).toBe(true)
  expect(await waitFor(isServed, 50_000), second.output()).toBe(true)

  // All data is still in the write-ahead log.
  const workerd = find(m1.dir, 'workerd')
  kill(workerd, 'SIGSTOP')
  fs.truncateSync(`${database}-wal`)
  kill(workerd, 'SIGKILL')
  await expectExit(second, 'the database is empty')

  fs.rmSync(m1.dir, { recursive: true })
  const third = m1.run()
  await ready(third)
  fs.rmSync(database)
  await expectExit(third, 'missing or empty')
}, 180_000)
