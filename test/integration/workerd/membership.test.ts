/**
 * Membership changes in workerd: under load, across a restart, and finally a recovery from a single
 * member.
 */
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { expect, onTestFinished, test } from 'vitest'
import {
  findPid,
  kill,
  post,
  start,
  temporaryDir,
  waitFor,
  waitForUrl,
} from '../../harness/processes.ts'
import { WAIT_MS } from './server.ts'
import { hashOf, Workload } from './workload.ts'

const WRITERS = 16
/** The number of acknowledged writes that counts as proof that the cluster is available. */
const WRITES = 10 * WRITERS

interface MemberList {
  readonly members: readonly {
    readonly ID: string
    readonly name?: string
    readonly clientURLs?: readonly string[]
  }[]
}

async function list(url: string): Promise<MemberList['members']> {
  const response = await post(`${url}/v3/cluster/member/list`, { linearizable: true }, WAIT_MS)
  if (response?.status !== 200)
    throw new Error(`failed to list the members: ${JSON.stringify(response)}`)
  return (response.body as MemberList).members
}

test('no acknowledged write is lost when a member is added, the leader is removed, and the cluster restarts and recovers', async () => {
  const dir = temporaryDir(onTestFinished)
  const startCluster = () => start(['--port', '0', '--data-dir', dir], { direct: true })
  let started = startCluster()
  let url = await waitForUrl(started)
  const memberUrl = (i: number) => `http://127.0.0.1:${Number(new URL(url).port) + 1 + i}`
  const first = new Workload(url)
  first.start(WRITERS)
  await first.progress(WRITES, 'at the start')

  const added = await post(
    `${url}/v3/cluster/member/add`,
    { peerURLs: ['http://m4.enam:2380'] },
    WAIT_MS,
  )
  expect(added?.status).toBe(200)
  const hasJoined = async () =>
    (await list(url)).some((m) => m.name === 'm4' && m.clientURLs?.[0] === memberUrl(4))
  expect(await waitFor(hasJoined, WAIT_MS)).toBe(true)
  expect((await post(`${memberUrl(4)}/v3/kv/range`, { key: 'AA==' }, WAIT_MS))?.status).toBe(200)
  await first.progress(WRITES, 'after a member is added')

  const leader = (await post(`${url}/v3/maintenance/status`, {}, WAIT_MS))?.body as {
    readonly leader: string
  }
  const removed = (await list(url)).find((m) => m.ID === leader.leader)
  expect(
    (await post(`${url}/v3/cluster/member/remove`, { ID: leader.leader }, WAIT_MS))?.status,
  ).toBe(200)
  await first.progress(WRITES, 'after the leader is removed')
  expect((await list(url)).map((m) => m.name)).not.toContain(removed?.name)
  await first.stop()
  expect(await first.check(url)).toEqual([])

  kill(findPid(dir, 'starter'), 'SIGTERM')
  await started.exited
  expect(tablesOf(dir).filter((tables) => tables === 'member: departed')).toHaveLength(1)
  started = startCluster()
  url = await waitForUrl(started)
  // The new process does not know the current members yet. It finds them through the initial
  // members.
  expect((await list(url)).map((m) => m.name)).toContain('m4')
  const remaining = (await list(url)).map((m) => memberUrl(Number(m.name?.slice(1))))
  expect(remaining).toHaveLength(3)
  for (const member of [url, ...remaining]) expect(await first.check(member)).toEqual([])
  const { hash, revision } = await hashOf(url, '0')
  for (const member of remaining) expect(await hashOf(member, revision)).toEqual({ hash, revision })

  // Recover the cluster from the added member, as if the other two were lost.
  expect((await post(`${url}/members/m4/recover`, {}, WAIT_MS))?.status).toBe(400)
  const recovered = await post(`${url}/members/m4/recover`, { force: true }, WAIT_MS)
  expect(recovered?.status).toBe(200)
  expect((await list(url)).map((m) => m.name)).toEqual(['m4'])
  expect(await first.check(url)).toEqual([])
  const second = new Workload(url)
  second.start(WRITERS)
  await second.progress(WRITES, 'after recovery')
  await second.stop()
  expect((await list(url)).map((m) => m.name)).toEqual(['m4'])
})

/** Returns, for each object's database, its table names and the row names of its `member` table. */
function tablesOf(dir: string): string[] {
  const files = (readdirSync(join(dir, 'objects'), { recursive: true }) as string[]).filter((f) =>
    f.endsWith('.sqlite'),
  )
  return files.map((file) => {
    const db = new DatabaseSync(join(dir, 'objects', file))
    const names = (sql: string) =>
      db
        .prepare(sql)
        .all()
        .map((row) => String(row.name))
    const tables = names("SELECT name FROM sqlite_master WHERE type = 'table'").filter(
      (name) => !name.startsWith('_cf_'),
    )
    const rows = tables.includes('member') ? names('SELECT name FROM member') : []
    db.close()
    return `${tables.join()}: ${rows.join()}`
  })
}
