/**
 * Alarms in the midst of everything: the cluster is told that there is no room, or that it is
 * corrupt, and a while later that it is not. Meanwhile it refuses what each alarm refuses.
 */
import { AlarmAction, AlarmType } from '../../src/etcd/maintenance.ts'
import { quorate } from '../../src/proto/generated/member.js'
import { fromU64 } from '../../src/proto/int64.ts'
import { violated } from '../harness/faults.ts'
import type { Prng } from '../harness/prng.ts'
import { etcd } from '../proto/generated/etcd.js'
import { type ClientWorld, send } from './client.ts'

/** One seed in so many has them. */
const SHARE = 0.15
const TIMEOUT_MS = 3000
/** What is on its way when the troubles end comes to an end. */
const LAST_RAISED_WITHIN = 12_000
/** So long the clients go on meanwhile. */
const LOADED = 2000
const DISARMED_WITHIN = 60_000

type Alarm = etcd.AlarmMember.$Properties

/** Guards when the next one is raised. */
export class Alarms {
  private readonly world: ClientWorld
  private readonly prng: Prng
  private readonly raises: boolean
  private stopped = false

  constructor(world: ClientWorld, prng: Prng) {
    this.world = world
    this.prng = prng
    this.raises = prng.chance(SHARE)
  }

  start(): void {
    if (this.raises) this.later()
  }

  private later(): void {
    const { world, prng } = this
    world.loop.after(prng.exponential(3000), () => {
      if (this.stopped) return
      const alarm = {
        memberID: fromU64(BigInt(prng.between(1, 3))),
        alarm: prng.pick([AlarmType.NoSpace, AlarmType.NoSpace, AlarmType.Corrupt]),
      }
      this.ask(AlarmAction.Activate, alarm)
      world.faults.hit('alarm raised')
      world.loop.after(prng.exponential(1500), () => {
        this.ask(AlarmAction.Deactivate, alarm)
        this.later()
      })
    })
  }

  private ask(action: number, alarm: Alarm, done: (alarms: readonly Alarm[]) => void = () => {}) {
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

  /** All is well: none is left. `calm` has the clients pause. */
  disarm(calm: () => void): void {
    this.stopped = true
    if (!this.raises) return
    const { loop } = this.world
    loop.run(loop.now + LOADED)
    calm()
    loop.run(loop.now + LAST_RAISED_WITHIN)
    const until = loop.now + DISARMED_WITHIN
    let disarmed = false
    while (!disarmed) {
      if (loop.now > until) violated('an alarm is not disarmed, though all is well')
      this.ask(AlarmAction.Get, {}, (alarms) => {
        disarmed = alarms.length === 0
        for (const alarm of alarms) this.ask(AlarmAction.Deactivate, alarm)
      })
      loop.run(loop.now + 1000)
    }
  }
}
