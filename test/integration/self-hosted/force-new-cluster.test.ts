/** `quorate etcd --force-new-cluster`. */
// @module-tag release
import { expect, test } from 'vitest'
import { type StartedProcess, temporaryDir } from '../../harness/processes.ts'
import { call, machines, membersOf, ready } from './machine.ts'

test.concurrent('the survivor of two members recovers as a single-member cluster, even with auth enabled', async ({
  onTestFinished,
}) => {
  const dir = temporaryDir(onTestFinished)
  const [m1, m2] = await machines(dir, 'm1', 'm2')
  const both = [m1.run(), m2.run()]
  await ready(...both)
  await call(m1.url, '/v3/auth/user/add', { name: 'root', password: 'pw' })
  await call(m1.url, '/v3/auth/user/grant', { user: 'root', role: 'root' })
  await call(m1.url, '/v3/auth/enable')
  for (const { child } of both) child.kill('SIGKILL')
  await Promise.all(both.map(({ exited }) => exited))
  await ready(m2.run('--force-new-cluster'))
  // Issuing a token is a write, so this requires a quorum.
  const root = { name: 'root', password: 'pw' }
  expect(await call(m2.url, '/v3/auth/authenticate', root)).toHaveProperty('token')
})

test.concurrent('a leftover --force-new-cluster does not remove members that were added later', async ({
  onTestFinished,
}) => {
  const dir = temporaryDir(onTestFinished)
  const [m1, m2, m3] = await machines(dir, 'm1', 'm2', 'm3')
  const initialMembers = [m1, m2].map(({ name, peerURL }) => `${name}=${peerURL}`).join()
  const both = [m1, m2].map((machine) => machine.run('--initial-cluster', initialMembers))
  await ready(...both)
  for (const { child } of both) child.kill('SIGKILL')
  await Promise.all(both.map(({ exited }) => exited))
  const first = m2.run('--force-new-cluster')
  await ready(first)
  await call(m2.url, '/v3/cluster/member/add', { peerURLs: [m3.peerURL] })
  await ready(m3.run('--initial-cluster-state', 'existing'))
  first.child.kill('SIGKILL')
  await first.exited
  const second = m2.run('--force-new-cluster')
  await ready(second)
  expect(await membersOf(m3.url)).toHaveLength(2)
  expect(second.output()).toContain('was already applied')
})

test.concurrent('--force-new-cluster works on a member that was added later', async ({
  onTestFinished,
}) => {
  const [m1, m2] = await machines(temporaryDir(onTestFinished), 'm1', 'm2')
  const first = m1.run('--initial-cluster', `m1=${m1.peerURL}`)
  await ready(first)
  await call(m1.url, '/v3/cluster/member/add', { peerURLs: [m2.peerURL] })
  const second = m2.run('--initial-cluster-state', 'existing')
  await ready(second)
  for (const { child } of [first, second]) child.kill('SIGKILL')
  await Promise.all([first.exited, second.exited])
  await ready(m2.run('--force-new-cluster'))
  expect(await membersOf(m2.url)).toHaveLength(1)
})

test.concurrent('--force-new-cluster also counts as applied on a single-member cluster and on an empty directory', async ({
  onTestFinished,
}) => {
  const [m1, m2] = await machines(temporaryDir(onTestFinished), 'm1', 'm2')
  const flags = ['--initial-cluster', `m1=${m1.peerURL}`, '--strict-reconfig-check=false']
  const restart = async (previous: StartedProcess): Promise<StartedProcess> => {
    previous.child.kill('SIGKILL')
    await previous.exited
    const next = m1.run(...flags, '--force-new-cluster')
    await ready(next)
    return next
  }
  const first = m1.run(...flags)
  await ready(first)
  const second = await restart(first)
  await call(m1.url, '/v3/cluster/member/add', { peerURLs: [m2.peerURL] })
  await ready(m2.run('--initial-cluster-state', 'existing', '--force-new-cluster'))
  await restart(second)
  for (const { url } of [m1, m2]) expect(await membersOf(url)).toHaveLength(2)
})
