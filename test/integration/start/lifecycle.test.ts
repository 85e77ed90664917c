/**
 * The processes of `npm start` end together, and workerd is restarted when it dies. The exact delays
 * are tested on virtual time in packages/server/test.
 */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect } from 'vitest'
import { MAX_MEMBERS } from '../../../packages/server/src/cluster/options.ts'
import { freePorts } from '../../harness/ports.ts'
import {
  findPid,
  kill,
  processesIn,
  start,
  waitFor,
  waitForUrl,
  workerdSocket,
} from '../../harness/processes.ts'
import { ENTRY, post, startStub, test } from './fixtures.ts'

async function startByNpm(dir: string) {
  const [port] = await freePorts(MAX_MEMBERS + 2)
  return start(['--port', `${port}`, '--data-dir', dir, ...ENTRY])
}

describe.concurrent('no process is left running after', () => {
  test.for([
    ['SIGINT to npm', 'npm', 'SIGINT'],
    ['SIGTERM to npm', 'npm', 'SIGTERM'],
    ['SIGKILL of npm', 'npm', 'SIGKILL'],
    ['SIGINT to node', 'starter', 'SIGINT'],
    ['SIGTERM to node', 'starter', 'SIGTERM'],
    ['SIGHUP to node', 'starter', 'SIGHUP'],
    ['SIGKILL of node', 'starter', 'SIGKILL'],
  ] as const)('%s', async ([, target, signal], { dir }) => {
    const started = target === 'npm' ? await startByNpm(dir) : startStub(dir)
    await waitForUrl(started)
    // The starter, the guard and workerd, and possibly npm.
    expect(processesIn(dir).length).toBeGreaterThanOrEqual(target === 'npm' ? 4 : 3)
    kill(target === 'npm' ? started.child.pid : findPid(dir, target), signal)
    expect(await waitFor(() => processesIn(dir).length === 0, 60_000), describeProcesses(dir)).toBe(
      true,
    )
  })

  /** For each phase of a start, in order, a check that reports whether it has been reached. */
  const PHASES: Readonly<Record<string, (dir: string) => boolean>> = {
    'has been spawned': () => true,
    'has opened the lock': (dir) => existsSync(join(dir, 'lock')),
    'has recorded the members': (dir) => existsSync(join(dir, 'quorate.json')),
    'has written the configuration': (dir) => existsSync(join(dir, 'run/workerd.capnp')),
    'has spawned the guard': (dir) => processesIn(dir).length >= 2,
    'has spawned workerd': (dir) => processesIn(dir).length >= 3,
    "has opened workerd's socket": (dir) => existsSync(workerdSocket(dir)),
  }
  test.for(Object.entries(PHASES))(
    'SIGKILL of node as soon as it %s',
    async ([, isReached], { dir }) => {
      const started = startStub(dir)
      expect(await waitFor(() => isReached(dir), 60_000), started.output()).toBe(true)
      kill(started.child.pid, 'SIGKILL')
      expect(
        await waitFor(() => processesIn(dir).length === 0, 60_000),
        describeProcesses(dir),
      ).toBe(true)
      const restarted = startStub(dir)
      await waitForUrl(restarted)
    },
  )
})

describe.concurrent('automatic restart', () => {
  test.for(['workerd', 'guard'] as const)(
    'after SIGKILL of %s, serves the same data on the same port',
    async (victim, { dir }) => {
      const url = await waitForUrl(startStub(dir))
      for (let round = 0; round < 5; round++) {
        expect(await post(url, { key: `k${round}`, value: `v${round}` })).toEqual({
          status: 200,
          body: {},
        })
        const oldPid = findPid(dir, 'workerd')
        kill(findPid(dir, victim), 'SIGKILL')
        // Check the PID first. Otherwise the response may come from the old process.
        const isBack = async () =>
          findPid(dir, 'workerd') !== oldPid &&
          (await post(url, { key: `k${round}` })) !== undefined
        // `findPid` throws while no workerd is running.
        expect(await waitFor(() => isBack().catch(() => false), 60_000)).toBe(true)
        for (let i = 0; i <= round; i++)
          expect(await post(url, { key: `k${i}` })).toEqual({
            status: 200,
            body: [{ value: `v${i}`, version: 1 }],
          })
      }
    },
  )
})

describe.concurrent('when files cannot be written, as on a full disk,', () => {
  test('running members continue, and a killed member is restarted', async ({ dir }) => {
    const started = startStub(dir, '--separate')
    await waitForUrl(started)
    mkdirSync(join(dir, 'members.json.new'))
    kill(findPid(dir, 'workerd'), 'SIGKILL')
    expect(await waitFor(() => /restarted \(/.test(started.output()), 60_000)).toBe(true)
    expect(started.output()).toContain(`cannot write ${dir}/members.json: EISDIR`)
    expect(existsSync(join(dir, 'members.json'))).toBe(false)
  })

  test('a start fails with a one-line error and no stack trace', async ({ dir }) => {
    writeFileSync(join(dir, 'run'), '')
    writeFileSync(
      join(dir, 'quorate.json'),
      '{"format":4,"initialMembers":[{"name":"m1","region":"weur"}]}',
    )
    const started = startStub(dir)
    expect(await started.exited).toBe(1)
    expect(started.output()).toMatch(/^quorate: EEXIST: [^\n]*\/run'\n$/m)
    expect(started.output()).not.toContain('    at ')
  })
})

test.concurrent('--help lists the options', async () => {
  const started = start(['--help'])
  expect(await started.exited).toBe(0)
  for (const word of ['--port', '--data-dir', '--members', '--regions', 'DATA_DIR'])
    expect(started.output()).toContain(word)
})

function describeProcesses(dir: string): string {
  return processesIn(dir)
    .map(({ pid, args }) => `${pid} ${args.join(' ')}`)
    .join('\n')
}
