/** Runs workerd under guard.sh, and restarts it when it exits. */
import { type ChildProcess, spawn } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { rmSync } from 'node:fs'
import { dirname } from 'node:path'
import { createInterface } from 'node:readline'
import type { Readable } from 'node:stream'
import { fileURLToPath } from 'node:url'
import type { TcpRoute } from '@quorate/grpc'
import { BACKUPS_SERVICE, DATA_SERVICE, WATCH_HEADER, WATCH_KEY, WATCH_SOCKET } from './config.ts'

export interface RuntimeOptions {
  /** The name of the process in log messages. */
  readonly name: string
  /** The path of the workerd binary. */
  readonly binary: string
  /** Whether to restart workerd when it exits. */
  readonly autoRestart: boolean
  readonly configFile: string
  /** Whether the configuration uses workerd's experimental features. */
  readonly experimental?: boolean
  /** The paths of workerd's Unix sockets, which must be removed before each start. */
  readonly socketFiles: readonly string[]
  readonly dataPath: string
  /** The directory for backups. */
  readonly backupsPath: string
  readonly lock: number
  readonly sockets: readonly string[]
  /** The environment variables passed to workerd. */
  readonly env: Readonly<Record<string, string>>
  /**
   * Called before each start of workerd, and returns additional environment variables. `exitCode`
   * is the exit code of the previous workerd process. It is null on the first start, or if that
   * process was killed.
   */
  readonly beforeStart?: (exitCode: number | null) => Readonly<Record<string, string>>
  /** Receives workerd's output and messages about its state, one line at a time. */
  readonly log: (line: string) => void
  /** Called with workerd's PID after each start or restart. */
  readonly onStart: (pid: number) => void
}

/** How long a start may take before it counts as failed. */
const START_MS = 30_000
/**
 * If workerd ran for at least this many milliseconds, it is restarted immediately. The first two
 * early exits in a row also get an immediate restart. After that, the delay doubles each time, up
 * to one second. This way, a killed process recovers quickly and a crash loop does not use up the
 * CPU.
 */
const STABLE_MS = 1000
const IMMEDIATE_RESTARTS = 2
const FIRST_WAIT_MS = 50
const MAX_WAIT_MS = 1000
/** The exit code that a shell reports for a process that got SIGKILL. */
const KILLED = 137

/** One run of workerd. */
interface Incarnation {
  readonly guard: ChildProcess
  /** Resolves to true when workerd is listening, or to false if it fails to start. */
  readonly ready: Promise<boolean>
  /** Resolves when both the guard and workerd have exited. */
  readonly exited: Promise<void>
  /** The watch socket. `port` is null unless workerd is listening. Each run has a new key. */
  readonly watch: { port: number | null; readonly key: string }
}

/** Supervises the workerd process that serves a data directory. */
export class Runtime {
  readonly #options: RuntimeOptions
  #incarnation: Incarnation | undefined
  #stopping = false
  #isRestarting = false
  /** Set by `kill`, and resolved when workerd may be restarted. */
  #held: PromiseWithResolvers<void> | undefined
  #finished: Promise<void> = Promise.resolve()

  constructor(options: RuntimeOptions) {
    this.#options = options
  }

  /**
   * Starts workerd, and restarts it whenever it exits. Resolves to false if the first start fails.
   */
  async start(): Promise<boolean> {
    const incarnation = this.#spawn()
    if (!(await incarnation.ready)) {
      await incarnation.exited
      return false
    }
    this.#finished = this.#keepAlive(incarnation)
    return true
  }

  serves(socket: string): boolean {
    return this.#options.sockets.includes(socket)
  }

  /** Returns the route to the watch socket for the named port, or null while workerd is down. */
  watchRoute(name: string): TcpRoute | null {
    const { port = null, key } = this.#incarnation?.watch ?? {}
    return port === null ? null : { port, headers: { [WATCH_HEADER]: `${key} ${name}` } }
  }

  /** Kills workerd. It is not restarted until {@link revive} is called. */
  kill(): void {
    this.#held ??= Promise.withResolvers()
    if (this.#incarnation) terminate(this.#incarnation)
  }

  /** Replaces workerd with a new process, even if automatic restarts are off. */
  restart(): void {
    this.#isRestarting = true
    if (this.#incarnation) terminate(this.#incarnation)
  }

  revive(): void {
    this.#held?.resolve()
    this.#held = undefined
  }

  async stop(): Promise<void> {
    this.#stopping = true
    this.revive()
    if (this.#incarnation) terminate(this.#incarnation)
    await this.#incarnation?.exited
    await this.#finished
  }

  #spawn(): Incarnation {
    const { env, beforeStart } = this.#options
    // The guard exits with workerd's code.
    const code = this.#incarnation?.guard.exitCode ?? null
    const extraEnv = beforeStart?.(code === KILLED ? null : code)
    const incarnation = spawnWorkerd({ ...this.#options, env: { ...env, ...extraEnv } })
    this.#incarnation = incarnation
    return incarnation
  }

  async #keepAlive(first: Incarnation): Promise<void> {
    let incarnation = first
    let earlyExits = 0
    for (;;) {
      const startedAt = performance.now()
      const served = await incarnation.ready
      await incarnation.exited
      const isRequested = this.#held !== undefined || this.#isRestarting
      this.#isRestarting = false
      await this.#held?.promise
      if (this.#stopping) return
      const { name, autoRestart, log } = this.#options
      if (isRequested) {
        incarnation = this.#spawn()
        continue
      }
      if (!autoRestart) {
        log(`${name} exited and will not be restarted`)
        return
      }
      const uptimeMs = performance.now() - startedAt
      earlyExits = served && uptimeMs >= STABLE_MS ? 0 : earlyExits + 1
      const wait =
        earlyExits <= IMMEDIATE_RESTARTS
          ? 0
          : Math.min(FIRST_WAIT_MS * 2 ** (earlyExits - IMMEDIATE_RESTARTS - 1), MAX_WAIT_MS)
      const after = `after ${(uptimeMs / 1000).toFixed(1)} s`
      log(`${name} exited ${after}; restarting ${wait === 0 ? 'now' : `in ${wait / 1000} s`}`)
      if (wait > 0) await new Promise((resolve) => setTimeout(resolve, wait))
      if (this.#stopping) return
      const restartedAt = performance.now()
      incarnation = this.#spawn()
      if (await incarnation.ready)
        log(`${name} restarted (${Math.round(performance.now() - restartedAt)} ms)`)
    }
  }
}

function terminate(incarnation: Incarnation): void {
  incarnation.guard.stdin?.end()
}

function spawnWorkerd({
  name,
  binary,
  configFile,
  experimental,
  socketFiles,
  dataPath,
  backupsPath,
  lock,
  sockets,
  env,
  log,
  onStart,
}: RuntimeOptions): Incarnation {
  for (const file of socketFiles) rmSync(file, { force: true })
  const args = ['serve', '--control-fd=3', `--directory-path=${DATA_SERVICE}=${dataPath}`]
  if (experimental) args.push('--experimental')
  args.push(`--directory-path=${BACKUPS_SERVICE}=${backupsPath}`, configFile)
  const watch: Incarnation['watch'] = { port: null, key: randomBytes(32).toString('hex') }
  // Detach the child so that Ctrl-C reaches only this process, which can then shut down gracefully.
  const guard = spawn(
    '/bin/sh',
    [fileURLToPath(new URL('guard.sh', import.meta.url)), binary, ...args],
    {
      stdio: ['pipe', 'pipe', 'pipe', 'pipe', lock],
      detached: true,
      // Socket paths are relative to this directory, because they are limited to 107 bytes.
      cwd: dirname(configFile),
      env: { PATH: process.env.PATH, TZ: 'UTC', ...env, [WATCH_KEY]: watch.key },
    },
  )
  let child: number | undefined
  const waiting = new Set(sockets)
  const ready = Promise.withResolvers<boolean>()
  const control = createInterface({ input: guard.stdio[3] as Readable })
  control.on('line', (line) => {
    const event: { event?: string; pid?: number; socket?: string; port?: number } = JSON.parse(line)
    if (event.event === 'child' && event.pid !== undefined) {
      child = event.pid
      onStart(child)
    }
    if (event.event === 'listen' && event.socket !== undefined) waiting.delete(event.socket)
    if (event.socket === WATCH_SOCKET.name) watch.port = event.port ?? null
    if (waiting.size === 0) ready.resolve(true)
  })
  // Forget the port when workerd exits, because another process may take it immediately.
  control.once('close', () => (watch.port = null))
  const gone = Promise.all([
    pipeLines(guard.stdout, log),
    pipeLines(guard.stderr, log),
    exited(guard),
  ]).then(() => undefined)
  // If either the guard or workerd exits, end the other.
  guard.stdin?.on('error', () => {})
  guard.stdout?.once('end', () => guard.stdin?.end())
  guard.once('exit', () => {
    if (child !== undefined && !guard.stdout?.readableEnded) kill(child)
  })
  guard.once('error', (error) => log(`cannot start the guard process of ${name}: ${error.message}`))
  const timeout = setTimeout(() => {
    log(`${name} did not start within ${START_MS / 1000} s`)
    guard.stdin?.end()
  }, START_MS)
  void gone.then(() => ready.resolve(false))
  void ready.promise.then(() => clearTimeout(timeout))
  return { guard, ready: ready.promise, exited: gone, watch }
}

function pipeLines(stream: Readable | null, log: (line: string) => void): Promise<void> {
  return new Promise((resolve) => {
    if (!stream) return resolve()
    createInterface({ input: stream }).on('line', log)
    stream.once('close', () => resolve())
  })
}

function exited(child: ChildProcess): Promise<void> {
  return new Promise((resolve) => {
    child.once('exit', () => resolve())
    child.once('error', () => resolve())
  })
}

function kill(pid: number): void {
  try {
    process.kill(pid, 'SIGKILL')
  } catch {
    // The process has already exited.
  }
}
