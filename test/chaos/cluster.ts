/** A cluster in which each member has its own processes, data directory, clock and network link. */
import { type ChildProcess, spawn } from 'node:child_process'
import {
  appendFileSync,
  closeSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
  writeSync,
} from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { freePorts } from '../harness/ports.ts'
import { fetchState } from './api.ts'
import { PeerProxy } from './proxy.ts'

const POLL_MS = 50
const START_MS = 60_000

export interface Program {
  readonly name: 'quorate' | 'etcd'
  /** The command that starts a member. etcd's flags are appended to it. */
  readonly command: readonly string[]
  /** Whether the program runs with shim.c, which injects clock skew and a full disk. */
  readonly hasShim: boolean
  /** Returns the flags that start a new single-member cluster from a snapshot. */
  readonly restore: (file: string, ports: MemberPorts, dir: string) => readonly string[]
}

/**
 * A member's name and ports. Other members connect to the fault-injecting proxy on `peer`, which
 * forwards to `listen`.
 */
export interface MemberPorts {
  readonly name: string
  readonly client: number
  readonly peer: number
  readonly listen: number
}

async function allocatePorts(...names: string[]): Promise<MemberPorts[]> {
  const ports = await freePorts(3 * names.length)
  return names.map((name, i) => {
    const [client = 0, peer = 0, listen = 0] = ports.slice(3 * i)
    return { name, client, peer, listen }
  })
}

export const urlAt = (port: number): string => `http://127.0.0.1:${port}`

/** What the load and the checks need to know about a member. */
export interface MemberUnderTest {
  readonly name: string
  readonly url: string
  /** Describes the member's processes, for failure messages. */
  readonly processes: string
}

/** What the load and the checks need to know about a cluster. */
export interface ClusterUnderTest {
  readonly members: readonly MemberUnderTest[]
  /** The URLs that clients call. */
  readonly endpoints: readonly string[]
  readonly program: Program
  /** The directory for the members' data and logs. */
  readonly dir: string
  end(): Promise<void>
}

/** Reports whether the endpoint can serve a linearizable read. */
export function isHealthy(url: string, ms: number): Promise<boolean> {
  return fetchState(url, ms).then(
    () => true,
    () => false,
  )
}

/** Waits up to `ms` for the members to become healthy, and returns those that did not. */
export async function waitForHealth(
  members: readonly MemberUnderTest[],
  ms: number,
): Promise<readonly MemberUnderTest[]> {
  const end = performance.now() + ms
  const unhealthy = new Set(members)
  const wait = async (member: MemberUnderTest): Promise<void> => {
    while (!(await isHealthy(member.url, 1000))) {
      if (performance.now() > end) return
      await sleep(POLL_MS)
    }
    unhealthy.delete(member)
  }
  await Promise.all(members.map(wait))
  return [...unhealthy]
}

/** One member, whether or not its processes are running. */
export class Member implements MemberUnderTest {
  readonly name: string
  readonly url: string
  readonly peerURL: string
  readonly #command: readonly string[]
  readonly #data: string
  readonly #log: string
  /** The values that shim.c reads: the clock offset and the disk-full flag. */
  readonly #shim: BigInt64Array = new BigInt64Array(2)
  readonly #shimFile: string
  #child: ChildProcess | undefined
  #isAdded = false

  constructor(
    { name: program, command }: Program,
    dir: string,
    { name, client, peer, listen }: MemberPorts,
    flags: readonly string[],
  ) {
    this.name = name
    this.url = urlAt(client)
    this.peerURL = urlAt(peer)
    this.#data = join(dir, name)
    this.#log = join(dir, `${name}.log`)
    this.#shimFile = join(dir, `${name}.shim`)
    writeFileSync(this.#shimFile, this.#shim)
    this.#command = [
      ...command,
      ...['--name', name, '--data-dir', this.#data],
      ...['--listen-client-urls', this.url, '--advertise-client-urls', this.url],
      ...['--listen-peer-urls', urlAt(listen), '--initial-advertise-peer-urls', this.peerURL],
      ...(program === 'etcd' ? ['--log-level', 'error'] : []),
      ...flags,
    ]
  }

  get pid(): number | undefined {
    return this.#child?.pid
  }

  start(): void {
    const [command = '', ...args] = this.#command
    if (this.#isAdded) args.push('--initial-cluster-state', 'existing')
    const child = spawn(command, args, { stdio: ['ignore', 'pipe', 'pipe'] })
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', (chunk: Buffer) => appendFileSync(this.#log, chunk))
    this.#child = child
  }

  /** Signals all of the member's processes at once, to simulate a fault of the whole machine. */
  signal(signal: NodeJS.Signals): void {
    for (const pid of processTree(this.pid)) sendSignal(pid, signal)
  }

  /** Kills the member and resolves once all of its processes have exited. */
  async kill(): Promise<void> {
    const pids = processTree(this.pid)
    this.signal('SIGKILL')
    while (pids.some(isAlive)) await sleep(POLL_MS)
  }

  /** Shuts the member down gracefully and resolves once it has exited. */
  async stop(): Promise<void> {
    const pids = processTree(this.pid)
    this.#child?.kill('SIGTERM')
    while (pids.some(isAlive)) await sleep(POLL_MS)
  }

  /** Kills only workerd, which Quorate's supervisor then restarts. */
  killRuntime(): void {
    for (const pid of processTree(this.pid))
      if (readStat(String(pid))?.name === 'workerd') sendSignal(pid, 'SIGKILL')
  }

  /** Deletes the member's data. On its next start it joins as a newly added member. */
  wipe(): void {
    rmSync(this.#data, { recursive: true, force: true })
    this.#isAdded = true
  }

  /** Moves the member's clock forward by `ms` milliseconds, or back if `ms` is negative. */
  moveClock(ms: number): void {
    this.#shim[0] = (this.#shim[0] ?? 0n) + BigInt(ms)
    this.#writeShim()
  }

  setDiskFull(isFull: boolean): void {
    this.#shim[1] = isFull ? 1n : 0n
    this.#writeShim()
  }

  #writeShim(): void {
    // Write in place, because the process has the file memory-mapped.
    const file = openSync(this.#shimFile, 'r+')
    writeSync(file, this.#shim, 0, this.#shim.byteLength, 0)
    closeSync(file)
  }

  /** Lists the member's processes and their states: R is running, S is sleeping, T is stopped. */
  get processes(): string {
    const stats = processTree(this.pid).map((pid) => readStat(String(pid)))
    return stats.map((stat) => `${stat?.name ?? 'gone'} ${stat?.state ?? ''}`).join(', ')
  }
}

export class Cluster implements ClusterUnderTest {
  readonly members: readonly Member[]
  readonly proxy: PeerProxy
  readonly program: Program
  readonly dir: string
  readonly #onExit = (): void => {
    for (const member of this.members) member.signal('SIGKILL')
  }

  private constructor(program: Program, dir: string, members: readonly Member[], proxy: PeerProxy) {
    this.program = program
    this.dir = dir
    this.members = members
    this.proxy = proxy
    process.once('exit', this.#onExit)
  }

  static async start(program: Program, dir: string, size: number): Promise<Cluster> {
    mkdirSync(dir, { recursive: true })
    const names = Array.from({ length: size }, (_, i) => `m${i + 1}`)
    const allPorts = await allocatePorts(...names)
    const initialMembers = allPorts.map(({ name, peer }) => `${name}=${urlAt(peer)}`).join()
    const members = allPorts.map(
      (ports) => new Member(program, dir, ports, ['--initial-cluster', initialMembers]),
    )
    return Cluster.#run(program, dir, members, allPorts)
  }

  static async #run(
    program: Program,
    dir: string,
    members: readonly Member[],
    allPorts: readonly MemberPorts[],
  ): Promise<Cluster> {
    const proxy = new PeerProxy()
    for (const [i, { name, peer, listen }] of allPorts.entries())
      await proxy.join(name, peer, listen, () => members[i]?.pid)
    const cluster = new Cluster(program, dir, members, proxy)
    for (const member of members) member.start()
    if ((await waitForHealth(members, START_MS)).length > 0) {
      await cluster.end()
      throw new Error(`the cluster failed to start: see ${dir}`)
    }
    return cluster
  }

  /** Starts a single-member cluster from a snapshot. */
  static async restore(program: Program, dir: string, file: string): Promise<Cluster> {
    mkdirSync(dir, { recursive: true })
    const allPorts = await allocatePorts('restored')
    const members = allPorts.map((ports) => {
      const flags = ['--initial-cluster', `${ports.name}=${urlAt(ports.peer)}`]
      return new Member(program, dir, ports, [...flags, ...program.restore(file, ports, dir)])
    })
    return Cluster.#run(program, dir, members, allPorts)
  }

  get endpoints(): readonly string[] {
    return this.members.map(({ url }) => url)
  }

  async end(): Promise<void> {
    await Promise.all(this.members.map((member) => member.kill()))
    this.proxy.end()
    process.off('exit', this.#onExit)
  }
}

function sendSignal(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(pid, signal)
  } catch {
    // The process has already exited.
  }
}

/** Returns the IDs of a process and all of its descendants. */
function processTree(root: number | undefined): readonly number[] {
  if (root === undefined) return []
  const parents = new Map<number, number>()
  for (const name of readdirSync('/proc')) {
    const stat = /^\d+$/.test(name) ? readStat(name) : undefined
    if (stat !== undefined) parents.set(Number(name), stat.parent)
  }
  const pids = [root]
  for (const pid of pids)
    for (const [child, parent] of parents) if (parent === pid) pids.push(child)
  return pids
}

interface Stat {
  readonly name: string
  readonly state: string
  readonly parent: number
}

/** Returns undefined if the process no longer exists. */
function readStat(pid: string): Stat | undefined {
  let stat: string
  try {
    stat = readFileSync(`/proc/${pid}/stat`, 'latin1')
  } catch {
    return undefined
  }
  const [, name = '', state = '', parent] = /^\d+ \((.*)\) (\S) (\d+)/s.exec(stat) ?? []
  return { name, state, parent: Number(parent) }
}

function isAlive(pid: number): boolean {
  const state = readStat(String(pid))?.state
  return state !== undefined && state !== 'Z'
}
