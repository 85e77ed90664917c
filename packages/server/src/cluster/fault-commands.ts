/** The two sources of fault commands: the terminal, and a Unix socket for scripts and tests. */
import { spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { rmSync } from 'node:fs'
import { createServer } from 'node:http'
import { createInterface } from 'node:readline'
import { text } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import { CommandError, type Faults, type FaultyMember, httpCall, wake } from './faults.ts'
import { FAULTS_SOCKET } from './processes.ts'

const LEADER_TIMEOUT_MS = 15_000
const MAX_COMMAND_BYTES = 1024

/**
 * Serves commands on a Unix socket in the working directory, which only the owner of the data
 * directory can access. A request's body is one command. The response lists the members' faults.
 */
export async function serveFaultCommands(faults: Faults): Promise<void> {
  const server = createServer(async (request, response) => {
    try {
      if (!(Number(request.headers['content-length']) <= MAX_COMMAND_BYTES))
        throw new CommandError(`post a command of at most ${MAX_COMMAND_BYTES} bytes`)
      await faults.execute(await text(request))
      response.end(faults.describe())
    } catch (error) {
      const message = error instanceof Error ? error.message : error
      response.writeHead(error instanceof CommandError ? 400 : 500).end(`${message}\n`)
    }
  })
  rmSync(FAULTS_SOCKET, { force: true })
  await once(server.listen(FAULTS_SOCKET).unref(), 'listening')
}

/** Reads commands from stdin until it ends. */
export function readFaultCommands(faults: Faults): void {
  const { stdin, stdout } = process
  if (stdin.isTTY && isInBackground()) return
  const print = (text: string) => void stdout.write(text)
  let reports = 0
  const report = async () => {
    const reportId = ++reports
    const { members } = faults
    print(`\n${faults.describe()}\n`)
    const healthy = members.filter(({ name }) => !faults.isDown(name))
    if (healthy.length <= members.length / 2) {
      const count = `no quorum (${healthy.length} of ${members.length} members are up)`
      return print(` ${count}: only serializable reads are served\n\n`)
    }
    const leader = await findLeader(healthy, () => reportId !== reports)
    if (leader !== undefined) print(` ${leader} is the leader\n\n`)
  }

  if (stdin.isTTY)
    print(`\nTo simulate the loss of a region, type a command and press Enter:\n\n${faults.help}\n`)
  createInterface({ input: stdin }).on('line', async (line) => {
    if (line.trim() === '') return
    try {
      await faults.execute(line)
    } catch (error) {
      if (!(error instanceof CommandError)) throw error
      return print(`${error.message}\n\n${faults.help}`)
    }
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
