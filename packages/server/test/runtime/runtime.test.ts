/** The workerd supervisor, on virtual time and with a fake guard process. */
import { EventEmitter } from 'node:events'
import { PassThrough } from 'node:stream'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { Runtime, type RuntimeOptions } from '../../src/runtime/runtime.ts'

const PID = 4242

/** What `spawn` returns for guard.sh. Like the real one, it ends workerd when its stdin ends. */
class Guard extends EventEmitter {
  readonly stdin = new PassThrough()
  readonly stdout = new PassThrough()
  readonly stderr = new PassThrough()
  readonly control = new PassThrough()
  readonly stdio = [this.stdin, this.stdout, this.stderr, this.control]
  readonly startedAt = performance.now()
  exitCode: number | null = null

  constructor() {
    super()
    this.control.write(`{"event":"child","pid":${PID}}\n`)
    this.stdin.resume().once('end', () => {
      this.endWorkerd()
      this.exitCode = 137
      this.emit('exit')
    })
  }

  listen(): void {
    this.control.write('{"event":"listen","socket":"cluster"}\n')
  }

  endWorkerd(): void {
    this.stdout.end()
    this.stderr.end()
  }
}

let guards: Guard[] = []
let log: string[] = []
/** Whether a new workerd opens its socket. */
let listens = true

vi.mock('node:child_process', () => ({
  spawn() {
    const guard = new Guard()
    guards.push(guard)
    if (listens) guard.listen()
    return guard
  },
}))

beforeEach(() => {
  guards = []
  log = []
  listens = true
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] })
  vi.spyOn(process, 'kill').mockReturnValue(true)
})
afterEach(() => void vi.useRealTimers().restoreAllMocks())

function create(options: Partial<RuntimeOptions> = {}): Runtime {
  return new Runtime({
    name: 'workerd',
    binary: 'workerd',
    autoRestart: true,
    configFile: 'run/workerd.capnp',
    socketFiles: [],
    dataPath: 'objects',
    backupsPath: 'backups',
    lock: -1,
    sockets: ['cluster'],
    env: {},
    log: (line) => log.push(line),
    onStart: () => {},
    ...options,
  })
}

async function started(options?: Partial<RuntimeOptions>): Promise<Runtime> {
  const runtime = create(options)
  expect(await runtime.start()).toBe(true)
  return runtime
}

const latest = (): Guard => guards.at(-1) ?? expect.unreachable('no guard was spawned')
const advance = (ms: number) => vi.advanceTimersByTimeAsync(ms)

/** Lets workerd run for `lifetime` ms, kills it, and returns the delay until its restart in ms. */
async function restartDelay(lifetime: number): Promise<number> {
  await advance(lifetime)
  const [dead, diedAt] = [latest(), performance.now()]
  dead.endWorkerd()
  await advance(0)
  if (latest() === dead) await vi.advanceTimersToNextTimerAsync()
  expect(latest()).not.toBe(dead)
  return latest().startedAt - diedAt
}

async function restartDelays(lifetimes: readonly number[]): Promise<number[]> {
  const delays: number[] = []
  for (const lifetime of lifetimes) delays.push(await restartDelay(lifetime))
  return delays
}

test('a workerd that has served for a second is always restarted immediately', async () => {
  await started()
  expect(await restartDelays(Array(5).fill(1000))).toEqual([0, 0, 0, 0, 0])
  expect(log.slice(0, 2)).toEqual([
    'workerd exited after 1.0 s; restarting now',
    'workerd restarted (0 ms)',
  ])
})

test.each([0, 999])('after lifetimes of %i ms, restarts back off to one a second', async (ms) => {
  await started()
  expect(await restartDelays(Array(9).fill(ms))).toEqual([0, 0, 50, 100, 200, 400, 800, 1000, 1000])
  const lifetime = (ms / 1000).toFixed(1)
  expect(log).toContain(`workerd exited after ${lifetime} s; restarting in 0.8 s`)
})

test('one second of service resets the backoff', async () => {
  await started()
  expect(await restartDelays([0, 0, 0, 0, 1000, 0, 0, 0])).toEqual([0, 0, 50, 100, 0, 0, 0, 50])
})

test('a workerd that runs but never serves does not reset the backoff', async () => {
  await started()
  listens = false
  expect(await restartDelays([0, 2000, 2000, 2000])).toEqual([0, 0, 50, 100])
})

test('if the guard dies, workerd is killed, and restarted as soon as it is gone', async () => {
  await started()
  latest().emit('exit')
  expect(process.kill).toHaveBeenCalledExactlyOnceWith(PID, 'SIGKILL')
  await advance(5000)
  expect(guards).toHaveLength(1)
  expect(await restartDelay(0)).toBe(0)
})

test('a start fails after 30 s without a listening socket', async () => {
  listens = false
  const onResult = vi.fn()
  void create().start().then(onResult)
  await advance(29_999)
  expect(onResult).not.toHaveBeenCalled()
  await advance(1)
  expect(onResult).toHaveBeenCalledWith(false)
  expect(log).toEqual(['workerd did not start within 30 s'])
})

test('stop ends workerd without delay, and nothing restarts it', async () => {
  const onStopped = vi.fn()
  void (await started()).stop().then(onStopped)
  await advance(0)
  expect(onStopped).toHaveBeenCalled()
  await vi.runAllTimersAsync()
  expect(guards.map(({ exitCode }) => exitCode)).toEqual([137])
})

test('a workerd that was killed on request stays down, and is revived immediately', async () => {
  const runtime = await started()
  runtime.kill()
  await advance(60_000)
  expect(guards.map(({ exitCode }) => exitCode)).toEqual([137])
  runtime.revive()
  await advance(0)
  expect(guards).toHaveLength(2)
})
