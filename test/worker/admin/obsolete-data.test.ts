/** Objects whose data was written by Quorate 0.4.0 or earlier. */
import '../../harness/digest.ts'
import { expect, test } from 'vitest'
import { Errors } from '../../../src/errors/index.ts'
import { openStore } from '../../../src/mvcc/index.ts'
import { writeFormat } from '../../../src/mvcc/tables/meta.ts'
import { Cluster } from '../../harness/cluster.ts'
import { b64 } from '../../harness/encoding.ts'
import { useCheapHashing } from '../../harness/hashing.ts'
import { Method } from '../../harness/requests.ts'
import { setStorageFormat } from '../../harness/stored-formats.ts'
import { useJumpingClock } from '../../harness/timers.ts'
import { Deployment, REMOTE_ORIGIN, uniqueName } from '../deployment.ts'

useCheapHashing()
useJumpingClock()

/** The versions in the rows that 0.4.0 wrote. */
const [STORAGE_FORMAT, STORE_FORMAT] = [1, 3]
const { message } = Errors.obsoleteData()

function allRows({ members }: Cluster): unknown {
  return members.map(({ disk }) => {
    const tables = [...disk.query("SELECT name FROM sqlite_master WHERE type = 'table'")]
    return tables.map(([name]) => [name, [...disk.query(`SELECT * FROM ${name}`)]])
  })
}

test('every call fails with the same error, and changes nothing', async () => {
  const d = new Deployment()
  const { cluster } = d
  // The lease sets an alarm.
  cluster.m1.grant(7, 60)
  cluster.sleep()
  for (const member of cluster.members) setStorageFormat(member, STORAGE_FORMAT)
  const before = allRows(cluster)
  const key = b64('k')
  const calls = {
    '/v3/kv/put': { key },
    '/v3/kv/range': { key },
    '/upgrade/finalize': {},
    '/clusters/default': {},
    '/clusters/other/v3/kv/range': { key },
  }
  for (const [path, body] of Object.entries(calls))
    expect(await d.errorMessage(path, body), path).toBe(message)
  expect(cluster.m1.tryCall({ method: Method.REPLACE })?.reason).toBe('obsoleteData')
  cluster.run(300_000)
  expect(allRows(cluster)).toEqual(before)
  expect(cluster.members.map(({ disk }) => disk.alarm)).toEqual([null, null, null])
})

test.each(['default', uniqueName()])('a login to %s fails with that error', async (name) => {
  const password = 'the root password'
  const d = new Deployment({ QUORATE_ROOT_PASSWORD: password }, REMOTE_ORIGIN)
  for (const member of d.cluster.members) setStorageFormat(member, STORAGE_FORMAT)
  const path = `/clusters/${name}/v3/auth/authenticate`
  expect(await d.errorMessage(path, { name: 'root', password })).toBe(message)
})

test('a removed member rejects calls with that error', async () => {
  const d = new Deployment()
  const { m3 } = d.cluster
  await d.ok('/v3/cluster/member/remove', { ID: String(m3.liveEngine.identity.id) })
  d.cluster.until(() => m3.engine === null)
  setStorageFormat(m3, STORAGE_FORMAT)
  expect(m3.tryCall({ method: Method.MEMBER_ADDRESSES })?.reason).toBe('obsoleteData')
})

test('no cluster is created on the tables of an unfinished restore', () => {
  const { m1 } = new Cluster({ created: false })
  m1.restart()
  openStore(m1.disk)
  writeFormat(m1.disk, STORE_FORMAT)
  m1.evict()
  expect(m1.tryCall({ method: Method.CREATE })?.reason).toBe('obsoleteData')
})
