import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, onTestFinished, test } from 'vitest'
import {
  address,
  kill,
  post,
  processesOf,
  start,
  temporaryDir,
  waitFor,
} from '../../harness/processes.ts'
import { LONG } from '../../harness/seed.ts'
import { hashOf, Workload } from './workload.ts'

const KILLS = LONG ? 60 : 9
const WRITERS = 16
/** An election takes one to two seconds; the machine may be busy with other tests. */
const SILENCE_MS = 8000

interface MemberProcess {
  readonly name: string
  readonly pid: number
  readonly url: string
}

const newDir = () => temporaryDir(onTestFinished)
const run = (dir: string, ...more: string[]) =>
  start(['--separate', '--port', '0', '--data-dir', dir, ...more], { direct: true })

function membersOf(dir: string): readonly MemberProcess[] {
  return JSON.parse(readFileSync(join(dir, 'members.json'), 'utf8')) as MemberProcess[]
}

async function statusOf(url: string): Promise<Record<string, string> | null> {
  try {
    const signal = AbortSignal.timeout(1000)
    const request = { method: 'POST', body: '{}', signal }
    const answer = await fetch(`${url}/v3/maintenance/status`, request)
    return answer.ok ? ((await answer.json()) as Record<string, string>) : null
  } catch {
    return null
  }
}

function leads(status: Record<string, string>): boolean {
  const { member_id } = (status.header ?? {}) as unknown as { readonly member_id?: string }
  return status.leader === member_id
}

/** Waits for an election that may be under way. */
async function leaderOf(dir: string): Promise<MemberProcess> {
  for (const giveUpAt = Date.now() + SILENCE_MS; Date.now() < giveUpAt; await sleep(50)) {
    for (const member of membersOf(dir)) {
      const status = await statusOf(member.url)
      if (status !== null && leads(status)) return member
    }
  }
  throw new Error('nobody leads')
}

/** Every member shows the same, and it is what the writers were told. */
async function checkAll(dir: string, url: string, workload: Workload): Promise<void> {
  expect(await workload.check(url)).toEqual([])
  const { hash, revision } = await hashOf(url, '0')
  for (const member of membersOf(dir)) {
    // A member that was away tells its status long before it has the revision to hash. It answers
    // a linearizable read only once it has.
    const hasAll = async () =>
      (await post(`${member.url}/v3/kv/range`, { key: 'YQ==' }))?.status === 200
    expect(await waitFor(hasAll, 20_000), `${member.name} catches up`).toBe(true)
    expect(await hashOf(member.url, revision), member.name).toEqual({ hash, revision })
  }
}

test(`members in processes of their own, killed in turns ${KILLS} times: the others go on, nothing is lost or done twice`, async () => {
  const dir = newDir()
  const url = await address(run(dir))
  const workload = new Workload(url)
  workload.start(WRITERS)
  for (let i = 0; i < KILLS; i++) {
    await sleep(300 + Math.random() * 700)
    // Every third time the leader, else whoever's turn it is.
    const victim = i % 3 === 0 ? await leaderOf(dir) : membersOf(dir)[i % 3]
    kill(victim?.pid, 'SIGKILL')
    const { acknowledged } = workload.tally
    const goesOn = () => workload.tally.acknowledged > acknowledged + WRITERS
    expect(await waitFor(goesOn, SILENCE_MS), `without ${victim?.name}`).toBe(true)
    const isBack = () =>
      membersOf(dir).find(({ name }) => name === victim?.name)?.pid !== victim?.pid
    expect(await waitFor(isBack, SILENCE_MS), `${victim?.name} is started again`).toBe(true)
  }
  await workload.stop()
  console.log(`killed apart: ${JSON.stringify(workload.tally)}`)
  await checkAll(dir, url, workload)
  expect(workload.tally.longestSilence).toBeLessThan(SILENCE_MS)
})

test('a leader that stands still is replaced, and follows when it goes on', async () => {
  const dir = newDir()
  const url = await address(run(dir))
  const workload = new Workload(url)
  workload.start(WRITERS)
  await sleep(500)
  const leader = await leaderOf(dir)
  kill(leader.pid, 'SIGSTOP')
  const { acknowledged } = workload.tally
  const goesOn = () => workload.tally.acknowledged > acknowledged + 10 * WRITERS
  expect(await waitFor(goesOn, 2 * SILENCE_MS)).toBe(true)
  kill(leader.pid, 'SIGCONT')
  // Until it hears from the others it says that it leads.
  const follows = async (): Promise<boolean> => {
    const status = await statusOf(leader.url)
    return status?.leader !== undefined && !leads(status)
  }
  expect(await waitFor(follows, SILENCE_MS), 'follows').toBe(true)
  await workload.stop()
  expect((await leaderOf(dir)).name).not.toBe(leader.name)
  await checkAll(dir, url, workload)
})

test('without a majority nothing is answered 200, with --no-restart the dead stay dead, and the next start has it all', async () => {
  const dir = newDir()
  const first = run(dir, '--no-restart')
  const url = await address(first)
  const put = (value: string) =>
    fetch(`${url}/v3/kv/put`, { method: 'POST', body: JSON.stringify({ key: 'YQ==', value }) })
  expect((await put('YQ==')).status).toBe(200)
  const [one, other] = membersOf(dir)
  for (const member of [one, other]) kill(member?.pid, 'SIGKILL')
  expect((await put('Yg==')).status).not.toBe(200)
  expect(membersOf(dir).map(({ pid }) => pid)).toContain(one?.pid)
  // Refused in the stream, it would be of no use to ask another member, which may know a leader.
  const watch = async (): Promise<number> => {
    const headers = { 'grpc-metadata-hasleader': 'true' }
    const body = '{"create_request":{"key":"YQ=="}}'
    const answer = await fetch(`${url}/v3/watch`, { method: 'POST', headers, body })
    await answer.body?.cancel()
    return answer.status
  }
  expect(await waitFor(async () => (await watch()) === 503, SILENCE_MS)).toBe(true)
  first.child.kill('SIGTERM')
  await first.exited
  expect(processesOf(dir)).toEqual([])
  // The directory remembers how it was made.
  const again = await address(start(['--port', '0', '--data-dir', dir], { direct: true }))
  const body = JSON.stringify({ key: 'YQ==' })
  const answer = await fetch(`${again}/v3/kv/range`, { method: 'POST', body })
  expect(((await answer.json()) as { kvs?: unknown[] }).kvs).toHaveLength(1)
  expect(membersOf(dir)).toHaveLength(3)
})

test('a cluster whose members share a process is not split', async () => {
  const dir = newDir()
  const first = start(['--port', '0', '--data-dir', dir], { direct: true })
  await address(first)
  first.child.kill('SIGTERM')
  await first.exited
  const second = run(dir)
  expect(await second.exited).toBe(1)
  expect(second.output()).toContain('take another --data-dir for one with --separate')
})
