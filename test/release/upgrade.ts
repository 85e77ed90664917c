/**
 * The upgrade test: `node test/release/upgrade.ts [--from VERSION]`. Under load, it takes a
 * deployment from a recorded release, by default the newest, to the working tree, rolls it back,
 * upgrades it again and finalizes it. If no release is recorded, the working tree is also the old
 * one. The last line of output is "N passed, N failed".
 */
import assert from 'node:assert/strict'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { type Json, post } from '../chaos/api.ts'
import { buildChecker } from '../chaos/programs.ts'
import { b64 } from '../harness/encoding.ts'
import { addMember, call, eventually, RESPONSE_MS } from './api.ts'
import { everywhere, type Layout, MEMBERS, type MemberName, MixedDeployment } from './deployment.ts'
import { checkGatedEntry } from './gated-entry.ts'
import { checkHistoryAfterFinalize, writeOldValue } from './history.ts'
import { recordedReleases } from './releases.ts'
import { Workload } from './workload.ts'

/** The output of `quorate upgrade status --json`. */
interface UpgradeStatus {
  readonly clusters: readonly {
    readonly cluster: string
    readonly state: string
    readonly format: number
    readonly rollback_possible: boolean
    readonly members?: readonly { readonly name: string; readonly max_format?: number }[]
  }[]
}

const MAX_LEADER_ATTEMPTS = 5

const releases = recordedReleases()
const { seed, from = releases[0]?.version } = parseArgs({
  options: {
    seed: { type: 'string', default: '1' },
    from: { type: 'string' },
  },
}).values
const dir = mkdtempSync(join(tmpdir(), 'quorate-upgrade-'))
const namedClusters: string[] = []
let deployment: MixedDeployment
let workload: Workload
/** The revision of a value that the old release wrote. */
let oldRevision = ''
let passed = 0
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
  process.once(signal, () => process.exit(1))

const checker = await step('build the checker', () => buildChecker(dir))
await step('old release', async () => {
  const release = releases.find(({ version }) => version === from)
  assert(release?.version === from, `release ${from} is not recorded`)
  deployment = await MixedDeployment.start(release, dir)
  const { old, new: next } = deployment.builds
  console.log(`upgrading ${from ?? 'the working tree'} from format ${old.format} to ${next.format}`)
  workload = await Workload.start(deployment, seed)
  await createCluster('created-by-old')
  oldRevision = await writeOldValue(historyUrl())
  await checkPhase('finalized', 'old')
})
await step('new edge, old members', async () => {
  await deployMixed({ ...everywhere('old'), edge: 'new' })
  // The edge process also hosts added members, so this snapshot goes from old to new code.
  await checkNewMember('m4')
})
await step('new edge, one new member', async () => {
  await deployMixed({ edge: 'new', m1: 'new', m2: 'old', m3: 'old' }, 'm2', 'm1')
  await createCluster('created-while-mixed')
})
await step('old edge, two new members', async () => {
  await deployMixed({ edge: 'old', m1: 'new', m2: 'new', m3: 'old' }, 'm3', 'm2')
  // This snapshot goes from new to old code.
  await checkNewMember('m5')
})
await step('old edge, new members', async () => {
  await deployment.deploy({ ...everywhere('new'), edge: 'old' })
  await checkPhase('ready', 'old')
})
await step('new release', async () => {
  await deployment.deploy(everywhere('new'))
  await createCluster('created-by-new')
  // `quorate deploy` repeats this call.
  await call(deployment.url, '/clusters/default')
  await checkPhase('ready', 'old')
})
await step('rollback', async () => {
  await deployment.deploy(everywhere('old'))
  await checkPhase('finalized', 'old')
})
await step('new release again', async () => {
  await deployment.deploy(everywhere('new'))
  await checkPhase('ready', 'old')
})
await step('finalize', async () => {
  await eventually(() => deployment.cli('upgrade', 'finalize', '--yes'))
  await checkPhase('finalized', 'new')
})
await step('a value from the old release can be restored', async () => {
  await checkHistoryAfterFinalize(historyUrl(), oldRevision)
})
await step('old code rejects the finalized data', async () => {
  await deployment.deploy(everywhere('old'))
  await checkRejected()
})
await step('new code finds the data intact', async () => {
  await deployment.deploy(everywhere('new'))
  await checkPhase('finalized', 'new')
})
await step('the history is linearizable, and the watches have no gaps', async () => {
  console.log(`checked ${await workload.finish(checker)} calls`)
  assert.equal(deployment.crashes, 0, 'a process crashed')
  await deployment.stop()
})
rmSync(dir, { recursive: true, force: true })
console.log(`${passed} passed, 0 failed`)
process.exit(0)

/** Runs one step. A failure ends the test, because each step builds on the previous ones. */
async function step<T>(name: string, run: () => T | Promise<T>): Promise<T> {
  try {
    const result = await run()
    passed++
    console.log(`ok ${name} (at ${Math.round(performance.now() / 1000)} s)`)
    return result
  } catch (error) {
    console.log(`VIOLATION ${name}: ${error instanceof Error ? error.message : error}`)
    console.log(`the data and the member logs are in ${dir}`)
    console.log(`${passed} passed, 1 failed`)
    process.exit(1)
  }
}

/** The history is checked in a named cluster, where the workload's checker does not see it. */
function historyUrl(): string {
  return `${deployment.url}/clusters/created-by-old`
}

async function createCluster(name: string): Promise<void> {
  await call(deployment.url, `/clusters/${name}`)
  namedClusters.push(name)
}

/** Checks the workload and the status. `formatOf` is the version whose format must be in use. */
async function checkPhase(state: string, formatOf: 'old' | 'new'): Promise<void> {
  const { builds, layout } = deployment
  if (layout.edge === 'new') await checkGatedEntry(historyUrl(), formatOf === 'new')
  await workload.checkPhase(namedClusters)
  const { clusters } = await eventually(readStatus)
  assert.deepEqual(
    clusters.map(({ cluster }) => cluster).sort(),
    ['default', ...namedClusters].sort(),
  )
  for (const { cluster, members, ...status } of clusters) {
    const actual = {
      state: status.state,
      format: status.format,
      canRollBack: status.rollback_possible,
      supported: members?.map(({ max_format }) => max_format),
    }
    const expected = {
      state,
      format: builds[formatOf].format,
      canRollBack: state !== 'finalized',
      supported: MEMBERS.map((name) => builds[layout[name]].format),
    }
    const [got, wanted] = [actual, expected].map((value) => JSON.stringify(value))
    assert(got === wanted, `the status of ${cluster} is ${got}, expected ${wanted}`)
  }
}

/** Runs `quorate upgrade status`. Throws if a member did not respond, as on a busy machine. */
async function readStatus(): Promise<UpgradeStatus> {
  const status = await deployment.cli<UpgradeStatus>('upgrade', 'status')
  for (const cluster of status.clusters) {
    const isComplete = cluster.members?.every(({ max_format }) => max_format !== undefined)
    assert(isComplete, `the status is incomplete: ${JSON.stringify(cluster)}`)
  }
  return status
}

/** Deploys a layout with old members, and checks it under each of `leaders` in turn. */
async function deployMixed(layout: Layout, ...leaders: MemberName[]): Promise<void> {
  await deployment.deploy(layout)
  const clusters = ['default', ...namedClusters]
  for (const leader of leaders) {
    // On a busy machine, an election can replace the leader. The checks then run again.
    for (let attempt = 1; ; attempt++) {
      for (const cluster of clusters) await moveLeader(cluster, leader)
      await workload.checkPhase(namedClusters)
      if ((await readRoles('default')).leader === leader) break
      assert(attempt < MAX_LEADER_ATTEMPTS, `${leader} does not remain the leader`)
    }
  }
  await checkPhase('blocked', 'old')
  const problem = /supports formats only up to/
  await eventually(() => assert.rejects(deployment.cli('upgrade', 'finalize', '--yes'), problem))
  // The CLI stops after it has read the status, so test the server's own check as well.
  for (const cluster of clusters) {
    const path = `/clusters/${cluster}/upgrade/finalize`
    await eventually(() => assert.rejects(post(deployment.url, path, {}, RESPONSE_MS), problem))
  }
}

function memberUrl(cluster: string, name: string): string {
  return `${deployment.url}/clusters/${cluster}/members/${name}`
}

/** Returns the member IDs by name, and the name of the leader if there is one. */
async function readRoles(cluster: string): Promise<{ ids: Json; leader: string | undefined }> {
  const ids: Record<string, unknown> = {}
  let leader: string | undefined
  for (const name of MEMBERS) {
    const status = await call<{ header: Json; leader?: string }>(
      memberUrl(cluster, name),
      '/v3/maintenance/status',
    )
    ids[name] = status.header.member_id
    if (status.leader === ids[name]) leader = name
  }
  return { ids, leader }
}

async function moveLeader(cluster: string, target: MemberName): Promise<void> {
  await eventually(async () => {
    const { ids, leader } = await readRoles(cluster)
    if (leader === target) return
    assert(leader !== undefined, `${cluster} has no leader`)
    const path = '/v3/maintenance/transfer-leadership'
    await post(memberUrl(cluster, leader), path, { targetID: ids[target] }, RESPONSE_MS)
  })
}

/** Adds a learner, which receives a snapshot from the leader. Compares its data and removes it. */
async function checkNewMember(name: string): Promise<void> {
  const ID = await addMember(deployment.url, name, true)
  await workload.checkHashes('default', [...MEMBERS, name])
  await call(deployment.url, '/v3/cluster/member/remove', { ID })
}

/** Checks that no member of any cluster serves reads or writes, and that the error says why. */
async function checkRejected(): Promise<void> {
  const key = b64('rejected')
  const requests = Object.entries({ put: { key }, range: { key, serializable: true } })
  const isServed = async (url: string, [method, body]: [string, Json]): Promise<boolean> => {
    const init = { method: 'POST', body: JSON.stringify(body) }
    const response = await fetch(`${url}/v3/kv/${method}`, init)
    const text = await response.text()
    const isRejected = response.status === 503 && text.includes('deploy a newer version')
    assert(response.ok || isRejected, `a ${method} at ${url} returned ${response.status} ${text}`)
    return response.ok
  }
  const urls = ['default', ...namedClusters].flatMap((cluster) =>
    MEMBERS.map((name) => memberUrl(cluster, name)),
  )
  const check = async (url: string): Promise<void> => {
    for (const request of requests)
      assert(!(await eventually(() => isServed(url, request))), `${url} served a ${request[0]}`)
  }
  await Promise.all(urls.map(check))
}
