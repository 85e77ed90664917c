/**
 * Raises NOSPACE and CORRUPT alarms at random and disarms them later. While an alarm is active, the
 * cluster rejects the calls that the alarm blocks.
 */
import { AlarmAction, AlarmType } from '../../src/etcd/maintenance.ts'
import { quorate } from '../../src/proto/generated/member.js'
import { fromU64 } from '../../src/proto/int64.ts'
import { violated } from '../harness/faults.ts'
import type { Prng } from '../harness/prng.ts'
import { etcd } from '../proto/generated/etcd.js'
import { Client, type ClientWorld, type Invocation, send } from './client.ts'

/** The fraction of seeds that raise alarms. */
const SHARE = 0.15
const TIMEOUT_MS = 3000
/** How long to wait for in-flight alarm requests after the faults end, in milliseconds. */
const DRAIN_MS = 12_000
/** How long the clients keep running after the faults end, in milliseconds. */
const LOAD_MS = 2000
const DISARM_TIMEOUT_MS = 60_000
/** A client ID that no other part of a run uses. */
const CLIENT = 89
const PUT: Invocation = {
  request: { kind: 'put', key: 'full', value: '', lease: '0', prevKv: false },
  serializable: false,
  minRevision: 0,
}

type Alarm = etcd.AlarmMember.$Properties

/** Schedules the alarms of a run. */
export class Alarms {
  private readonly world: ClientWorld
  private readonly prng: Prng
  private readonly client: Client
  private readonly enabled: boolean
  private stopped = false

  constructor(world: ClientWorld, prng: Prng) {
    this.world = world
    this.prng = prng
    this.client = new Client(CLIENT, world)
    this.enabled = prng.chance(SHARE)
  }

  start(): void {
    if (this.enabled) this.scheduleNext()
  }

  private scheduleNext(): void {
    const { world, prng } = this
    world.loop.after(prng.exponential(3000), () => {
      if (this.stopped) return
      const alarm = {
        memberID: fromU64(BigInt(prng.between(1, 3))),
        alarm: prng.pick([AlarmType.NoSpace, AlarmType.NoSpace, AlarmType.Corrupt]),
      }
      this.request(AlarmAction.Activate, alarm)
      world.faults.hit('alarm raised')
      world.loop.after(prng.exponential(1500), () => {
        this.request(AlarmAction.Deactivate, alarm)
        this.scheduleNext()
      })
    })
  }

  private request(
    action: number,
    alarm: Alarm,
    done: (alarms: readonly Alarm[]) => void = () => {},
  ) {
    const { world, prng } = this
    const body = etcd.AlarmRequest.encode({ action, ...alarm }).finish()
    const call = { method: quorate.member.Method.ALARM, body, timeoutMs: TIMEOUT_MS }
    const nodes = world.nodes.filter((node) => node.usable)
    if (nodes.length === 0) return
    send(world, prng.pick(nodes), { ...call, requestId: prng.bytes(16) }, (response) => {
      if (response !== null && !response.code)
        done(etcd.AlarmResponse.decode(response.body ?? new Uint8Array(0)).alarms)
    })
  }

  /**
   * Disarms all alarms after the cluster has healed. `pauseClients` is called first. Pass `wasFull`
   * if the members may have raised NOSPACE themselves.
   */
  disarm(pauseClients: () => void, wasFull: boolean): void {
    this.stopped = true
    if (!this.enabled && !wasFull) return
    const { loop } = this.world
    loop.run(loop.now + LOAD_MS)
    pauseClients()
    loop.run(loop.now + DRAIN_MS)
    this.disarmAll()
  }

  /** Makes one attempt to disarm the alarms. `done` receives those that were active. */
  requestDisarm(done: (alarms: readonly Alarm[]) => void = () => {}): void {
    this.request(AlarmAction.Get, {}, (alarms) => {
      for (const alarm of alarms) this.request(AlarmAction.Deactivate, alarm)
      done(alarms)
    })
  }

  /** Disarms alarms until none is left. */
  disarmAll(): void {
    const { loop, nodes } = this.world
    const until = loop.now + DISARM_TIMEOUT_MS
    let disarmed = false
    while (!disarmed) {
      if (loop.now > until) violated('an alarm could not be disarmed after the cluster healed')
      // A member that has aborted too often raises NOSPACE only when it receives a write.
      const full = nodes.filter((node) => node.usable && (node.crashes?.full ?? 0) > 0)
      for (const node of full) this.client.invoke(PUT, node, 1, TIMEOUT_MS, () => {})
      this.requestDisarm((alarms) => {
        disarmed = alarms.length === 0 && full.length === 0
      })
      loop.run(loop.now + 1000)
    }
  }
}
