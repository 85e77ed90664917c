/** The test clusters of `@quorate/client/testing`, as an app's tests use them. */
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

test('each test cluster is independent', async () => {
  await using a = await testCluster()
  await using b = await testCluster({ members: 1 })
  await a.connect().put('flag', 'on')
  expect(await a.connect().get('flag').text()).toBe('on')
  expect(await b.connect().get('flag')).toBe(null)
  expect([a.members, b.members]).toEqual([['m1', 'm2', 'm3'], ['m1']])
})

test('a cluster tolerates one partitioned member, and recovers from two after heal()', async () => {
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

test('killLeader() elects a new leader without losing data', async () => {
  await using cluster = await testCluster()
  const q = cluster.connect()
  await q.put('a', '1')
  const leader = await cluster.leader()
  const watcher = await q.watch('a')
  expect(await cluster.killLeader()).toBe(leader)
  expect(await cluster.leader()).not.toBe(leader)
  await q.put('a', '2')
  for await (const { entry } of watcher) {
    expect(entry?.text()).toBe('2')
    break
  }
})

test('advance() expires a lock, and the former holder’s writes are rejected', async () => {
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

test('advance() expires a key with a TTL on time, also after a failover', async () => {
  await using cluster = await testCluster()
  const q = cluster.connect()
  for (const hasFailover of [false, true]) {
    await q.put('invite', 'pending', { ttl: 3600 })
    expect(await q.increment('attempts', 1, { ttl: 3600 })).toBe(1)
    await cluster.advance(3000_000)
    if (hasFailover) await cluster.killLeader()
    expect(await q.get('invite').text()).toBe('pending')
    expect(await q.increment('attempts', 1, { ttl: 3600 })).toBe(2)
    await cluster.advance(600_001)
    expect([await q.get('invite'), await q.get('attempts')]).toEqual([null, null])
  }
})

test('advance() and leader() fail immediately without a quorum', async () => {
  await using cluster = await testCluster()
  await cluster.connect().lease(30)
  const leader = await cluster.leader()
  await cluster.cutOff(...cluster.members.filter((member) => member !== leader))
  const message = 'no leader: too many members are cut off'
  await expect(cluster.advance(60_000)).rejects.toThrow(message)
  await expect(cluster.leader()).rejects.toThrow(message)
})

test('a page on localhost, as in happy-dom, may send commands', async () => {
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

test('invalid arguments produce errors that list the valid values', async () => {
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
  // A terminal sends the signal to the whole process group.
  ['is ended by Ctrl-C', "process.kill(0, 'SIGINT')"],
])('the server exits when the test run %s', async (_, end) => {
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

test('tests that run in workerd reach a cluster through the binding', () => {
  const vitest = join(root, 'node_modules/vitest/vitest.mjs')
  const directory = join(root, 'packages/client/test/workers')
  // Do not fetch this machine's location from Cloudflare.
  const env = { ...process.env, CLOUDFLARE_CF_FETCH_ENABLED: 'false' }
  execFileSync(process.execPath, [vitest, 'run', '--root', directory], { cwd: root, env })
})
