import { expect, onTestFinished, test } from 'vitest'
import { firstReplicaId } from '../../../src/cluster/replicas.ts'
import { b64 } from '../../harness/encoding.ts'
import { startStrict } from '../../harness/strict.ts'

const PASSWORD = 'a long enough root password'

test('--replicas starts a replica in its own process, which serves its region', async () => {
  const args = ['--members', '1', '--replicas', 'oc', '--rtt', 'world:oc']
  const cluster = await startStrict(onTestFinished, args, { QUORATE_ROOT_PASSWORD: PASSWORD })
  const post = async (path: string, body: object, headers = {}) => {
    const init = { method: 'POST', body: JSON.stringify(body), headers }
    return (await fetch(`${cluster.url}${path}`, init)).json() as Promise<{
      token: string
      header?: { member_id: string }
    }>
  }
  const { token } = await post('/v3/auth/authenticate', { name: 'root', password: PASSWORD })
  const reader = async () => {
    const read = { key: b64('k'), serializable: true }
    return (await post('/v3/kv/range', read, { authorization: token })).header?.member_id
  }
  const replica = String(firstReplicaId('oc'))
  await expect.poll(reader, { timeout: 20_000 }).toBe(replica)
  await cluster.inject('k replica-oc')
  expect([undefined, replica]).not.toContain(await reader())
})
