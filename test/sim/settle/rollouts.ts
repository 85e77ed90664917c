/**
 * Simulates rollouts of good and bad changes under the usual faults, with the real client and edge.
 * Meanwhile an operator ends some of them, with an abort or a direct write.
 *
 * No request may see half of a change, or a change that a settled write or abort has ended. A bad
 * change is never stored, and members agree on the rollouts at each applied index. Once the faults
 * have ended, a good change is promoted and a bad one is aborted.
 */
import type {
  Config,
  ConfigPatch,
  ConfigSchema,
  ConfigWork,
} from '../../../packages/client/src/index.ts'
import { SetCacheLifetime } from '../../../packages/client/src/rpc.ts'
import { regionPoint } from '../../../src/worker/routing/proximity.ts'
import { type FaultCounts, violated } from '../../harness/faults.ts'
import { Loop } from '../../harness/loop.ts'
import { Network } from '../../harness/network.ts'
import type { SimNode } from '../../harness/node.ts'
import { Prng } from '../../harness/prng.ts'
import type { Trace } from '../../harness/trace.ts'
import { Chaos } from '../chaos.ts'
import type { IsolateWorld } from '../deployment/isolate.ts'
import { Objects, type ObjectsWorld } from '../deployment/objects.ts'
import { VirtualTime } from '../deployment/virtual-time.ts'
import { drawLimits } from '../limits.ts'
import { limitsOf } from '../real.ts'
import type { RunOptions } from '../result.ts'
import { App, requireClientError } from './app.ts'

const REGIONS = ['wnam', 'weur', 'apac']
const OPTIONS = { stages: [50], minUsers: 3 }
const FAULT_MS = 40_000
const RECOVERY_TIMEOUT_MS = 600_000
/** The mean time between two requests of one app, in milliseconds. */
const REQUEST_INTERVAL_MS = 200
const ANY: ConfigSchema<string | undefined> = {
  '~standard': { validate: (value) => ({ value: value as string | undefined }) },
}

/** Each change sets `a` and `b` to its own name. A rollout also resets `absent`. */
type Values = { a?: string | undefined; b?: string | undefined; absent?: string | undefined }

export async function checkRollouts(
  { seed, createMember, applyLimits }: RunOptions,
  faults: FaultCounts,
  trace: Trace,
): Promise<void> {
  const loop = new Loop()
  const limits = { ...drawLimits(new Prng(seed, 'shape'), seed), oldCodeIncarnations: 0 }
  applyLimits(limits)
  const net = new Network(loop, new Prng(seed, 'rollout network'), faults, trace)
  const scenario = new Rollouts({ seed, loop, net, faults, trace, limits, createMember })
  try {
    await scenario.run()
  } finally {
    for (const { disk } of scenario.objects.nodes) disk.dispose()
  }
}

class Rollouts {
  readonly objects: Objects
  private readonly world: ObjectsWorld
  private readonly prng: Prng
  private readonly time: VirtualTime
  private readonly isolateWorld: IsolateWorld
  /** The rollouts at each applied index, as the first member to reach it had them. */
  private readonly states = new Map<number, string>()
  /** The changes whose rollouts have been acknowledged, oldest first. */
  private readonly started: { readonly name: string; readonly id: bigint }[] = []
  /** The changes whose abort has settled. No new request may get them. */
  private gone: ReadonlySet<string> = new Set()
  /** The changes that a settled write has followed. They may have been promoted before it. */
  private ended: ReadonlySet<string> = new Set()
  private changes = 0
  private isOperating = true
  /** Whether one app's responses arrive so late that its copy becomes stale. */
  private isLate = false

  constructor(world: ObjectsWorld) {
    const { seed, loop, net, faults, limits } = world
    this.world = world
    this.prng = new Prng(seed, 'rollouts')
    this.time = new VirtualTime(loop)
    this.objects = new Objects({ ...world, afterEvent: (node) => this.compareState(node) })
    net.latencyMs = this.prng.pick([1, 5, 40])
    this.isolateWorld = {
      ...{ time: this.time, net, faults, limits: limitsOf(limits), loss: 0, reportsMembers: true },
      ...{ prng: new Prng(seed, 'rollout isolates'), jitter: new Prng(seed, 'rollout jitter') },
      env: { QUORATE_OPEN: 'true', QUORATE_REGIONS: REGIONS.join() },
      object: (name, region) => this.objects.object(name, region),
      log: ({ event, error }) =>
        this.time.verify(() => event === 'internal error' && violated(`at the edge: ${error}`)),
    }
  }

  async run(): Promise<void> {
    const { time, world, objects } = this
    const { app, config } = this.app('weur')
    await this.eventually('could not create the cluster', async () => {
      if (!(await app.createCluster())) return false
      return (await this.attempt(app.q.call(SetCacheLifetime, { lifetime_ms: 300 }))) !== null
    })
    const { checker } = objects.cluster('default')
    const chaos = new Chaos(
      { ...world, nodes: objects.nodes, clients: this.isolateWorld, checker, clockJumps: [] },
      new Prng(world.seed, 'rollout chaos'),
    )
    for (const region of REGIONS) this.serve(this.app(region).config)
    const late = this.app('weur', () => (this.isLate ? 20_000 : 0)).config
    this.serve(late)
    this.operate(8000, async () => {
      this.isLate = !this.isLate
    })
    this.operate(500, () => this.start(app, config, this.prng.pick(['good', 'bad'])))
    for (const meanMs of [this.prng.pick([1000, 20_000]), 20_000])
      this.operate(meanMs, () => this.end(app, config))
    // Other writes make members fall behind the log, so that they need a snapshot.
    this.operate(100, () => this.attempt(app.q.put('other', '')))
    chaos.start()
    await time.run(FAULT_MS)
    chaos.heal()
    this.isOperating = false
    this.isLate = false
    // Let the operator's last calls finish.
    await this.eventually('a write did not settle', () => this.overwrite(config))
    await time.run(10_000)
    for (const [kind, outcome] of [
      ['good', 'promoted'],
      ['bad', 'aborted'],
    ] as const) {
      await this.eventually('a rollout did not end', () => this.start(app, config, kind))
      await this.eventually(`a ${kind} change was not ${outcome}`, async () => {
        const rollout = await this.attempt(config.getRollout())
        return rollout?.state === outcome
      })
    }
    // The worst case: an app that is serving a trial misses its end, which changes no key.
    await this.eventually('no rollout started', () => this.start(app, config, 'good', 600))
    await this.eventually('no user got the trial', () =>
      late.run(this.prng.int(2 ** 30), (_, { isTrial }) => isTrial),
    )
    this.isLate = true
    await this.eventually('a delete did not settle', () => this.deleteAbsent(app, config))
    await time.run(8000)
  }

  private app(region: string, responseDelayMs = () => 0): { app: App; config: Config<Values> } {
    const prng = new Prng(this.world.seed, `rollout app ${region} ${this.changes++}`)
    const [latitude, longitude] = regionPoint(region)?.map(String) ?? []
    const app = new App(this.isolateWorld, prng, {
      ...{ clockRate: 1, clockLagMs: 0, hasEarlyTimers: false, isWorker: true },
      ...{ cf: { latitude, longitude }, client: { timeout: 6000 }, responseDelayMs },
    })
    const fields = { a: ANY, b: ANY, absent: ANY }
    const definition = app.module.defineConfig('shop/', { fields, fallback: {} })
    return { app, config: app.q.config(definition, { onError() {} }) }
  }

  private compareState(node: SimNode): void {
    const seen = node.incarnation?.member?.inspect()
    if (seen === undefined || seen.uninitialized || seen.restoring) return
    const { applied, rollouts } = seen
    if ((this.states.get(applied) ?? rollouts) !== rollouts)
      violated(`${node.object} has other rollouts at index ${applied}: ${rollouts}`)
    this.states.set(applied, rollouts)
  }

  /** Serves requests from ever new users. They fail if they get a bad change. */
  private serve(config: Config<Values>): void {
    const request = async (): Promise<void> => {
      const { gone, ended } = this
      const user = this.prng.int(2 ** 30)
      const work: ConfigWork<Values, void> = ({ a = '', b = '', absent }, trial) => {
        if (a !== b || absent !== undefined) violated(`a request got both ${a} and ${b}`)
        if (gone.has(a) || (trial.isTrial && ended.has(a)))
          violated(`a request got ${a} after its end had settled`)
        if (a.startsWith('bad') && !trial.isTrial) violated(`${a} was promoted`)
        if (a.startsWith('bad')) trial.fail()
        if (trial.isTrial) this.world.faults.hit('request in a trial')
      }
      await config.run(user, work, { route: `/${user % 2}` })
    }
    this.time.spawn(async () => {
      for (;;) {
        await this.time.sleep(this.prng.exponential(REQUEST_INTERVAL_MS))
        this.time.spawn(request)
      }
    })
  }

  private operate(meanMs: number, step: () => Promise<unknown>): void {
    this.time.spawn(async () => {
      for (;;) {
        await this.time.sleep(this.prng.exponential(meanMs))
        if (!this.isOperating) return
        await step()
      }
    })
  }

  private async start(
    { module }: App,
    config: Config<Values>,
    kind: string,
    bakeSeconds = 1,
  ): Promise<boolean> {
    const name = `${kind} ${this.changes++}`
    const patch = { a: name, b: name, absent: module.RESET } as const
    const rollout = await this.attempt(config.rollout(patch, { ...OPTIONS, bakeSeconds }))
    if (rollout !== null) this.started.push({ name, id: rollout.id })
    return rollout !== null
  }

  private async end(app: App, config: Config<Values>): Promise<void> {
    const last = this.started.at(-1)
    const way = this.prng.int(3)
    if (way === 0) await this.overwrite(config)
    else if (way === 1) await this.deleteAbsent(app, config)
    else if (last && (await this.attempt(config.abortRollout(last.id, { settle: true }))))
      this.gone = new Set([...this.gone, last.name])
  }

  private deleteAbsent({ module }: App, config: Config<Values>): Promise<boolean> {
    return this.write(config, { absent: module.RESET })
  }

  private overwrite(config: Config<Values>): Promise<boolean> {
    const name = `direct ${this.changes++}`
    return this.write(config, { a: name, b: name })
  }

  private async write(config: Config<Values>, patch: ConfigPatch<Values>): Promise<boolean> {
    const earlier = this.started.map(({ name }) => name)
    if (!(await this.attempt(config.set(patch, { settle: true })))) return false
    this.ended = new Set([...this.ended, ...earlier])
    return true
  }

  /** Returns the result of a call, or null if it failed. */
  private attempt<T>(call: Promise<T>): Promise<T | null> {
    const { trace, loop } = this.world
    return call.catch((error: unknown) => {
      trace.event(loop.now, 'rollout call', 'app', 0, requireClientError(error).message)
      return null
    })
  }

  private async eventually(failure: string, attempt: () => Promise<boolean>): Promise<void> {
    const { time } = this
    let done = false
    time.spawn(async () => {
      while (!(await attempt())) await time.sleep(500)
      done = true
    })
    await time.run(RECOVERY_TIMEOUT_MS, () => done)
    if (!done) violated(`${failure} within ${RECOVERY_TIMEOUT_MS / 1000} s without faults`)
  }
}
