/** What a person at the terminal may do to members that have processes of their own: `k m2`. */
import { spawnSync } from 'node:child_process'
import { request } from 'node:http'
import { createInterface } from 'node:readline'
import { text } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import { insideSocket, UNIX } from '../runtime/config.ts'
import type { Runtime } from '../runtime/runtime.ts'
import type { InitialMember } from './data.ts'

export interface FaultyMember extends InitialMember {
  readonly runtime: Runtime
  readonly pid: () => number | undefined
  /** Where its API answers: a socket's file or a port. */
  readonly address: string
}

const HELP = `  k m2  kills a member     p m2  pauses it     c m2  cuts it off from the others
  r     all well again     ?     how are they      (then Enter)
`
const STATES = { k: 'killed', p: 'paused', c: 'cut off' } as const
type Fault = keyof typeof STATES

/** How long the others may take to find a leader, and one of them to say who it is. */
const LEADER_MS = 15_000
const RESPONSE_MS = 5000
/** A process that dies meanwhile forgets who is cut off. */
const REMIND_MS = 500

/**
 * Reads commands from stdin until its end. Sockets' files are looked for in the working directory.
 * `processes`: the names of all that there are.
 */
export function offerFaults(members: readonly FaultyMember[], processes: readonly string[]): void {
  const { stdin, stdout } = process
  if (stdin.isTTY && isInBackground()) return
  const print = (text: string) => void stdout.write(text)
  const faults = new Map<string, Fault>()
  const tellAll = () => {
    const cut = members.filter(({ name }) => faults.get(name) === 'c').map(({ name }) => name)
    const tell = (name: string) =>
      ask(`${UNIX}${insideSocket(name)}`, '/', cut).catch(() => undefined)
    for (const name of processes) void tell(name)
  }
  setInterval(() => [...faults.values()].includes('c') && tellAll(), REMIND_MS).unref()

  const heal = ({ name, runtime, pid }: FaultyMember) => {
    const fault = faults.get(name)
    faults.delete(name)
    if (fault === 'k') runtime.revive()
    if (fault === 'p') signal(pid(), 'SIGCONT')
  }
  const harm = (member: FaultyMember, fault: Fault) => {
    // Who is dead can neither die nor pause: to heal it first would only bring it back.
    if (faults.get(member.name) === 'k' && fault !== 'c') return
    heal(member)
    faults.set(member.name, fault)
    if (fault === 'k') member.runtime.kill()
    if (fault === 'p') signal(member.pid(), 'SIGSTOP')
  }
  let made: Promise<unknown> | undefined
  let reports = 0
  const report = async () => {
    const own = ++reports
    const states = members.map(({ name, region }) => {
      const fault = faults.get(name)
      return `  ${name.padEnd(8)}${region.padEnd(10)}${fault ? STATES[fault] : 'well'}\n`
    })
    print(`\n${states.join('')}\n`)
    const well = members.filter(({ name }) => !faults.has(name))
    if (well.length <= members.length / 2) {
      const count = `${well.length} of ${members.length} members is no majority`
      return print(`  ${count}: nothing but serializable reads is answered\n\n`)
    }
    const leader = await leaderOf(well, () => own !== reports)
    if (leader !== undefined) print(`  ${leader} leads\n\n`)
  }

  if (stdin.isTTY) print(`\nSee what a lost region does:\n\n${HELP}\n`)
  const lines = createInterface({ input: stdin })
  lines.on('line', async (line) => {
    const [verb = '', ...names] = line.trim().split(/[\s,]+/)
    const chosen = members.filter(({ name }) => names.includes(name))
    // The first call of all makes the cluster, and needs every member for that.
    if (verb in STATES) {
      made ??= wake(members[0])
      await made
    }
    if (verb === 'r' && names.length === 0) members.forEach(heal)
    else if (verb in STATES && chosen.length === names.length && names.length > 0)
      for (const member of chosen) harm(member, verb as Fault)
    else if (verb !== '?') {
      if (verb !== '') print(`${HELP}  members: ${members.map(({ name }) => name).join(' ')}\n`)
      return
    }
    tellAll()
    await report()
  })
}

/** A job in the background that reads from its terminal is stopped. */
function isInBackground(): boolean {
  const { stdout } = spawnSync('ps', ['-o', 'pgid=,tpgid=', '-p', String(process.pid)])
  const [own, foreground] = String(stdout ?? '')
    .trim()
    .split(/\s+/)
  return foreground !== undefined && own !== foreground
}

function signal(pid: number | undefined, name: NodeJS.Signals): void {
  try {
    if (pid !== undefined) process.kill(pid, name)
  } catch {
    // It is gone: what starts in its place is well.
  }
}

/** Undefined: nobody leads for long, or they don't tell strangers, or nobody asks any more. */
async function leaderOf(
  members: readonly FaultyMember[],
  isOver: () => boolean,
): Promise<string | undefined> {
  const end = performance.now() + LEADER_MS
  // Members that sleep look for a leader once somebody wants to know more than one of them can say.
  for (const member of members) void wake(member)
  while (performance.now() < end && !isOver()) {
    const says = await Promise.all(members.map(({ address }) => status(address)))
    const index = says.findIndex((one) => one?.leader !== undefined && one.leader === one.self)
    if (isOver()) return undefined
    if (index >= 0) return members[index]?.name
    if (says.some((one) => one?.refused)) return undefined
    await sleep(100)
  }
  return undefined
}

function wake(member: FaultyMember | undefined): Promise<unknown> {
  return ask(member?.address ?? '', '/health').catch(() => undefined)
}

async function status(address: string) {
  try {
    const response = JSON.parse(await ask(address, '/v3/maintenance/status', {}))
    return {
      leader: response.leader as string | undefined,
      self: response.header?.member_id as string | undefined,
      refused: response.code === 16 || response.code === 7,
    }
  } catch {
    return undefined
  }
}

function ask(address: string, path: string, body?: unknown): Promise<string> {
  const [host, port] = address.split(':')
  const where = address.startsWith(UNIX)
    ? { socketPath: address.slice(UNIX.length) }
    : { host, port }
  const method = body === undefined ? 'GET' : 'POST'
  const options = { ...where, path, method, signal: AbortSignal.timeout(RESPONSE_MS) }
  return new Promise((resolve, reject) => {
    request(options, (response) => text(response).then(resolve, reject))
      .on('error', reject)
      .end(body && JSON.stringify(body))
  })
}
