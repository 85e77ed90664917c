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

const fromB64 = (text: string): string => Buffer.from(text, 'base64').toString()
/**
 * Each admin call picks one of these as its maximum number of attempts, so some calls are not
 * retried.
 */
const ATTEMPT_LIMITS = [1, 6] as const

export interface CallersWorld {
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
export type Presence = 'present' | 'absent' | 'unknown'

/** Runs the callers until `stopped` is set. */
export class Callers {
  stopped = false
  running = 0
  calls = 0
  successes = 0
  readonly presence = new Map<string, Presence>()
  private readonly world: CallersWorld
  private scheduledAt = 0

  constructor(world: CallersWorld) {
    this.world = world
    for (const name of world.names) this.presence.set(name, 'absent')
  }

  /** Starts a caller that repeats `step` until stopped. */
  spawn(step: () => Promise<void>): void {
    this.running++
    this.world.time.spawn(async () => {
      while (!this.stopped) await step()
      this.running--
    })
  }

  async call(method: string, path: string, body?: object, id?: string): Promise<EdgeReply | null> {
    const { trace, time } = this.world
    this.calls++
    const reply = await this.world.isolate().fetch(path, {
      method,
      headers: id === undefined ? {} : { 'quorate-request-id': id },
      ...(body === undefined ? {} : { body: JSON.stringify(body) }),
    })
    const { message = '' } = reply?.json ?? { message: 'connection cut' }
    trace.event(time.loop.now, `${method} ${path}`, 'caller', reply?.status ?? 0, String(message))
    if (reply?.status === 200) this.successes++
    return reply
  }

  // ---- key-value clients ----

  async readOrWrite(): Promise<void> {
    const { prng, time, names } = this.world
    const name = prng.pick(['default', ...names])
    if (prng.chance(0.7)) await this.write(name)
    else await this.read(name)
    await time.sleep(prng.exponential(200))
  }

  async write(name: string): Promise<boolean> {
    const { ledger } = this.world
    const written = ledger.startWrite(name)
    const invoked = ledger.order++
    const body = { key: b64(written.key), value: b64(name) }
    const reply = await this.call('POST', `/clusters/${name}/v3/kv/put`, body)
    if (reply?.status !== 200) return false
    ledger.finishWrite(written, invoked, reply.json.header)
    return true
  }

  async read(name: string): Promise<boolean> {
    const { ledger } = this.world
    const invoked = ledger.order++
    const body = { key: b64('k'), range_end: b64('l') }
    const reply = await this.call('POST', `/clusters/${name}/v3/kv/range`, body)
    if (reply?.status !== 200) return false
    const { header, kvs = [] } = reply.json as { header: unknown; kvs?: { key: string }[] }
    await ledger.checkRead(
      name,
      invoked,
      header,
      kvs.map(({ key }) => fromB64(key)),
    )
    return true
  }

  // ---- admins ----

  /** Runs one admin action. Each cluster name has a single admin. */
  async administer(name: string): Promise<void> {
    const { prng, time } = this.world
    const presence = this.presence.get(name)
    const roll = prng.float()
    if (presence === 'present') {
      if (roll < 0.3) await this.delete(name)
      else await this.backUp(name)
    } else if (presence === 'unknown' && roll < 0.5) await this.delete(name)
    else if (roll < 0.6) await this.create(name)
    else await this.restoreAny(name)
    await time.sleep(prng.exponential(1500))
  }

  /**
   * Retries a call with the same idempotency key until its outcome is known. Returns null if it
   * runs out of attempts.
   */
  private async callWithRetries(
    method: string,
    path: string,
    body?: object,
  ): Promise<EdgeReply | null> {
    const { prng, time } = this.world
    const id = Buffer.from(prng.bytes(16)).toString('hex')
    for (let remaining = prng.pick(ATTEMPT_LIMITS); remaining > 0; remaining--) {
      const reply = await this.call(method, path, body, id)
      if (reply !== null && reply.status < 500 && reply.status !== 409) return reply
      await time.sleep(prng.exponential(300))
    }
    return null
  }

  async create(name: string): Promise<void> {
    const reply = await this.callWithRetries('POST', `/clusters/${name}`, {})
    this.presence.set(name, reply?.status === 200 ? 'present' : 'unknown')
    if (reply?.status === 200) this.world.faults.hit('cluster created')
  }

  async delete(name: string): Promise<void> {
    const { ledger, faults } = this.world
    this.presence.set(name, 'unknown')
    const reply = await this.callWithRetries('DELETE', `/clusters/${name}`)
    if (reply?.status !== 200 && reply?.status !== 404) return
    this.presence.set(name, 'absent')
    if (reply.json.state === 'deleted') ledger.recordDeletion(name)
    if (reply.status === 200) faults.hit('cluster deleted')
  }

  private async restoreAny(name: string): Promise<void> {
    const keys = this.world.bucket.backups
    if (keys.length > 0) await this.restore(name, this.world.prng.pick(keys))
  }

  async restore(name: string, from: string): Promise<boolean> {
    const { bucket, faults, ledger } = this.world
    const reply = await this.callWithRetries('POST', `/clusters/${name}/restore?from=${from}`)
    this.presence.set(name, reply?.status === 200 ? 'present' : 'unknown')
    if (reply?.status !== 200) {
      const { message } = reply?.json ?? {}
      if (/snapshot|damaged/.test(String(message)) && bucket.files.has(from))
        violated(`${from} cannot be restored: ${message}`)
      return false
    }
    faults.hit('restored from the bucket')
    ledger.checkRestore(name, from)
    return true
  }

  async backUp(name: string): Promise<boolean> {
    const { ledger, faults } = this.world
    const invoked = ledger.order++
    const reply = await this.call('POST', `/clusters/${name}/backup`)
    if (reply?.status !== 200) return false
    faults.hit('backed up')
    ledger.checkBackup(name, invoked, String(reply.json.key))
    return true
  }

  /** Fires the cron trigger, which backs up all configured clusters. */
  async schedule(everyMs: number): Promise<void> {
    const { time, prng, ledger } = this.world
    await time.sleep(everyMs * (0.5 + prng.float()))
    this.scheduledAt = ledger.order++
    await this.world.isolate().scheduled()
  }

  /** Checks a line from the edge's log. Scheduled backups report their results only in the log. */
  onLog(line: Readonly<Record<string, unknown>>): void {
    if (line.event === 'internal error') violated(`internal error at the edge: ${line.error}`)
    if (line.event !== 'backup') return
    this.world.faults.hit('backed up')
    this.world.ledger.checkBackup(String(line.cluster), this.scheduledAt, String(line.key))
  }
}
