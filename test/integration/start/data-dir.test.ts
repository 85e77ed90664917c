/** `npm start` and its data directory: locking, validation, and starts that fail. */
import { spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs'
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

describe.concurrent('data directory', () => {
  test('rejects a second start on the same directory', async ({ dir }) => {
    await waitForUrl(startStub(dir))
    const second = startStub(dir)
    expect(await second.exited).not.toBe(0)
    expect(second.output()).toContain(`${dir} is in use`)
  })

  test('an orphaned workerd keeps the directory locked until it exits', async ({
    dir,
    onTestFinished,
  }) => {
    const bin = temporaryDir(onTestFinished)
    // With setpriv, the kernel kills workerd when its guard dies. Disable it to get an orphan.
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

  test('with setpriv, workerd is never orphaned', async ({ dir }) => {
    const { status } = spawnSync('setpriv', ['--pdeathsig', 'KILL', 'true'])
    expect(status, 'this test needs setpriv: install util-linux 2.33 or later').toBe(0)
    await waitForUrl(startStub(dir))
    const [guard, starter] = [findPid(dir, 'guard'), findPid(dir, 'starter')]
    kill(starter, 'SIGSTOP')
    kill(guard, 'SIGKILL')
    kill(starter, 'SIGKILL')
    expect(await waitFor(() => processesIn(dir).length === 0, 60_000)).toBe(true)
  })

  test('rejects data from another version', async ({ dir }) => {
    writeFileSync(
      join(dir, 'quorate.json'),
      '{"format":99,"initialMembers":[{"name":"m1","region":"weur"}]}',
    )
    const started = startStub(dir)
    expect(await started.exited).not.toBe(0)
    expect(started.output()).toContain('belongs to another version of Quorate: its format is 99')
  })

  test.for([1, 2, 3])(
    'rejects the obsolete format %i, and adds no file',
    async (format, { dir }) => {
      writeFileSync(join(dir, 'quorate.json'), JSON.stringify({ format }))
      const started = startStub(dir)
      expect(await started.exited).toBe(1)
      expect(started.output()).toContain('was written by Quorate 0.4.0 or earlier')
      expect(readdirSync(dir)).toEqual(['quorate.json'])
    },
  )

  test('rejects a directory with unrelated files', async ({ dir }) => {
    mkdirSync(join(dir, 'photos'))
    const started = startStub(dir)
    expect(await started.exited).not.toBe(0)
    expect(started.output()).toContain('is not empty and is not a Quorate data directory')
  })

  test('accepts a directory that contains another data directory', async ({ dir }) => {
    const inner = startStub(join(dir, 'apart'))
    await waitForUrl(inner)
    await waitForUrl(startStub(dir))
  })

  test('accepts the root of a dedicated disk, which contains lost+found', async ({ dir }) => {
    writeFileSync(join(dir, 'lock'), '')
    mkdirSync(join(dir, 'lost+found'))
    closeSync(await lockDir(dir, 'test'))
    writeFileSync(join(dir, 'photo.jpg'), '')
    await expect(lockDir(dir, 'test')).rejects.toThrow('not empty')
  })

  test('a cluster keeps the members that it was bootstrapped with', async ({ dir }) => {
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

describe.concurrent('a failed start does not bootstrap a cluster', () => {
  test.for([
    ['a missing --rtt file', ['--rtt', 'nowhere.json']],
    ['an unknown --rtt location', ['--rtt', 'world:nowhere']],
    ['a missing main module', ['--entry', 'nowhere.ts']],
    ['a main module without members', ['--entry', 'packages/server/src/cluster/log-filter.ts']],
    [
      'a Worker that throws, in separate processes',
      ['--separate', '--entry', 'test/integration/start/throws.worker.ts'],
    ],
    ['an invalid name in --leaders', ['--leaders', 'm1,M 1']],
  ] as const)('%s', async ([, flags], { dir }) => {
    await expectNoBootstrap(dir, flags)
  })

  test('a port that is in use', async ({ dir, onTestFinished }) => {
    const [port] = await freePorts(MAX_MEMBERS + 2)
    const server = createServer().listen(port + 3, '127.0.0.1')
    onTestFinished(() => void server.close())
    await once(server, 'listening')
    await expectNoBootstrap(dir, ['--port', `${port}`])
  })

  async function expectNoBootstrap(dir: string, flags: readonly string[]): Promise<void> {
    expect(await startStub(dir, ...flags).exited).not.toBe(0)
    const started = startStub(dir, '--members', '5', '--regions', 'oc,oc,oc,oc,oc')
    await waitForUrl(started)
    expect(started.output().match(/^ {2}m\d +oc/gm)).toHaveLength(5)
  }

  test('and does not damage an existing cluster', async ({ dir }) => {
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
    const restarted = startStub(dir)
    expect(await post(await waitForUrl(restarted), { key: 'k' })).toEqual({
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
  'fails immediately if the data directory %s cannot be created',
  async (path, { onTestFinished }) => {
    const started = startStub(path)
    onTestFinished(() => void started.child.kill('SIGKILL'))
    expect(await started.exited).toBe(1)
    expect(started.output()).toContain(' as the data directory: ')
  },
)
