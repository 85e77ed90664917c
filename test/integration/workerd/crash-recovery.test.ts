import { describe, expect, test } from 'vitest'
import { findPid, kill, waitFor } from '../../harness/processes.ts'
import { rounds, SEED } from '../../harness/seed.ts'
import { startServer, WAIT_MS } from './server.ts'
import { hashOf, Workload } from './workload.ts'

const KILLS = rounds(6, 50)
const ABORTS = rounds(20, 200)
const WRITERS = 16
const MEMBERS = 3

// Both tests spend most of their time waiting for elections.
describe.concurrent('no acknowledged write is lost or applied twice', {
  timeout: rounds(240_000, 1_200_000),
}, () => {
  test(`when workerd is killed ${KILLS} times under concurrent writes`, async ({
    onTestFinished,
  }) => {
    const { url, dir } = await startServer(onTestFinished, '--members', `${MEMBERS}`)
    const workload = new Workload(url)
    workload.start(WRITERS)
    for (let i = 0; i < KILLS; i++) {
      await workload.progress(Math.ceil(Math.random() * 20 * WRITERS), `after ${i} kills`)
      const victim = findPid(dir, 'workerd')
      kill(victim, 'SIGKILL')
      expect(
        await waitFor(() => ![victim, undefined].includes(workerdOf(dir)), WAIT_MS),
        'workerd restarts',
      ).toBe(true)
    }
    await workload.progress(WRITERS + 1, 'after the last kill')
    await workload.stop()
    console.log(`kills: ${JSON.stringify(workload.tally)}`)
    await checkAll(url, workload)
  })

  test(`when one member aborts or throws ${ABORTS} times in the middle of a turn`, async ({
    onTestFinished,
  }) => {
    const { url, output } = await startServer(
      onTestFinished,
      '--members',
      `${MEMBERS}`,
      '--entry',
      'test/integration/workerd/aborting.worker.ts',
    )
    await fetch(`${url}/seed?${SEED}`)
    const workload = new Workload(url)
    workload.start(WRITERS)
    const aborts = () => output().match(/"(?:aborting|throwing)"/g)?.length ?? 0
    while (aborts() < ABORTS) {
      const seen = aborts()
      expect(await waitFor(() => aborts() > seen, WAIT_MS), 'the member aborts').toBe(true)
      await workload.progress(WRITERS + 1, `after ${aborts()} aborts`)
    }
    await fetch(`${url}/calm`)
    await workload.stop()
    console.log(`aborts: ${aborts()} ${JSON.stringify(workload.tally)}`)
    await checkAll(url, workload)
  })
})

/** Checks that all members have the same data, and that it matches the writers' responses. */
async function checkAll(url: string, workload: Workload): Promise<void> {
  const mainPort = Number(new URL(url).port)
  const members = Array.from({ length: MEMBERS }, (_, i) => `http://127.0.0.1:${mainPort + 2 + i}`)
  for (const member of [url, ...members]) expect(await workload.check(member)).toEqual([])
  const { hash, revision } = await hashOf(url, '0')
  for (const member of members) expect(await hashOf(member, revision)).toEqual({ hash, revision })
}

function workerdOf(dir: string): number | undefined {
  try {
    return findPid(dir, 'workerd')
  } catch {
    return undefined
  }
}
