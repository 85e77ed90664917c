/** Paces the history scans that serve watchers which are behind. */
import {
  SLICE_BYTES,
  WATCH_EXTRA_SLICES,
  WATCH_SCAN_PAUSE_EVENTS,
  WATCH_SCAN_PAUSE_MAX_MS,
  WATCH_SCAN_PAUSE_MS,
  WATCH_SLICES_PER_TURN,
} from '../../limits.ts'
import type { AppliedBatch, Store, WatchHub } from '../../mvcc/index.ts'
import type { Clock } from '../../ports.ts'

/**
 * Pauses between scans, so that thousands of watches that reconnect at once share a few of them.
 * Only events that match no watcher lengthen the pause. While writes arrive, a scan also reads
 * twice as many bytes as they add, so that a fast reader catches up under any write load.
 */
export class ScanPace {
  readonly #hub: WatchHub
  readonly #store: Store
  readonly #clock: Clock
  readonly #turn: () => void
  /** When the next scan may start, in epoch milliseconds. */
  #nextScanAt = 0
  #isScheduled = false
  /** Bytes written since the last slice. They are counted only while a watcher is unsynced. */
  #writtenBytes = 0
  #unsubscribe: (() => void) | null = null

  /** `turn` runs a turn, which calls `run`. */
  constructor(hub: WatchHub, store: Store, clock: Clock, turn: () => void) {
    this.#hub = hub
    this.#store = store
    this.#clock = clock
    this.#turn = turn
  }

  /** Runs this turn's slices, unless scans are paused. Returns whether a scan is in progress. */
  run(): boolean {
    const hub = this.#hub
    const now = this.#clock.now()
    let pause = Math.max(this.#nextScanAt - now, 0)
    // No pause is this long, so the clock has gone back.
    if (pause > WATCH_SCAN_PAUSE_MAX_MS) pause = 0
    const { scans } = hub
    const behind = hub.run(hub.scanning || pause === 0 ? this.#takeSlices() : 0)
    if (hub.scans !== scans) {
      pause = Math.min(
        WATCH_SCAN_PAUSE_MS + hub.unmatched / WATCH_SCAN_PAUSE_EVENTS,
        WATCH_SCAN_PAUSE_MAX_MS,
      )
      this.#nextScanAt = now + pause
    }
    this.#countWrites(behind)
    if (!behind || hub.scanning) return behind
    if (!this.#isScheduled) {
      this.#isScheduled = true
      this.#clock.setTimer(pause, () => {
        this.#isScheduled = false
        this.#turn()
      })
    }
    return false
  }

  #takeSlices(): number {
    const extra = Math.floor((2 * this.#writtenBytes) / SLICE_BYTES)
    this.#writtenBytes = 0
    return WATCH_SLICES_PER_TURN + Math.min(extra, WATCH_EXTRA_SLICES)
  }

  #countWrites(enabled: boolean): void {
    if (enabled)
      this.#unsubscribe ??= this.#store.subscribe((batch) => {
        this.#writtenBytes += batchBytes(batch)
      })
    else {
      this.#unsubscribe?.()
      this.#unsubscribe = null
    }
  }
}

/** A batch without events was too large to list them, and counts as one slice. */
function batchBytes({ events }: AppliedBatch): number {
  return events?.reduce((sum, { kv }) => sum + kv.key.length + kv.value.length, 0) ?? SLICE_BYTES
}
