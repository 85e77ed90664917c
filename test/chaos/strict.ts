/** The cluster and the faults of `npm run chaos -- --strict`, which runs `quorate dev --strict`. */
import { appendFileSync, mkdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { launch, waitForUrl } from '../harness/processes.ts'
import { injectFault } from '../harness/strict.ts'
import {
  type ClusterUnderTest,
  isHealthy,
  type MemberUnderTest,
  type Program,
  waitForHealth,
} from './cluster.ts'
import { drawDuration, type FaultContext, type FaultKind, waitUntilHealthy } from './faults.ts'

const START_MS = 60_000

export interface StrictCluster extends ClusterUnderTest {
  /** Runs a fault command, such as `o m2`. */
  readonly inject: (command: string) => Promise<string>
}

/** Starts the cluster from the built CLI at `main`. `program` is used to restore its snapshots. */
export async function startStrictCluster(
  program: Program,
  main: string,
  dir: string,
): Promise<StrictCluster> {
  mkdirSync(dir, { recursive: true })
  const data = join(dir, 'data')
  const args = ['dev', '--strict', '--verbose', '--port', '0', '--data-dir', data]
  const server = launch(process.execPath, [main, ...args])
  server.child.stderr?.on('data', (text: string) => appendFileSync(join(dir, 'members.log'), text))
  const stop = () => void server.child.kill()
  process.once('exit', stop)
  const url = await waitForUrl(server)
  const listed: { name: string; url: string }[] = JSON.parse(
    readFileSync(join(data, 'members.json'), 'utf8'),
  )
  const members = listed.map(({ name, url }): MemberUnderTest => {
    return { name, url, processes: 'see members.log' }
  })
  if ((await waitForHealth(members, START_MS)).length > 0 || !(await isHealthy(url, START_MS)))
    throw new Error(`the cluster failed to start: see ${dir}`)
  return {
    program,
    dir,
    members,
    endpoints: [...members.map((member) => member.url), url],
    inject: (command) => injectFault(data, command),
    async end() {
      stop()
      await server.exited
      process.off('exit', stop)
    },
  }
}

type Inject = (context: FaultContext<StrictCluster>) => Promise<void>

/** Returns a fault that runs `command` on its targets, and recovers them after a while. */
function temporary(command: string): Inject {
  return async ({ cluster, targets, prng }) => {
    const names = targets.map(({ name }) => name).join(' ')
    await cluster.inject(`${command} ${names}`)
    await sleep(drawDuration(prng))
    await cluster.inject(`r ${names}`)
    await Promise.all(targets.map(waitUntilHealthy))
  }
}

const reset: Inject = async ({ cluster, targets }) => {
  await cluster.inject(`d ${targets.map(({ name }) => name).join(' ')}`)
  await Promise.all(targets.map(waitUntilHealthy))
}

export const STRICT_FAULT_KINDS: readonly FaultKind<StrictCluster>[] = [
  { name: 'reset one', targets: 1, weight: 3, inject: reset },
  { name: 'reset all', targets: 'all', weight: 2, inject: reset },
  { name: 'overload one', targets: 1, weight: 3, inject: temporary('o') },
  { name: 'overload all', targets: 'all', weight: 2, inject: temporary('o') },
  { name: 'slow commits', targets: 1, weight: 2, inject: temporary('s commitMs=300') },
  { name: 'slow commits on all', targets: 'all', weight: 1, inject: temporary('s commitMs=300') },
  { name: 'late alarms', targets: 'all', weight: 1, inject: temporary('l') },
  { name: 'disk full', targets: 1, weight: 2, inject: temporary('f') },
  { name: 'all disks full', targets: 'all', weight: 1, inject: temporary('f'), isOptIn: true },
  { name: 'kill one', targets: 1, weight: 2, inject: temporary('k') },
  { name: 'kill all', targets: 'all', weight: 1, inject: temporary('k') },
  { name: 'pause', targets: 1, weight: 2, inject: temporary('p') },
  { name: 'partition', targets: 1, weight: 2, inject: temporary('c') },
]
