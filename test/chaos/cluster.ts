/** A cluster whose members have machines of their own, as far as one machine has several. */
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
  /** How a member is started: flags of etcd's come behind. */
  readonly command: readonly string[]
  /** Its clock can be put wrong, and its disk made full: shim.c. */
  readonly hasShim: boolean
  /** Flags by which a new cluster of one member begins with a snapshot. */
  readonly restore: (file: string, place: Place, dir: string) => readonly string[]
}

/** Ports of a member: what the others are told to call is the wire, which calls where it listens. */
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

/** One member, dead or alive. */
export class Member {
  readonly name: string
  readonly url: string
  readonly peerURL: string
  readonly #command: readonly string[]
  readonly #data: string
  readonly #log: string
  /** What its shim reads. */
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

  /** All its processes at once, as if its machine were. */
  signal(signal: NodeJS.Signals): void {
    for (const pid of familyOf(this.pid)) tell(pid, signal)
  }

  /** Resolves when nothing of it is left. */
  async kill(): Promise<void> {
    const family = familyOf(this.pid)
    this.signal('SIGKILL')
    while (family.some(isAlive)) await sleep(LOOK_MS)
  }

  /** Asks it to end, and resolves when it has. */
  async stop(): Promise<void> {
    const family = familyOf(this.pid)
    this.#child?.kill('SIGTERM')
    while (family.some(isAlive)) await sleep(LOOK_MS)
  }

  /** Of Quorate, workerd alone, which its starter starts again. */
  killRuntime(): void {
    for (const pid of familyOf(this.pid))
      if (statOf(String(pid))?.name === 'workerd') tell(pid, 'SIGKILL')
  }

  /** Its disk is lost; it will start as one that is added to a cluster. */
  wipe(): void {
    rmSync(this.#data, { recursive: true, force: true })
    this.#isAdded = true
  }

  /** Puts its clock forward by so many milliseconds, or back. */
  moveClock(ms: number): void {
    this.#shim[0] = (this.#shim[0] ?? 0n) + BigInt(ms)
    this.#tellShim()
  }

  setDiskFull(isFull: boolean): void {
    this.#shim[1] = isFull ? 1n : 0n
    this.#tellShim()
  }

  #tellShim(): void {
    // In place: it is mapped into the process.
    const file = openSync(this.#shimFile, 'r+')
    writeSync(file, this.#shim, 0, this.#shim.byteLength, 0)
    closeSync(file)
  }

  /** Its processes, and what each is about: R runs, S waits, T was stopped. */
  get processes(): string {
    const all = familyOf(this.pid).map((pid) => statOf(String(pid)))
    return all.map((stat) => `${stat?.name ?? 'gone'} ${stat?.state ?? ''}`).join(', ')
  }

  /** Whether it answers, and has asked a majority. */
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
  /** Where its members have their data and write their logs. */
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
      throw new Error(`the cluster does not start: see ${dir}`)
    }
    return all
  }

  /** A cluster of one, which begins with a snapshot. */
  static async restore(program: Program, dir: string, file: string): Promise<Cluster> {
    mkdirSync(dir, { recursive: true })
    const places = await placesOf('restored')
    const members = places.map((place) => {
      const flags = ['--initial-cluster', `${place.name}=${urlAt(place.peer)}`]
      return new Member(program, dir, place, [...flags, ...program.restore(file, place, dir)])
    })
    return Cluster.#run(program, dir, members, places)
  }

  /** Waits until all members serve; those that don't. */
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
    // It ended by itself.
  }
}

/** A process and all that it has started, which did too. */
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

/** undefined: there is no such process any more. */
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
