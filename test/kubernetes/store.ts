/** Three members of Quorate or etcd, started with the flags in kubeadm's etcd manifest. */
import { join } from 'node:path'
import { freePorts } from '../harness/ports.ts'
import { cpuSeconds, descendants } from '../harness/process-stats.ts'
import { kill, type StartedProcess } from '../harness/processes.ts'
import { HttpsClient } from './https.ts'
import type { Configuration } from './kubeadm.ts'
import { untilReady, type Workspace } from './workspace.ts'

const NAMES = ['m1', 'm2', 'm3']

export class StoreMember {
  readonly name: string
  readonly url: string
  /** The origin of the liveness and readiness probes in kubeadm's manifest. */
  readonly probeUrl: string
  readonly #client: HttpsClient
  readonly #launch: () => StartedProcess
  /** The processes that make up the member. Empty while it is not running. */
  #pids: readonly number[] = []
  /** What to add to the CPU time of `#pids` to get the member's total. */
  #cpuOffset = 0

  constructor(name: string, client: HttpsClient, probeUrl: string, launch: () => StartedProcess) {
    this.name = name
    this.url = client.origin
    this.probeUrl = probeUrl
    this.#client = client
    this.#launch = launch
  }

  /** The member's CPU time in seconds, excluding what it used while it started. */
  get cpuSeconds(): number {
    return this.#cpuOffset + (this.#pids.length > 0 ? cpuSeconds(this.#pids) : 0)
  }

  /** Starts or restarts the member, and waits until it is ready. */
  async start(): Promise<void> {
    const started = this.#launch()
    await untilReady(this.name, started, async () => (await fetch(`${this.probeUrl}/readyz`)).ok)
    const { pid = Number.NaN } = started.child
    this.#pids = [pid, ...descendants(pid, 'workerd')]
    this.#cpuOffset -= cpuSeconds(this.#pids)
  }

  /** Kills the member without giving it a chance to transfer leadership. */
  kill(): void {
    this.#cpuOffset = this.cpuSeconds
    for (const pid of this.#pids) kill(pid, 'SIGKILL')
    this.#pids = []
  }

  async isLeader(): Promise<boolean> {
    const { header, leader } = await this.#maintenance('status')
    return header.member_id === leader
  }

  /** Returns the hash of the member's key history. */
  async hash(): Promise<number> {
    return (await this.#maintenance('hashkv')).hash
  }

  async #maintenance(rpc: 'status' | 'hashkv') {
    return JSON.parse(await this.#client.text('POST', `/v3/maintenance/${rpc}`, { body: {} }))
  }
}

/** Starts the members. `command` is the program and the arguments that precede etcd's flags. */
export async function startStore(
  command: readonly [string, ...string[]],
  workspace: Workspace,
  config: Configuration,
): Promise<readonly StoreMember[]> {
  const [first] = await freePorts(3 * NAMES.length)
  const port = (member: number, offset: number) => first + 3 * member + offset
  const peerUrl = (member: number) => `https://127.0.0.1:${port(member, 1)}`
  const members = NAMES.map((name, i) => {
    const client = new HttpsClient(port(i, 0), config.storeTls)
    const probeUrl = `http://127.0.0.1:${port(i, 2)}`
    const flags = config.flags('etcd', {
      name,
      'data-dir': join(workspace.dir, name),
      'listen-client-urls': client.origin,
      'advertise-client-urls': client.origin,
      'listen-peer-urls': peerUrl(i),
      'initial-advertise-peer-urls': peerUrl(i),
      'listen-metrics-urls': probeUrl,
      'initial-cluster': NAMES.map((peer, j) => `${peer}=${peerUrl(j)}`).join(),
    })
    return new StoreMember(name, client, probeUrl, () =>
      workspace.launch(name, ...command, ...flags),
    )
  })
  await Promise.all(members.map((member) => member.start()))
  return members
}
