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
import { stateOf } from './api.ts'
import { Wire } from './wire.ts'

const LOOK_MS = 50
const START_MS = 60_000

export interface Program {
  readonly name: 'quorate' | 'etcd'
  /** The command that starts a member. etcd's flags are appended to it. */
  readonly command: readonly string[]
  /** Whether the program runs with shim.c, which injects clock skew and a full disk. */
  readonly hasShim: boolean
  /** Returns the flags that start a new single-member cluster from a snapshot. */
  readonly restore: (file: string, place: Place, dir: string) => readonly string[]
}

/**
 * A member's name and ports. Other members connect to the fault-injecting proxy on `peer`, which
 * forwards to `listen`.
 */
export interface Place {
  readonly name: string
  readonly client: number
  readonly peer: number
  readonly listen: number
}

async function placesOf(...names: string[]): Promise<Place[]> {
  const ports = await freePorts(3 * names.length)
  return names.map((name, i) => {
    const [client = 0, peer = 0, listen = 0] = ports.slice(3 * i)
    return { name, client, peer, listen }
  })
}

export const urlAt = (port: number): string => `http://127.0.0.1:${port}`

/** One member, whether or not its processes are running. */
export class Member {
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
    { name, client, peer, listen }: Place,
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
    for (const pid of familyOf(this.pid)) tell(pid, signal)
  }

  /** Kills the member and resolves once all of its processes have exited. */
  async kill(): Promise<void> {
    const family = familyOf(this.pid)
    this.signal('SIGKILL')
    while (family.some(isAlive)) await sleep(LOOK_MS)
  }

  /** Shuts the member down gracefully and resolves once it has exited. */
  async stop(): Promise<void> {
    const family = familyOf(this.pid)
    this.#child?.kill('SIGTERM')
    while (family.some(isAlive)) await sleep(LOOK_MS)
  }

  /** Kills only workerd, which Quorate's supervisor then restarts. */
  killRuntime(): void {
    for (const pid of familyOf(this.pid))
      if (statOf(String(pid))?.name === 'workerd') tell(pid, 'SIGKILL')
  }

  /** Deletes the member's data. On its next start it joins as a newly added member. */
  wipe(): void {
    rmSync(this.#data, { recursive: true, force: true })
    this.#isAdded = true
  }

  /** Moves the member's clock forward by `ms` milliseconds, or back if `ms` is negative. */
  moveClock(ms: number): void {
    this.#shim[0] = (this.#shim[0] ?? 0n) + BigInt(ms)
    this.#tellShim()
  }

  setDiskFull(isFull: boolean): void {
    this.#shim[1] = isFull ? 1n : 0n
    this.#tellShim()
  }

  #tellShim(): void {
    // Write in place, because the process has the file memory-mapped.
    const file = openSync(this.#shimFile, 'r+')
    writeSync(file, this.#shim, 0, this.#shim.byteLength, 0)
    closeSync(file)
  }

  /** Lists the member's processes and their states: R is running, S is sleeping, T is stopped. */
  get processes(): string {
    const all = familyOf(this.pid).map((pid) => statOf(String(pid)))
    return all.map((stat) => `${stat?.name ?? 'gone'} ${stat?.state ?? ''}`).join(', ')
  }

  /** Reports whether the member can serve a linearizable read. */
  async isWell(ms: number): Promise<boolean> {
    return stateOf(this.url, ms).then(
      () => true,
      () => false,
    )
  }
}

export class Cluster {
  readonly members: readonly Member[]
  readonly wire: Wire
  readonly program: Program
  /** The directory for the members' data and logs. */
  readonly dir: string
  readonly #onExit = (): void => {
    for (const member of this.members) member.signal('SIGKILL')
  }

  private constructor(program: Program, dir: string, members: readonly Member[], wire: Wire) {
    this.program = program
    this.dir = dir
    this.members = members
    this.wire = wire
    process.once('exit', this.#onExit)
  }

  static async start(program: Program, dir: string, size: number): Promise<Cluster> {
    mkdirSync(dir, { recursive: true })
    const names = Array.from({ length: size }, (_, i) => `m${i + 1}`)
    const places = await placesOf(...names)
    const initialMembers = places.map(({ name, peer }) => `${name}=${urlAt(peer)}`).join()
    const members = places.map(
      (place) => new Member(program, dir, place, ['--initial-cluster', initialMembers]),
    )
    return Cluster.#run(program, dir, members, places)
  }

  static async #run(
    program: Program,
    dir: string,
    members: readonly Member[],
    places: readonly Place[],
  ): Promise<Cluster> {
    const wire = new Wire()
    for (const [i, { name, peer, listen }] of places.entries())
      await wire.join(name, peer, listen, () => members[i]?.pid)
    const all = new Cluster(program, dir, members, wire)
    for (const member of members) member.start()
    if ((await all.ill(START_MS)).length > 0) {
      await all.end()
      throw new Error(`the cluster failed to start: see ${dir}`)
    }
    return all
  }

  /** Starts a single-member cluster from a snapshot. */
  static async restore(program: Program, dir: string, file: string): Promise<Cluster> {
    mkdirSync(dir, { recursive: true })
    const places = await placesOf('restored')
    const members = places.map((place) => {
      const flags = ['--initial-cluster', `${place.name}=${urlAt(place.peer)}`]
      return new Member(program, dir, place, [...flags, ...program.restore(file, place, dir)])
    })
    return Cluster.#run(program, dir, members, places)
  }

  /** Waits up to `ms` for all members to become healthy, and returns those that did not. */
  async ill(ms: number): Promise<readonly Member[]> {
    const end = performance.now() + ms
    const ill = new Set(this.members)
    const wait = async (member: Member): Promise<void> => {
      while (!(await member.isWell(1000))) {
        if (performance.now() > end) return
        await sleep(LOOK_MS)
      }
      ill.delete(member)
    }
    await Promise.all(this.members.map(wait))
    return [...ill]
  }

  async end(): Promise<void> {
    await Promise.all(this.members.map((member) => member.kill()))
    this.wire.end()
    process.off('exit', this.#onExit)
  }
}

function tell(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(pid, signal)
  } catch {
    // The process has already exited.
  }
}

/** Returns the IDs of a process and all of its descendants. */
function familyOf(root: number | undefined): readonly number[] {
  if (root === undefined) return []
  const parents = new Map<number, number>()
  for (const name of readdirSync('/proc')) {
    const stat = /^\d+$/.test(name) ? statOf(name) : undefined
    if (stat !== undefined) parents.set(Number(name), stat.parent)
  }
  const family = [root]
  for (const pid of family)
    for (const [child, parent] of parents) if (parent === pid) family.push(child)
  return family
}

interface Stat {
  readonly name: string
  readonly state: string
  readonly parent: number
}

/** Returns undefined if the process no longer exists. */
function statOf(pid: string): Stat | undefined {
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
  const state = statOf(String(pid))?.state
  return state !== undefined && state !== 'Z'
}
