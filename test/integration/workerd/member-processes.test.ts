import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test, vi } from 'vitest'
import {
  kill,
  post,
  processesIn,
  start,
  temporaryDir,
  waitFor,
  waitForUrl,
} from '../../harness/processes.ts'
import { rounds } from '../../harness/seed.ts'
import { WAIT_MS } from './server.ts'
import { hashOf, Workload } from './workload.ts'

const KILLS = rounds(9, 60)
const WRITERS = 16

// The tests mostly wait for elections and timeouts, so they run at the same time.
vi.setConfig({ testTimeout: rounds(240_000, 1_200_000) })

interface MemberProcess {
  readonly name: string
  readonly pid: number
  readonly url: string
}

const run = (dir: string, ...flags: string[]) =>
  start(['--separate', '--port', '0', '--data-dir', dir, ...flags], { direct: true })

function membersOf(dir: string): readonly MemberProcess[] {
  return JSON.parse(readFileSync(join(dir, 'members.json'), 'utf8')) as MemberProcess[]
}

interface Status {
  readonly header: { readonly member_id: string }
  readonly leader?: string
}

/** Returns a member's status, or null if it does not respond within a second. */
async function statusOf(url: string): Promise<Status | null> {
  const response = await post(`${url}/v3/maintenance/status`, {}, 1000)
  return response?.status === 200 ? (response.body as Status) : null
}

function isLeader(status: Status): boolean {
  return status.leader === status.header.member_id
}

/** Returns the leader. Waits if an election is in progress. */
function leaderOf(dir: string): Promise<MemberProcess> {
  return vi.waitFor(async () => {
    for (const member of membersOf(dir)) {
      const status = await statusOf(member.url)
      if (status !== null && isLeader(status)) return member
    }
    throw new Error('no member is the leader')
  }, WAIT_MS)
}

/** Checks that all members have the same data, and that it matches the writers' responses. */
async function checkAll(dir: string, url: string, workload: Workload): Promise<void> {
  expect(await workload.check(url)).toEqual([])
  const { hash, revision } = await hashOf(url, '0')
  for (const member of membersOf(dir)) {
    // A restarted member reports its status long before it has the revision to hash. A linearizable
    // read succeeds only once it has caught up.
    const hasCaughtUp = async () =>
      (await post(`${member.url}/v3/kv/range`, { key: 'YQ==' }))?.status === 200
    expect(await waitFor(hasCaughtUp, WAIT_MS), `${member.name} catches up`).toBe(true)
    expect(await hashOf(member.url, revision), member.name).toEqual({ hash, revision })
  }
}

test.concurrent(`when member processes are killed in turn ${KILLS} times, the cluster stays available and no write is lost or applied twice`, async ({
  onTestFinished,
}) => {
  const dir = temporaryDir(onTestFinished)
  const url = await waitForUrl(run(dir))
  const workload = new Workload(url)
  workload.start(WRITERS)
  for (let i = 0; i < KILLS; i++) {
    await workload.progress(Math.ceil((1 + Math.random()) * 5 * WRITERS), `before kill ${i + 1}`)
    // Kill the leader every third time, and otherwise rotate through the members.
    const victim = i % 3 === 0 ? await leaderOf(dir) : (membersOf(dir)[i % 3] as MemberProcess)
    kill(victim.pid, 'SIGKILL')
    await workload.progress(WRITERS + 1, `without ${victim.name}`)
    const isBack = () => membersOf(dir).find(({ name }) => name === victim.name)?.pid !== victim.pid
    expect(await waitFor(isBack, WAIT_MS), `${victim.name} restarts`).toBe(true)
    // It must be up, but need not have caught up, before the next kill.
    expect(await waitFor(async () => (await statusOf(victim.url)) !== null, WAIT_MS)).toBe(true)
  }
  await workload.stop()
  console.log(`member kills: ${JSON.stringify(workload.tally)}`)
  await checkAll(dir, url, workload)
})

test.concurrent('a paused leader is replaced, and becomes a follower when it resumes', async ({
  onTestFinished,
}) => {
  const dir = temporaryDir(onTestFinished)
  const url = await waitForUrl(run(dir))
  const workload = new Workload(url)
  workload.start(WRITERS)
  await workload.progress(5 * WRITERS, 'at the start')
  const leader = await leaderOf(dir)
  kill(leader.pid, 'SIGSTOP')
  await workload.progress(10 * WRITERS + 1, 'while the leader is stopped')
  kill(leader.pid, 'SIGCONT')
  // It reports itself as the leader until it receives a message from a peer.
  const isFollower = async (): Promise<boolean> => {
    const status = await statusOf(leader.url)
    return status?.leader !== undefined && !isLeader(status)
  }
  expect(await waitFor(isFollower, WAIT_MS), 'follows').toBe(true)
  await workload.stop()
  expect((await leaderOf(dir)).name).not.toBe(leader.name)
  await checkAll(dir, url, workload)
})

test.concurrent('with --no-restart, killed members stay down, writes fail without a quorum, and the next start recovers the data', async ({
  onTestFinished,
}) => {
  const dir = temporaryDir(onTestFinished)
  const first = run(dir, '--no-restart')
  const url = await waitForUrl(first)
  const put = (value: string) =>
    fetch(`${url}/v3/kv/put`, { method: 'POST', body: JSON.stringify({ key: 'YQ==', value }) })
  expect((await put('YQ==')).status).toBe(200)
  const [firstVictim, secondVictim] = membersOf(dir)
  for (const member of [firstVictim, secondVictim]) kill(member?.pid, 'SIGKILL')
  expect((await put('Yg==')).status).not.toBe(200)
  expect(membersOf(dir).map(({ pid }) => pid)).toContain(firstVictim?.pid)
  // The watch must fail with an HTTP status. After an error inside the stream, it would be too late
  // to fail over to another member, which may have a leader.
  const watch = async (): Promise<number> => {
    const headers = { 'grpc-metadata-hasleader': 'true' }
    const body = '{"create_request":{"key":"YQ=="}}'
    const response = await fetch(`${url}/v3/watch`, { method: 'POST', headers, body })
    await response.body?.cancel()
    return response.status
  }
  expect(await waitFor(async () => (await watch()) === 503, WAIT_MS)).toBe(true)
  first.child.kill('SIGTERM')
  await first.exited
  expect(processesIn(dir)).toEqual([])
  // The data directory records that the cluster uses --separate.
  const restartedUrl = await waitForUrl(start(['--port', '0', '--data-dir', dir], { direct: true }))
  const body = JSON.stringify({ key: 'YQ==' })
  const response = await fetch(`${restartedUrl}/v3/kv/range`, { method: 'POST', body })
  expect(((await response.json()) as { kvs?: unknown[] }).kvs).toHaveLength(1)
  expect(membersOf(dir)).toHaveLength(3)
})

test.concurrent('rejects --separate for a cluster that was created without it', async ({
  onTestFinished,
}) => {
  const dir = temporaryDir(onTestFinished)
  const first = start(['--port', '0', '--data-dir', dir], { direct: true })
  await waitForUrl(first)
  first.child.kill('SIGTERM')
  await first.exited
  const second = run(dir)
  expect(await second.exited).toBe(1)
  expect(second.output()).toContain('was created without --separate')
})
