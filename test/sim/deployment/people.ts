/** A deployment's callers: key-value clients, admins and the backup schedule. */

import { b64 } from '../../harness/encoding.ts'
import type { FaultCounts } from '../../harness/faults.ts'
import { violated } from '../../harness/faults.ts'
import type { Prng } from '../../harness/prng.ts'
import type { Trace } from '../../harness/trace.ts'
import type { SimBucket } from './bucket.ts'
import type { EdgeReply, Isolate } from './isolate.ts'
import type { Ledger } from './ledger.ts'
import type { VirtualTime } from './virtual-time.ts'

const ofB64 = (text: string): string => Buffer.from(text, 'base64').toString()
/** The possible attempt limits for an admin call. Some admins never retry. */
const TRIES = [1, 6] as const

export interface PeopleWorld {
  readonly time: VirtualTime
  readonly prng: Prng
  readonly faults: FaultCounts
  readonly trace: Trace
  readonly ledger: Ledger
  readonly bucket: SimBucket
  readonly names: readonly string[]
  /** Returns a random live isolate. */
  isolate(): Isolate
}

/** Whether a cluster exists, according to the responses that its admin received. */
export type Belief = 'present' | 'absent' | 'unknown'

/** Runs the callers until `stopped` is set. */
export class People {
  stopped = false
  running = 0
  asked = 0
  answered = 0
  readonly beliefs = new Map<string, Belief>()
  private readonly world: PeopleWorld
  private scheduledAt = 0

  constructor(world: PeopleWorld) {
    this.world = world
    for (const name of world.names) this.beliefs.set(name, 'absent')
  }

  /** Starts a caller that repeats `step` until stopped. */
  begin(course: () => Promise<void>): void {
    this.running++
    this.world.time.spawn(async () => {
      while (!this.stopped) await course()
      this.running--
    })
  }

  async call(method: string, path: string, body?: object, id?: string): Promise<EdgeReply | null> {
    const { trace, time } = this.world
    this.asked++
    const heard = await this.world.isolate().fetch(path, {
      method,
      headers: id === undefined ? {} : { 'quorate-request-id': id },
      ...(body === undefined ? {} : { body: JSON.stringify(body) }),
    })
    const { message = '' } = heard?.json ?? { message: 'connection cut' }
    trace.event(time.loop.now, `${method} ${path}`, 'caller', heard?.status ?? 0, String(message))
    if (heard?.status === 200) this.answered++
    return heard
  }

  // ---- key-value clients ----

  async use(): Promise<void> {
    const { prng, time, names } = this.world
    const name = prng.pick(['default', ...names])
    if (prng.chance(0.7)) await this.write(name)
    else await this.read(name)
    await time.sleep(prng.exponential(200))
  }

  async write(name: string): Promise<boolean> {
    const { ledger } = this.world
    const written = ledger.begin(name)
    const asked = ledger.order++
    const body = { key: b64(written.key), value: b64(name) }
    const heard = await this.call('POST', `/clusters/${name}/v3/kv/put`, body)
    if (heard?.status !== 200) return false
    ledger.done(written, asked, heard.json.header)
    return true
  }

  async read(name: string): Promise<boolean> {
    const { ledger } = this.world
    const asked = ledger.order++
    const body = { key: b64('k'), range_end: b64('l') }
    const heard = await this.call('POST', `/clusters/${name}/v3/kv/range`, body)
    if (heard?.status !== 200) return false
    const { header, kvs = [] } = heard.json as { header: unknown; kvs?: { key: string }[] }
    await ledger.read(
      name,
      asked,
      header,
      kvs.map(({ key }) => ofB64(key)),
    )
    return true
  }

  // ---- admins ----

  /** Runs one admin action. Each cluster name has a single admin. */
  async own(name: string): Promise<void> {
    const { prng, time } = this.world
    const belief = this.beliefs.get(name)
    const dice = prng.float()
    if (belief === 'present') {
      if (dice < 0.3) await this.delete(name)
      else await this.backUp(name)
    } else if (belief === 'unknown' && dice < 0.5) await this.delete(name)
    else if (dice < 0.6) await this.make(name)
    else await this.restoreAny(name)
    await time.sleep(prng.exponential(1500))
  }

  /** Retries a call with one idempotency key until its outcome is known, or returns null. */
  private async insist(method: string, path: string, body?: object): Promise<EdgeReply | null> {
    const { prng, time } = this.world
    const id = Buffer.from(prng.bytes(16)).toString('hex')
    for (let left = prng.pick(TRIES); left > 0; left--) {
      const heard = await this.call(method, path, body, id)
      if (heard !== null && heard.status < 500 && heard.status !== 409) return heard
      await time.sleep(prng.exponential(300))
    }
    return null
  }

  async make(name: string): Promise<void> {
    const heard = await this.insist('POST', `/clusters/${name}`, {})
    this.beliefs.set(name, heard?.status === 200 ? 'present' : 'unknown')
    if (heard?.status === 200) this.world.faults.hit('cluster made')
  }

  async delete(name: string): Promise<void> {
    const { ledger, faults } = this.world
    this.beliefs.set(name, 'unknown')
    const heard = await this.insist('DELETE', `/clusters/${name}`)
    if (heard?.status !== 200 && heard?.status !== 404) return
    this.beliefs.set(name, 'absent')
    if (heard.json.state === 'deleted') ledger.deleted(name)
    if (heard.status === 200) faults.hit('cluster deleted')
  }

  private async restoreAny(name: string): Promise<void> {
    const keys = [...this.world.bucket.files.keys()]
    if (keys.length > 0) await this.restore(name, this.world.prng.pick(keys))
  }

  async restore(name: string, from: string): Promise<boolean> {
    const { bucket, faults, ledger } = this.world
    const heard = await this.insist('POST', `/clusters/${name}/restore?from=${from}`)
    this.beliefs.set(name, heard?.status === 200 ? 'present' : 'unknown')
    if (heard?.status !== 200) {
      const { message } = heard?.json ?? {}
      if (/snapshot|damaged/.test(String(message)) && bucket.files.has(from))
        violated(`${from} cannot be restored: ${message}`)
      return false
    }
    faults.hit('restored from the bucket')
    ledger.restoredFrom(name, from)
    return true
  }

  async backUp(name: string): Promise<boolean> {
    const { ledger, faults } = this.world
    const asked = ledger.order++
    const heard = await this.call('POST', `/clusters/${name}/backup`)
    if (heard?.status !== 200) return false
    faults.hit('backed up')
    ledger.backedUp(name, asked, String(heard.json.key))
    return true
  }

  /** Fires the cron trigger, which backs up all configured clusters. */
  async schedule(everyMs: number): Promise<void> {
    const { time, prng, ledger } = this.world
    await time.sleep(everyMs * (0.5 + prng.float()))
    this.scheduledAt = ledger.order++
    await this.world.isolate().scheduled()
  }

  /**
   * Checks a line of the edge's log, the only place where scheduled backups report their results.
   */
  onLog(line: Readonly<Record<string, unknown>>): void {
    if (line.event === 'mistake') violated(`internal error at the edge: ${line.error}`)
    if (line.event !== 'backup') return
    this.world.faults.hit('backed up')
    this.world.ledger.backedUp(String(line.cluster), this.scheduledAt, String(line.key))
  }
}
