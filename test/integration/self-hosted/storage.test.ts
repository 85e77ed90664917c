/** `quorate etcd` on storage that is lost or damaged. */
// @module-tag release
import { randomBytes } from 'node:crypto'
import * as fs from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { b64 } from '../../harness/encoding.ts'
import {
  findPid,
  kill,
  post,
  type StartedProcess,
  temporaryDir,
  waitFor,
} from '../../harness/processes.ts'
import { canMountTmpfs, type Machine, machines, put, ready } from './machine.ts'

function databaseOf({ dir }: Machine): string {
  const [name = ''] = fs.globSync('member/*/[0-9a-f]*.sqlite', { cwd: dir })
  return join(dir, name)
}

const VALUE = 'v'.repeat(100_000)

async function stop(member: StartedProcess, signal: NodeJS.Signals): Promise<void> {
  member.child.kill(signal)
  await member.exited
}

async function expectExit(member: StartedProcess, cause: string): Promise<void> {
  await waitFor(() => member.child.exitCode !== null, 50_000)
  expect(member.child.exitCode, member.output()).toBe(1)
  await member.exited
  expect(member.output()).toMatch(new RegExp(`"fatal".*${cause}.*To recover`))
}

test.concurrent('a clean shutdown checkpoints, and an older or corrupt database does not start', async ({
  onTestFinished,
}) => {
  const [m1] = await machines(temporaryDir(onTestFinished), 'm1')
  const first = m1.run()
  await ready(first)
  await put(m1.url, 'a', VALUE)
  await stop(first, 'SIGTERM')
  const database = databaseOf(m1)
  expect(fs.existsSync(`${database}-wal`)).toBe(false)
  const older = fs.readFileSync(database)

  // A directory without a record gets a new one.
  fs.rmSync(join(m1.dir, 'position.json'))
  const second = m1.run()
  await ready(second)
  await put(m1.url, 'b', VALUE)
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
    expect(member.output()).not.toMatch(/"(member bootstrapped|leader)"/)
  }
})

test.concurrent('a shutdown checkpoints even if the signal ends workerd too, as under systemd', async ({
  onTestFinished,
}) => {
  const [m1] = await machines(temporaryDir(onTestFinished), 'm1')
  const member = m1.run()
  await ready(member)
  await put(m1.url, 'a', VALUE)
  kill(findPid(m1.dir, 'workerd'), 'SIGKILL')
  await stop(member, 'SIGTERM')
  expect(fs.existsSync(`${databaseOf(m1)}-wal`)).toBe(false)
})

test.concurrent('a kill does not count as damage; losing files while workerd restarts or runs does', async ({
  onTestFinished,
}) => {
  const [m1] = await machines(temporaryDir(onTestFinished), 'm1')
  const first = m1.run()
  await ready(first)
  await put(m1.url, 'a', VALUE)
  await stop(first, 'SIGKILL')

  const second = m1.run()
  await ready(second)
  const database = databaseOf(m1)
  kill(findPid(m1.dir, 'workerd'), 'SIGKILL')
  const isServed = async () => {
    const response = await post(
      `${m1.url}/v3/kv/range`,
      { key: b64('a'), count_only: true },
      30_000,
    )
    return JSON.stringify(response ?? null).includes('"count":"1"')
  }
  expect(await waitFor(() => second.output().includes('restarted ('), 50_000)).toBe(true)
  expect(await waitFor(isServed, 50_000), second.output()).toBe(true)

  // All data is still in the write-ahead log.
  const workerd = findPid(m1.dir, 'workerd')
  kill(workerd, 'SIGSTOP')
  fs.truncateSync(`${database}-wal`)
  kill(workerd, 'SIGKILL')
  await expectExit(second, 'the database is empty')

  fs.rmSync(m1.dir, { recursive: true })
  const third = m1.run()
  await ready(third)
  fs.rmSync(database)
  await expectExit(third, 'missing or empty')
})

test.concurrent('a full disk is reported as SQLITE_FULL', async ({ onTestFinished, skip }) => {
  skip(!canMountTmpfs(), 'this kernel does not let unprivileged users mount a tmpfs (unshare -rm)')
  const dir = temporaryDir(onTestFinished)
  const [m1] = await machines(dir, 'm1')
  const member = m1.runOnDisk(6)
  await ready(member)
  const value = randomBytes(200_000).toString('hex')
  await expect(
    (async () => {
      for (let i = 0; i < 100; i++) await put(m1.url, 'a', value)
    })(),
  ).rejects.toThrow()
  expect(await waitFor(() => member.output().includes('SQLITE_FULL'), 60_000)).toBe(true)
})

test.concurrent('a member keeps running when its log disk is full', async ({ onTestFinished }) => {
  const [m1] = await machines(temporaryDir(onTestFinished), 'm1')
  expect(fs.statSync('/dev/full').isCharacterDevice()).toBe(true)
  await ready(m1.run('--log-outputs', '/dev/full,stderr'))
  await put(m1.url, 'a', 'still serving')
})
