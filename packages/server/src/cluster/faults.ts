/** Interactive fault injection for `--separate`, with terminal commands such as `k m2`. */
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
  /** The address of the member's API: a Unix socket or a TCP port. */
  readonly address: string
}

const HELP = `  k m2  kill a member      p m2  pause it      c m2  cut it off from its peers
  r     recover all        ?     show status
`
const STATES = { k: 'killed', p: 'paused', c: 'cut off' } as const
type Fault = keyof typeof STATES

/** The timeouts for electing a leader and for a single request, in milliseconds. */
const LEADER_TIMEOUT_MS = 15_000
const REQUEST_TIMEOUT_MS = 5000
/** How often the partition list is resent, because a restarted process loses it. */
const RESEND_MS = 500

/**
 * Reads fault commands from stdin until it ends. `processes` names every process. Unix socket paths
 * are relative to the working directory.
 */
export function readFaultCommands(
  members: readonly FaultyMember[],
  processes: readonly string[],
): void {
  const { stdin, stdout } = process
  if (stdin.isTTY && isInBackground()) return
  const print = (text: string) => void stdout.write(text)
  const faults = new Map<string, Fault>()
  const broadcastPartitions = () => {
    const partitioned = members
      .filter(({ name }) => faults.get(name) === 'c')
      .map(({ name }) => name)
    const send = (name: string) =>
      httpCall(`${UNIX}${insideSocket(name)}`, '/', partitioned).catch(() => undefined)
    for (const name of processes) void send(name)
  }
  setInterval(() => [...faults.values()].includes('c') && broadcastPartitions(), RESEND_MS).unref()

  const heal = ({ name, runtime, pid }: FaultyMember) => {
    const fault = faults.get(name)
    faults.delete(name)
    if (fault === 'k') runtime.revive()
    if (fault === 'p') signal(pid(), 'SIGCONT')
  }
  const inject = (member: FaultyMember, fault: Fault) => {
    // Ignore a kill or pause for a member that is already killed. The `heal` call below would
    // restart it.
    if (faults.get(member.name) === 'k' && fault !== 'c') return
    heal(member)
    faults.set(member.name, fault)
    if (fault === 'k') member.runtime.kill()
    if (fault === 'p') signal(member.pid(), 'SIGSTOP')
  }
  let bootstrapped: Promise<unknown> | undefined
  let reports = 0
  const report = async () => {
    const reportId = ++reports
    const states = members.map(({ name, region }) => {
      const fault = faults.get(name)
      return `  ${name.padEnd(8)}${region.padEnd(10)}${fault ? STATES[fault] : 'up'}\n`
    })
    print(`\n${states.join('')}\n`)
    const healthy = members.filter(({ name }) => !faults.has(name))
    if (healthy.length <= members.length / 2) {
      const count = `no quorum (${healthy.length} of ${members.length} members are up)`
      return print(` ${count}: only serializable reads are served\n\n`)
    }
    const leader = await findLeader(healthy, () => reportId !== reports)
    if (leader !== undefined) print(` ${leader} is the leader\n\n`)
  }

  if (stdin.isTTY)
    print(`\nTo simulate the loss of a region, type a command and press Enter:\n\n${HELP}\n`)
  const lines = createInterface({ input: stdin })
  lines.on('line', async (line) => {
    const [verb = '', ...names] = line.trim().split(/[\s,]+/)
    const chosen = members.filter(({ name }) => names.includes(name))
    // The first call bootstraps the cluster, which requires all members.
    if (verb in STATES) {
      bootstrapped ??= wake(members[0])
      await bootstrapped
    }
    if (verb === 'r' && names.length === 0) members.forEach(heal)
    else if (verb in STATES && chosen.length === names.length && names.length > 0)
      for (const member of chosen) inject(member, verb as Fault)
    else if (verb !== '?') {
      if (verb !== '') print(`${HELP}  members: ${members.map(({ name }) => name).join(' ')}\n`)
      return
    }
    broadcastPartitions()
    await report()
  })
}

/**
 * Reports whether this process is a background job. A background job is suspended if it reads from
 * the terminal.
 */
function isInBackground(): boolean {
  const { stdout } = spawnSync('ps', ['-o', 'pgid=,tpgid=', '-p', String(process.pid)])
  const [group, foreground] = String(stdout ?? '')
    .trim()
    .split(/\s+/)
  return foreground !== undefined && group !== foreground
}

function signal(pid: number | undefined, name: NodeJS.Signals): void {
  try {
    if (pid !== undefined) process.kill(pid, name)
  } catch {
    // The process has exited, and its replacement is not paused.
  }
}

/**
 * Returns the name of the leader. Returns undefined on timeout, if authentication is required, or
 * if `isCanceled` returns true.
 */
async function findLeader(
  members: readonly FaultyMember[],
  isCanceled: () => boolean,
): Promise<string | undefined> {
  const end = performance.now() + LEADER_TIMEOUT_MS
  // Sleeping members elect a leader only when a request needs a quorum.
  for (const member of members) void wake(member)
  while (performance.now() < end && !isCanceled()) {
    const statuses = await Promise.all(members.map(({ address }) => status(address)))
    const index = statuses.findIndex(
      (reply) => reply?.leader !== undefined && reply.leader === reply.self,
    )
    if (isCanceled()) return undefined
    if (index >= 0) return members[index]?.name
    if (statuses.some((reply) => reply?.isDenied)) return undefined
    await sleep(100)
  }
  return undefined
}

function wake(member: FaultyMember | undefined): Promise<unknown> {
  return httpCall(member?.address ?? '', '/health').catch(() => undefined)
}

async function status(address: string) {
  try {
    const response = JSON.parse(await httpCall(address, '/v3/maintenance/status', {}))
    return {
      leader: response.leader as string | undefined,
      self: response.header?.member_id as string | undefined,
      isDenied: response.code === 16 || response.code === 7,
    }
  } catch {
    return undefined
  }
}

function httpCall(address: string, path: string, body?: unknown): Promise<string> {
  const [host, port] = address.split(':')
  const target = address.startsWith(UNIX)
    ? { socketPath: address.slice(UNIX.length) }
    : { host, port }
  const method = body === undefined ? 'GET' : 'POST'
  const options = { ...target, path, method, signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS) }
  return new Promise((resolve, reject) => {
    request(options, (response) => text(response).then(resolve, reject))
      .on('error', reject)
      .end(body && JSON.stringify(body))
  })
}
