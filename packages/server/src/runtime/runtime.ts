/** Runs workerd under guard.sh, and restarts it when it exits. */
import { type ChildProcess, spawn } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { rmSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname } from 'node:path'
import { createInterface } from 'node:readline'
import type { Readable } from 'node:stream'
import { fileURLToPath } from 'node:url'
import type { TcpRoute } from '@quorate/grpc'
import { BACKUPS_SERVICE, DATA_SERVICE, WATCH_HEADER, WATCH_KEY, WATCH_SOCKET } from './config.ts'

export interface RuntimeOptions {
  /** The name of the process in log messages. */
  readonly name: string
  /** Whether to restart workerd when it exits. */
  readonly keptAlive: boolean
  readonly configFile: string
  /** Its Unix sockets, which must be removed before each start. */
  readonly socketFiles: readonly string[]
  readonly dataPath: string
  /** The directory for backups. */
  readonly backupsPath: string
  readonly lock: number
  readonly sockets: readonly string[]
  /** The environment variables passed to workerd. */
  readonly env: Readonly<Record<string, string>>
  /**
   * Called before each start of workerd; returns more environment variables. `exitCode` is that of
   * the previous workerd, or null if there was none or it was killed.
   */
  readonly beforeStart?: (exitCode: number | null) => Readonly<Record<string, string>>
  /** Receives workerd's output and messages about its state, one line at a time. */
  readonly log: (line: string) => void
  /** Called with workerd's PID after each start or restart. */
  readonly onBegin: (pid: number) => void
}

/** How long a start may take before it counts as failed. */
const START_MS = 30_000
/**
 * A workerd that ran for this many milliseconds is restarted immediately. So are the first two that
 * exit sooner. After that the delay doubles, up to a second, so that a killed process recovers
 * quickly and a crash loop does not use up the CPU.
 */
const SETTLED_MS = 1000
const FREE_DEATHS = 2
const FIRST_WAIT_MS = 50
const LONGEST_WAIT_MS = 1000
/** The exit code that a shell reports for a process that got SIGKILL. */
const KILLED = 137

/** One run of workerd. */
interface Incarnation {
  readonly guard: ChildProcess
  /** Resolves to true when workerd is listening, or to false if it fails to start. */
  readonly ready: Promise<boolean>
  /** Resolves when both the guard and workerd have exited. */
  readonly gone: Promise<void>
  /** The watch socket. `port` is null unless workerd is listening. Each run has a new key. */
  readonly watch: { port: number | null; readonly key: string }
}

/** Supervises the workerd process that serves a data directory. */
export class Runtime {
  readonly #options: RuntimeOptions
  #incarnation: Incarnation | undefined
  #stopping = false
  /** Set by `kill`, and resolved when workerd may be restarted. */
  #held: PromiseWithResolvers<void> | undefined
  #finished: Promise<void> = Promise.resolve()

  constructor(options: RuntimeOptions) {
    this.#options = options
  }

  /** Starts workerd and restarts it from then on. Resolves to false if the first start fails. */
  async start(): Promise<boolean> {
    const incarnation = this.#begin()
    if (!(await incarnation.ready)) {
      await incarnation.gone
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

  /** Kills workerd, which stays dead until {@link revive}. */
  kill(): void {
    this.#held ??= Promise.withResolvers()
    if (this.#incarnation) end(this.#incarnation)
  }

  revive(): void {
    this.#held?.resolve()
    this.#held = undefined
  }

  async stop(): Promise<void> {
    this.#stopping = true
    this.revive()
    if (this.#incarnation) end(this.#incarnation)
    await this.#incarnation?.gone
    await this.#finished
  }

  #begin(): Incarnation {
    const { env, beforeStart } = this.#options
    // The guard exits with workerd's code.
    const code = this.#incarnation?.guard.exitCode ?? null
    const more = beforeStart?.(code === KILLED ? null : code)
    const incarnation = begin({ ...this.#options, env: { ...env, ...more } })
    this.#incarnation = incarnation
    return incarnation
  }

  async #keepAlive(first: Incarnation): Promise<void> {
    let incarnation = first
    let early = 0
    for (;;) {
      const startedAt = performance.now()
      const served = await incarnation.ready
      await incarnation.gone
      const isHeld = this.#held !== undefined
      await this.#held?.promise
      if (this.#stopping) return
      const { name, keptAlive, log } = this.#options
      if (isHeld) {
        incarnation = this.#begin()
        continue
      }
      if (!keptAlive) {
        log(`${name} exited and will not be restarted`)
        return
      }
      const lived = performance.now() - startedAt
      early = served && lived >= SETTLED_MS ? 0 : early + 1
      const wait =
        early <= FREE_DEATHS
          ? 0
          : Math.min(FIRST_WAIT_MS * 2 ** (early - FREE_DEATHS - 1), LONGEST_WAIT_MS)
      const after = `after ${(lived / 1000).toFixed(1)} s`
      log(`${name} exited ${after}; restarting ${wait === 0 ? 'now' : `in ${wait / 1000} s`}`)
      if (wait > 0) await new Promise((resolve) => setTimeout(resolve, wait))
      if (this.#stopping) return
      const again = performance.now()
      incarnation = this.#begin()
      if (await incarnation.ready)
        log(`${name} restarted (${Math.round(performance.now() - again)} ms)`)
    }
  }
}

function end(incarnation: Incarnation): void {
  incarnation.guard.stdin?.end()
}

function begin({
  name,
  configFile,
  socketFiles,
  dataPath,
  backupsPath,
  lock,
  sockets,
  env,
  log,
  onBegin,
}: RuntimeOptions): Incarnation {
  for (const file of socketFiles) rmSync(file, { force: true })
  const require = createRequire(import.meta.url)
  const workerd = require('workerd').default as string
  const args = ['serve', '--control-fd=3', `--directory-path=${DATA_SERVICE}=${dataPath}`]
  args.push(`--directory-path=${BACKUPS_SERVICE}=${backupsPath}`, configFile)
  const watch: Incarnation['watch'] = { port: null, key: randomBytes(32).toString('hex') }
  // Detach, so that Ctrl-C reaches only the starter, which then shuts down in order.
  const guard = spawn(
    '/bin/sh',
    [fileURLToPath(new URL('guard.sh', import.meta.url)), workerd, ...args],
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
      onBegin(child)
    }
    if (event.event === 'listen' && event.socket !== undefined) waiting.delete(event.socket)
    if (event.socket === WATCH_SOCKET.name) watch.port = event.port ?? null
    if (waiting.size === 0) ready.resolve(true)
  })
  // Another process may take the port as soon as workerd is gone.
  control.once('close', () => (watch.port = null))
  const gone = Promise.all([
    ended(guard.stdout, log),
    ended(guard.stderr, log),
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
  return { guard, ready: ready.promise, gone, watch }
}

function ended(stream: Readable | null, log: (line: string) => void): Promise<void> {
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
