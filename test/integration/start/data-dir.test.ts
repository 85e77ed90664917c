/** `npm start` and its data directory: locking, validation, and starts that fail. */
import { spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, mkdirSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { describe, expect } from 'vitest'
import { MAX_MEMBERS } from '../../../packages/server/src/cluster/options.ts'
import { lockDir } from '../../../packages/server/src/runtime/data-dir.ts'
import { freePorts } from '../../harness/ports.ts'
import {
  findPid,
  kill,
  processesIn,
  start,
  temporaryDir,
  waitFor,
  waitForUrl,
} from '../../harness/processes.ts'
import { ENTRY, post, startStub, test } from './fixtures.ts'

describe.concurrent('one data directory, one cluster', () => {
  test('a second start on the same directory is refused', async ({ dir }) => {
    await waitForUrl(startStub(dir))
    const second = startStub(dir)
    expect(await second.exited).not.toBe(0)
    expect(second.output()).toContain(`${dir} is in use`)
  })

  test('a workerd left behind keeps the directory until it is gone', async ({
    dir,
    onTestFinished,
  }) => {
    const bin = temporaryDir(onTestFinished)
    // Where the kernel can be asked to end workerd with its guard, none is left behind: take that
    // away.
    writeFileSync(join(bin, 'setpriv'), '#!/bin/sh\nexit 1\n', { mode: 0o755 })
    const env = { PATH: `${bin}:${process.env.PATH}` }
    await waitForUrl(start(['--port', '0', '--data-dir', dir, ...ENTRY], { direct: true, env }))
    const [guard, starter, workerd] = [
      findPid(dir, 'guard'),
      findPid(dir, 'starter'),
      findPid(dir, 'workerd'),
    ]
    kill(starter, 'SIGSTOP')
    kill(guard, 'SIGKILL')
    kill(starter, 'SIGKILL')
    expect(await waitFor(() => processesIn(dir).length === 1, 60_000)).toBe(true)
    const second = startStub(dir)
    expect(await second.exited).not.toBe(0)
    expect(second.output()).toContain(
      `${dir} is in use by another npm start, or by a workerd process that one left running`,
    )
    kill(workerd, 'SIGKILL')
    await waitFor(() => processesIn(dir).length === 0, 60_000)
    await waitForUrl(startStub(dir))
  })

  test('where the kernel can be asked, none is left behind', async ({ dir }) => {
    const { status } = spawnSync('setpriv', ['--pdeathsig', 'KILL', 'true'])
    expect(status, 'this test needs setpriv: install util-linux 2.33 or later').toBe(0)
    await waitForUrl(startStub(dir))
    const [guard, starter] = [findPid(dir, 'guard'), findPid(dir, 'starter')]
    kill(starter, 'SIGSTOP')
    kill(guard, 'SIGKILL')
    kill(starter, 'SIGKILL')
    expect(await waitFor(() => processesIn(dir).length === 0, 60_000)).toBe(true)
  })

  test('data of another version is refused', async ({ dir }) => {
    writeFileSync(
      join(dir, 'quorate.json'),
      '{"format":99,"founders":[{"name":"m1","region":"weur"}]}',
    )
    const started = startStub(dir)
    expect(await started.exited).not.toBe(0)
    expect(started.output()).toContain('belongs to another version of Quorate: its format is 99')
  })

  test('a directory full of other files is refused', async ({ dir }) => {
    mkdirSync(join(dir, 'photos'))
    const started = startStub(dir)
    expect(await started.exited).not.toBe(0)
    expect(started.output()).toContain('is not empty and is not a Quorate data directory')
  })

  test('one in which there is another is none the worse for it', async ({ dir }) => {
    const inner = startStub(join(dir, 'apart'))
    await waitForUrl(inner)
    await waitForUrl(startStub(dir))
  })

  test('a disk of its own may be the data directory, with what its file system has there', async ({
    dir,
  }) => {
    writeFileSync(join(dir, 'lock'), '')
    mkdirSync(join(dir, 'lost+found'))
    closeSync(await lockDir(dir, 'test'))
    writeFileSync(join(dir, 'photo.jpg'), '')
    await expect(lockDir(dir, 'test')).rejects.toThrow('not empty')
  })

  test('a cluster stays as it was founded', async ({ dir }) => {
    const first = startStub(dir, '--members', '1', '--regions', 'oc')
    await waitForUrl(first)
    kill(first.child.pid, 'SIGTERM')
    await first.exited
    const other = startStub(dir, '--members', '3')
    expect(await other.exited).not.toBe(0)
    expect(other.output()).toContain('created with 1 members, not 3')
    const same = startStub(dir)
    await waitForUrl(same)
    expect(same.output()).toMatch(/m1 +oc +http/)
  })
})

describe.concurrent('a start that fails founds nothing', () => {
  test.for([
    ['distances that are nowhere', ['--rtt', 'nowhere.json']],
    ['distances of nobody', ['--rtt', 'world:nowhere']],
    ['a main module that is nowhere', ['--entry', 'nowhere.ts']],
    ['a main module without members', ['--entry', 'packages/server/src/cluster/log-filter.ts']],
    ['a leader that is none', ['--leaders', 'm1,M 1']],
  ] as const)('%s', async ([, flags], { dir }) => {
    await expectNothingFounded(dir, flags)
  })

  test('a port that is taken', async ({ dir, onTestFinished }) => {
    const [port] = await freePorts(MAX_MEMBERS + 2)
    const server = createServer().listen(port + 3, '127.0.0.1')
    onTestFinished(() => void server.close())
    await once(server, 'listening')
    await expectNothingFounded(dir, ['--port', `${port}`])
  })

  async function expectNothingFounded(dir: string, flags: readonly string[]): Promise<void> {
    expect(await startStub(dir, ...flags).exited).not.toBe(0)
    const started = startStub(dir, '--members', '5', '--regions', 'oc,oc,oc,oc,oc')
    await waitForUrl(started)
    expect(started.output().match(/^ {2}m\d +oc/gm)).toHaveLength(5)
  }

  test('but one that fails later leaves what was founded', async ({ dir }) => {
    const first = startStub(dir, '--members', '1')
    expect(await post(await waitForUrl(first), { key: 'k', value: 'v' })).toMatchObject({
      status: 200,
    })
    kill(first.child.pid, 'SIGTERM')
    await first.exited
    for (const entry of ['packages/server/src/cluster/log-filter.ts', 'nowhere.ts']) {
      const failed = startStub(dir, '--entry', entry)
      expect(await failed.exited).not.toBe(0)
    }
    const again = startStub(dir)
    expect(await post(await waitForUrl(again), { key: 'k' })).toEqual({
      status: 200,
      body: [{ value: 'v', version: 1 }],
    })
  })
})

test.concurrent.for([
  '/proc/x',
  '/proc/x/y/z',
  '/proc/self/x',
  '/dev/null/x',
  '/dev/null',
  'package.json/x',
])(
  'a data directory that can not be made, %s, is refused at once',
  async (path, { onTestFinished }) => {
    const started = startStub(path)
    onTestFinished(() => void started.child.kill('SIGKILL'))
    expect(await started.exited).toBe(1)
    expect(started.output()).toContain(' as the data directory: ')
  },
)
