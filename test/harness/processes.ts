/** Starts the real server as a user would, with its own ports and data directory. */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process'
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { portSocket } from '../../packages/server/src/runtime/config.ts'

export const root = fileURLToPath(new URL('../..', import.meta.url).href)

/** Arguments for `node` that run the server from its sources, with the run's Worker bundles. */
export const SERVER = [
  '--conditions=@quorate/source',
  ...['--import', new URL('preload.ts', import.meta.url).href],
  'packages/server/src/main.ts',
]
const RESERVE_PORTS = ['--import', new URL('reserve-ports.ts', import.meta.url).href]

/** Lets a Node process skip type stripping and compilation, which are most of its startup time. */
export const COMPILE_CACHE = { NODE_COMPILE_CACHE: join(tmpdir(), 'node-compile-cache') }

export interface StartedProcess {
  readonly child: ChildProcess
  /** Returns everything that the process has printed so far. */
  readonly output: () => string
  readonly exited: Promise<number | null>
}

/**
 * Creates a temporary directory. When the test ends, every process that uses the directory is
 * killed and the directory is removed.
 */
export function temporaryDir(onFinished: (cleanUp: () => Promise<void>) => void): string {
  const dir = mkdtempSync(join(tmpdir(), 'quorate-test-'))
  onFinished(async () => {
    for (const { pid } of processesIn(dir)) kill(pid, 'SIGKILL')
    await waitFor(() => processesIn(dir).length === 0, 30_000)
    rmSync(dir, { recursive: true, force: true })
  })
  return dir
}

/**
 * Returns the path of workerd's Unix socket for `npm start --data-dir dir`. By connecting to this
 * socket directly, a test can set its client address with `cf-connecting-ip`, as Cloudflare would.
 * Requests through the proxy always carry the real address.
 */
export function workerdSocket(dir: string): string {
  return join(dir, 'run', portSocket('cluster'))
}

/**
 * Runs `npm start -- args`, without the default binding, which belongs to the whole machine. If
 * `direct` is true, it runs the same command without npm.
 */
export function start(
  args: readonly string[],
  { direct = false, env = {} }: { direct?: boolean; env?: Record<string, string> } = {},
): StartedProcess {
  return direct
    ? launch('node', [...RESERVE_PORTS, ...SERVER, 'cluster', '--no-service', ...args], env)
    : launch('npm', ['start', '--', '--no-service', ...args], env)
}

/** Runs a program in the repository's root, with `env` added to its environment. */
export function launch(
  command: string,
  args: readonly string[],
  env: Readonly<Record<string, string>> = {},
): StartedProcess {
  const child = spawn(command, args, {
    cwd: root,
    env: { ...envWithoutNpm(), ...COMPILE_CACHE, ...env },
    stdio: ['ignore', 'pipe', 'pipe'],
  })
  let output = ''
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding('utf8').on('data', (text: string) => (output += text))
  const exited = new Promise<number | null>((resolve) => child.once('close', resolve))
  return { child, output: () => output, exited }
}

/** Returns the environment without the variables of the enclosing npm script. */
function envWithoutNpm(): Record<string, string | undefined> {
  return Object.fromEntries(
    Object.entries(process.env).filter(
      ([name]) => !/^npm_|^(PORT|DATA_DIR|MEMBERS|REGIONS)$/i.test(name),
    ),
  )
}

/** Waits for the startup banner and returns the URL in it. */
export async function waitForUrl(started: StartedProcess): Promise<string> {
  await waitFor(
    () => /serves etcd's v3 API on/.test(started.output()) || started.child.exitCode !== null,
    60_000,
  )
  const url = /serves etcd's v3 API on (https?:\S+)/.exec(started.output())?.[1]
  if (url === undefined) throw new Error(`the server did not start:\n${started.output()}`)
  return url
}

export interface Process {
  readonly pid: number
  readonly args: string[]
}

/**
 * Returns the processes that use a data directory: npm, its shell, the launcher, the guard script
 * and workerd.
 */
export function processesIn(dir: string): Process[] {
  const all = existsSync('/proc/self') ? processesInProc() : processesFromPs()
  return all.filter(({ pid, args }) => pid !== process.pid && args.some((arg) => arg.includes(dir)))
}

/** Zombie processes are listed without arguments. */
function processesInProc(): Process[] {
  return readdirSync('/proc').flatMap((name) => {
    if (!/^\d+$/.test(name)) return []
    try {
      return { pid: Number(name), args: readFileSync(`/proc/${name}/cmdline`, 'utf8').split('\0') }
    } catch {
      // The process has exited in the meantime.
      return []
    }
  })
}

/**
 * Lists processes with `ps`, for macOS. An argument that contains a space is split into several
 * arguments.
 */
function processesFromPs(): Process[] {
  const lines = execFileSync('ps', ['-Aww', '-o', 'pid=', '-o', 'args='], { encoding: 'utf8' })
  return lines.split('\n').map((line) => {
    const [pid, ...args] = line.trim().split(/ +/)
    return { pid: Number(pid), args }
  })
}

const KINDS = {
  starter: (args: string[]) =>
    /node$/.test(args[0] ?? '') && args.some((arg) => arg.endsWith('main.ts')),
  guard: (args: string[]) => args.some((arg) => arg.endsWith('guard.sh')),
  workerd: (args: string[]) => /workerd$/.test(args[0] ?? '') && args.includes('serve'),
} as const

export function findPid(dir: string, kind: keyof typeof KINDS): number {
  const process = processesIn(dir).find(({ args }) => KINDS[kind](args))
  if (!process) throw new Error(`no ${kind} process is running in ${dir}`)
  return process.pid
}

export function kill(pid: number | undefined, signal: NodeJS.Signals): void {
  if (pid === undefined) throw new Error('no process to kill')
  try {
    process.kill(pid, signal)
  } catch (error) {
    if (!(error instanceof Error && 'code' in error && error.code === 'ESRCH')) throw error
  }
}

export async function waitFor(
  condition: () => boolean | Promise<boolean>,
  ms: number,
): Promise<boolean> {
  const end = performance.now() + ms
  for (;;) {
    if (await condition()) return true
    if (performance.now() >= end) return false
    await sleep(20)
  }
}

/** Posts JSON. Returns undefined if the request fails or times out. */
export async function post(
  url: string,
  body: unknown,
  ms = 2000,
): Promise<{ status: number; body: unknown } | undefined> {
  try {
    const response = await fetch(url, {
      method: 'POST',
      body: JSON.stringify(body),
      signal: AbortSignal.timeout(ms),
    })
    return { status: response.status, body: await response.json() }
  } catch {
    return undefined
  }
}
