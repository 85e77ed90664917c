/** What an app's author can do to a cluster in a test. */
import { execFileSync, spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { beforeAll, expect, test } from 'vitest'
import { copyOfRepository, npmBuild } from '../../../../test/harness/repository.ts'
import { testCluster } from '../../src/testing/index.ts'

const root = copyOfRepository()

beforeAll(() => {
  npmBuild(root)
  // `testCluster` looks for the package `quorate` from the working directory.
  process.chdir(root)
})

test('each cluster is a new one', async () => {
  await using a = await testCluster()
  await using b = await testCluster({ members: 1 })
  await a.connect().put('flag', 'on')
  expect(await a.connect().get('flag').text()).toBe('on')
  expect(await b.connect().get('flag')).toBe(null)
  expect([a.members, b.members]).toEqual([['m1', 'm2', 'm3'], ['m1']])
})

test('a cluster goes on without one member, and without two once they are back', async () => {
  await using cluster = await testCluster()
  const q = cluster.connect()
  await q.put('a', '1')
  await cluster.cutOff('m2')
  await q.put('a', '2')
  await cluster.cutOff('m3')
  await expect(q.put('a', '3', { timeout: 500 })).rejects.toMatchObject({ name: 'QuorateError' })
  await cluster.heal()
  await q.put('a', '4')
  expect(await q.get('a').text()).toBe('4')
})

test('another leads when the leader is killed, and nothing is lost', async () => {
  await using cluster = await testCluster()
  const q = cluster.connect()
  await q.put('a', '1')
  const leader = await cluster.leader()
  const watcher = q.watch('a')
  await watcher.started
  expect(await cluster.killLeader()).toBe(leader)
  expect(await cluster.leader()).not.toBe(leader)
  await q.put('a', '2')
  for await (const { entry } of watcher) {
    expect(entry?.text()).toBe('2')
    break
  }
})

test('time passes: who held a lock has lost it to the next, and its writes are refused', async () => {
  await using cluster = await testCluster()
  const [q, other] = [cluster.connect(), cluster.connect()]
  const lock = await q.lock('report', { ttl: 3600 })
  expect(await other.tryLock('report')).toBe(null)
  await cluster.advance(3000_000)
  expect(await other.tryLock('report')).toBe(null)
  await cluster.advance(700_000)
  expect(await other.tryLock('report')).toMatchObject({ fence: expect.any(BigInt) })
  await expect(q.put('report', 'late', { if: lock.guard() })).rejects.toMatchObject({
    code: 'FAILED_PRECONDITION',
  })
})

test('without a majority it says at once that nobody leads, and no lease ends', async () => {
  await using cluster = await testCluster()
  await cluster.connect().lease(30)
  const leader = await cluster.leader()
  await cluster.cutOff(...cluster.members.filter((member) => member !== leader))
  const why = 'no leader: too many members are cut off'
  await expect(cluster.advance(60_000)).rejects.toThrow(why)
  await expect(cluster.leader()).rejects.toThrow(why)
})

test('a test that runs as a page would, in happy-dom, may command it', async () => {
  await using cluster = await testCluster({ members: 1 })
  const url = new URL(cluster.url.replace('/clusters/', '/testing?cluster='))
  const headers = { origin: 'http://localhost:3000' }
  expect(await fetch(url, { method: 'OPTIONS', headers })).toMatchObject({ ok: true })
  const response = await fetch(url, { method: 'POST', headers, body: '{"do":"leader"}' })
  expect(await response.json()).toEqual({ leader: 'm1' })
  expect(response.headers.get('access-control-allow-origin')).toBe('*')
})

test('a page from another site may not send commands', async () => {
  await using cluster = await testCluster({ members: 1 })
  const url = new URL(cluster.url.replace('/clusters/', '/testing?cluster='))
  const headers = { origin: 'https://evil.example' }
  const response = await fetch(url, { method: 'POST', headers, body: '{"do":"leader"}' })
  expect(response.status).toBe(403)
})

test('who uses it wrongly hears what is right', async () => {
  await expect(testCluster({ members: 0 })).rejects.toThrow(
    'members must be an integer from 1 to 9, got 0',
  )
  await using cluster = await testCluster({ members: 1 })
  await expect(cluster.cutOff('m7')).rejects.toThrow('unknown member m7. Valid members: m1')
  await expect(cluster.advance(-1)).rejects.toThrow('(30 days), got -1')
})

test.each([
  ['ends', ''],
  ['is killed', "process.kill(process.pid, 'SIGKILL')"],
  // The terminal tells all that was started in it.
  ['is ended by Ctrl-C', "process.kill(0, 'SIGINT')"],
])('the server is gone when the test run %s', async (_, end) => {
  const script = `import { testCluster } from './packages/client/src/testing/index.ts'
const cluster = await testCluster({ members: 1 })
process.stdout.write(cluster.url, () => { ${end} })`
  const node = [
    join(root, 'node_modules/node/bin/node'),
    '--input-type=module',
    '-e',
    script,
  ] as const
  const options = { cwd: root, encoding: 'utf8', detached: true } as const
  const { stdout } = spawnSync(node[0], node.slice(1), options)
  expect(stdout).toMatch(/^http:/)
  const isGone = () =>
    fetch(stdout).then(
      () => false,
      () => true,
    )
  await expect.poll(isGone).toBe(true)
})

test('in a Worker, the tests of its author reach a cluster by the binding', () => {
  const vitest = join(root, 'node_modules/vitest/vitest.mjs')
  const directory = join(root, 'packages/client/test/workers')
  // Nobody has to ask Cloudflare where this machine is.
  const env = { ...process.env, CLOUDFLARE_CF_FETCH_ENABLED: 'false' }
  execFileSync(process.execPath, [vitest, 'run', '--root', directory], { cwd: root, env })
})
