/** Members in separate workerd processes are killed while clients write. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { b64, unb64 } from '../../harness/encoding.ts'
import { kill, post, start, waitForUrl } from '../../harness/processes.ts'

const WRITERS = 4
const WRITES_PER_PHASE = 40
const TIMEOUT_MS = 30_000

interface Member {
  readonly pid: number
  readonly url: string
}

/** Starts the cluster on `dir`. A member that is killed stays down. */
async function startCluster(dir: string) {
  const args = ['--port', '0', '--data-dir', dir, '--separate', '--no-restart']
  const server = start(args, { direct: true })
  const stop = async () => {
    server.child.kill()
    await server.exited
  }
  onTestFinished(stop)
  const url = await waitForUrl(server)
  const members: Member[] = JSON.parse(readFileSync(join(dir, 'members.json'), 'utf8'))
  return { url, members, stop }
}

async function isLeader({ url }: Member): Promise<boolean> {
  const response = await post(`${url}/v3/maintenance/status`, {}, TIMEOUT_MS)
  const status = response?.body as { leader?: string; header?: { member_id: string } } | undefined
  return status?.leader !== undefined && status.leader === status.header?.member_id
}

test('acknowledged writes survive the loss of the leader, and then of all members', async () => {
  const dir = mkdtempSync(join(tmpdir(), 'quorate-smoke-'))
  onTestFinished(() => rmSync(dir, { recursive: true, force: true }))
  const { url, members, stop } = await startCluster(dir)

  const acknowledged: string[] = []
  const stopping = new AbortController()
  onTestFinished(() => stopping.abort())
  const writers = Array.from({ length: WRITERS }, async (_, writer) => {
    for (let i = 0; !stopping.signal.aborted; i++) {
      const key = `k/${writer}/${i}`
      const response = await post(`${url}/v3/kv/put`, { key: b64(key) }, TIMEOUT_MS)
      if (response?.status === 200) acknowledged.push(key)
    }
  })
  const moreWrites = async () => {
    const target = acknowledged.length + WRITES_PER_PHASE
    await expect.poll(() => acknowledged.length).toBeGreaterThanOrEqual(target)
  }
  const killLeader = async () => {
    const leading = await Promise.all(members.map(isLeader))
    const leader = members[leading.indexOf(true)]
    if (leader !== undefined) kill(leader.pid, 'SIGKILL')
    return leader
  }

  await moreWrites()
  await expect.poll(killLeader).toBeDefined()
  await moreWrites()
  for (const { pid } of members) kill(pid, 'SIGKILL')
  stopping.abort()
  await stop()
  await Promise.all(writers)

  const restarted = await startCluster(dir)
  const range = { key: b64('k/'), range_end: b64('k0') }
  let response: Awaited<ReturnType<typeof post>>
  await expect
    .poll(async () => {
      response = await post(`${restarted.url}/v3/kv/range`, range, TIMEOUT_MS)
      return response?.status
    })
    .toBe(200)
  const { kvs = [] } = (response?.body ?? {}) as { kvs?: { key: string; version: string }[] }
  const versions = new Map(kvs.map(({ key, version }) => [unb64(key), version]))
  // Version 1: the write is there, and no retry applied it twice.
  expect(acknowledged.filter((key) => versions.get(key) !== '1')).toEqual([])
})
