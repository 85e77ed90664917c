import type { Ports } from '../../ports.ts'
import {
  SLEEP_TEXTS,
  type SleepReason,
  WAKE_LABELS,
  type WakeReason,
} from '../turn/awake-reason.ts'

/** The traffic sent to peers during this incarnation. */
interface SentTotals {
  readonly requests: number
  readonly streamMessages: number
}

/** Measures the cost of each awake period, and logs it when the member goes to sleep. */
export class AwakeMeter {
  readonly #ports: Pick<Ports, 'sql' | 'clock' | 'host'>
  readonly #sent: SentTotals
  /** Counts of this incarnation's wakes, in total and by reason, and of its sleeps. */
  wakes = 0
  readonly wakesByReason = new Map<WakeReason, number>()
  sleeps = 0
  /** The counter values at the last wake. */
  #atWake = { at: 0, text: '', read: 0, written: 0, requests: 0, streamMessages: 0 }
  /** The total time awake up to the last sleep, in milliseconds. */
  #awakeMs = 0

  constructor(ports: Pick<Ports, 'sql' | 'clock' | 'host'>, sent: SentTotals) {
    this.#ports = ports
    this.#sent = sent
  }

  /** Returns this incarnation's total time awake, in milliseconds. */
  awakeMs(now: number): number {
    return this.#awakeMs + (this.wakes > this.sleeps ? now - this.#atWake.at : 0)
  }

  /** `peer` is the name of the member that caused the wake, if any. */
  onWake(reason: WakeReason, peer: string | null): void {
    this.wakes++
    this.wakesByReason.set(reason, (this.wakesByReason.get(reason) ?? 0) + 1)
    const text = peer === null ? WAKE_LABELS[reason] : `message from ${peer}`
    const { requests, streamMessages } = this.#sent
    const { read, written } = this.#ports.sql.rows
    this.#atWake = { at: this.#ports.clock.now(), text, read, written, requests, streamMessages }
    this.#ports.host.log('info', 'wake', { reason: text })
  }

  onSleep(reason: SleepReason): void {
    this.sleeps++
    const { at, text, ...before } = this.#atWake
    const ms = this.#ports.clock.now() - at
    this.#awakeMs += ms
    const { read, written } = this.#ports.sql.rows
    this.#ports.host.log('info', 'sleep', {
      reason: SLEEP_TEXTS[reason],
      wakeReason: text,
      awakeMs: ms,
      rowsRead: read - before.read,
      rowsWritten: written - before.written,
      requests: this.#sent.requests - before.requests,
      streamMessages: this.#sent.streamMessages - before.streamMessages,
    })
  }
}
