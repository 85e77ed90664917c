/** Clusters of `quorate etcd`: bootstrap, membership changes and moving data. */
// @module-tag release
import { rmSync, writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { expect, test } from 'vitest'
import { CLUSTER_FORMAT } from '../../../src/version.ts'
import { start, temporaryDir, waitFor, waitForUrl } from '../../harness/processes.ts'
import { call, get, type ListedMember, machines, membersOf, put, ready } from './machine.ts'

test.concurrent('three machines with a shared secret form a cluster, survive a crash, and add and remove a member', async ({
  onTestFinished,
}) => {
  const dir = temporaryDir(onTestFinished)
  const secret = join(dir, 'secret')
  writeFileSync(secret, 'a secret that only this test uses')
  const [m1, m2, m3, m4] = await machines(dir, 'm1', 'm2', 'm3', 'm4')
  const initialMembers = [m1, m2, m3].map(({ name, peerURL }) => `${name}=${peerURL}`).join()
  const flags = ['--peer-secret-file', secret, '--initial-cluster', initialMembers]
  // Two members are enough to bootstrap. The third joins late.
  const [first, second] = [m1.run(...flags), m2.run(...flags)]
  await ready(first, second)
  await ready(m3.run(...flags))
  await put(m2.url, 'a', 'before')
  expect((await membersOf(m1.url)).map(({ name }) => name).sort()).toEqual(['m1', 'm2', 'm3'])
  expect((await membersOf(m1.url)).map(({ clientURLs }) => clientURLs?.[0]).sort()).toEqual(
    [m1, m2, m3].map(({ url }) => url).sort(),
  )

  // The admin API reaches the members on the other machines.
  expect(await call(m1.url, '/upgrade/finalize', {})).toMatchObject({
    state: 'finalized',
    members: ['m1', 'm2', 'm3'].map((name) => ({ name, max_format: CLUSTER_FORMAT })),
  })

  // A client without the secret gets no readable response, not even an error.
  const { port } = new URL(m2.peerURL)
  const intruder = connect(Number(port), '127.0.0.1')
  intruder
    .on('error', () => {})
    .end('GET /default/m2 HTTP/1.1\r\nHost: peer.quorate.internal\r\n\r\n')
  expect(await text(intruder).catch(() => '')).not.toContain('HTTP')
  // Connections are limited, so such a client must not be able to hold one open by staying silent.
  let isClosed = false
  connect(Number(port), '127.0.0.1')
    .on('error', () => {})
    .on('close', () => (isClosed = true))
    .resume()

  first.child.kill('SIGKILL')
  expect(
    await waitFor(
      () =>
        put(m2.url, 'a', 'without m1').then(
          () => true,
          () => false,
        ),
      60_000,
    ),
  ).toBe(true)
  await ready(m1.run(...flags))
  expect(await get(m1.url, 'a')).toBe('without m1')

  // As in etcd, adding a member fails until m1 has been connected for five seconds.
  let member: ListedMember | undefined
  const add = async () => {
    const request = { peerURLs: [m4.peerURL] }
    member = (await call<{ member: ListedMember }>(m1.url, '/v3/cluster/member/add', request))
      .member
    return true
  }
  expect(await waitFor(() => add().catch(() => false), 60_000)).toBe(true)
  const fourth = m4.run('--peer-secret-file', secret, '--initial-cluster-state', 'existing')
  await ready(fourth)
  expect(await get(m4.url, 'a')).toBe('without m1')
  expect((await membersOf(m2.url)).find(({ ID }) => ID === member?.ID)?.name).toBe('m4')
  // Settling reaches every machine, even from a member that has no list of initial members.
  const settle = (url: string) =>
    call<{ members: { name: string }[] }>(url, '/v3/settle', { revision: 3 }).then(
      ({ members }) => members.map(({ name }) => name).join(),
      () => '',
    )
  expect(await waitFor(async () => (await settle(m4.url)) === 'm1,m2,m3,m4', 60_000)).toBe(true)
  await call(m1.url, '/v3/cluster/member/remove', { ID: member?.ID })
  expect(await fourth.exited).toBe(0)
  // The member may have exited before it could confirm its removal.
  expect(await waitFor(async () => (await settle(m1.url)) === 'm1,m2,m3', 60_000)).toBe(true)
  expect(
    await m4.run('--peer-secret-file', secret).exited,
    'a removed member exits when restarted',
  ).toBe(0)
  expect(await waitFor(() => isClosed, 60_000)).toBe(true)
})

test.concurrent('an initial member cannot join until it has the right cluster token', async ({
  onTestFinished,
}) => {
  const [m1, m2, m3] = await machines(temporaryDir(onTestFinished), 'm1', 'm2', 'm3')
  const ours = ['--initial-cluster-token', 'ours']
  const mismatched = m3.run('--initial-cluster-token', 'theirs')
  await ready(m1.run(...ours), m2.run(...ours))
  await put(m1.url, 'a', 'ours')
  const hasLoggedMismatch = () =>
    mismatched.output().includes('a different --initial-cluster-token')
  expect(await waitFor(hasLoggedMismatch, 60_000)).toBe(true)
  await expect(get(m3.url, 'a')).rejects.toThrow('has not joined its cluster')
  mismatched.child.kill()
  await mismatched.exited
  rmSync(m3.dir, { recursive: true })
  await ready(m3.run(...ours))
  expect(await get(m3.url, 'a')).toBe('ours')
})

test.concurrent('with a password, root can log in without the third member, and the peer port requires TLS', async ({
  onTestFinished,
}) => {
  const dir = temporaryDir(onTestFinished)
  const root = { name: 'root', password: 'a long password' }
  const env = { QUORATE_ROOT_PASSWORD: root.password, XDG_STATE_HOME: dir }
  const [m1, m2] = await machines(dir, 'm1', 'm2', 'm3')
  await ready(m1.runWith(env), m2.runWith(env))
  expect(await call(m2.url, '/v3/auth/authenticate', root)).toHaveProperty('token')
  expect(await (await fetch(m1.peerURL)).text()).toContain('this port requires TLS')
})

test.concurrent('a snapshot moves keys to an `npm start` cluster and back', async ({
  onTestFinished,
}) => {
  const dir = temporaryDir(onTestFinished)
  const [original, restoredMachine] = await machines(dir, 'alone', 'after')
  const cluster = (machine: typeof original) => [
    '--initial-cluster',
    `${machine.name}=${machine.peerURL}`,
  ]
  const first = original.run(...cluster(original))
  await ready(first)
  await put(original.url, 'moved', 'there')
  const snapshot = await fetch(`${original.url}/clusters/default/snapshot`)

  const replaced = await fetch(`${original.url}/restore?replace=true`, { method: 'POST' })
  expect(await replaced.text()).toContain('a self-hosted cluster cannot be replaced in place')

  const local = start(['--port', '0', '--data-dir', join(dir, 'common')], { direct: true })
  const url = await waitForUrl(local)
  const body = await snapshot.arrayBuffer()
  const restored = await fetch(`${url}/clusters/default/restore`, { method: 'POST', body })
  expect(restored.status, await restored.text()).toBe(200)
  expect(await get(url, 'moved')).toBe('there')
  await put(url, 'moved', 'and back')
  const secondSnapshot = await fetch(`${url}/clusters/default/snapshot`)
  writeFileSync(join(dir, 'back.db'), new Uint8Array(await secondSnapshot.arrayBuffer()))

  const missing = restoredMachine.run(
    ...cluster(restoredMachine),
    '--initial-snapshot',
    join(dir, 'none.db'),
  )
  expect(await missing.exited, 'exits if the snapshot file is missing').toBe(1)
  await ready(
    restoredMachine.run(...cluster(restoredMachine), '--initial-snapshot', join(dir, 'back.db')),
  )
  expect(await get(restoredMachine.url, 'moved')).toBe('and back')

  first.child.kill('SIGTERM')
  await first.exited
  expect(first.child.signalCode).toBe('SIGTERM')
  await ready(original.run())
  expect(await get(original.url, 'moved')).toBe('there')
})
