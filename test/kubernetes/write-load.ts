/** Continuous writes whose results are checked afterward. */
import assert from 'node:assert/strict'
import { type Collection, namesOf, type Watch } from './api.ts'
import { until } from './until.ts'

interface Target {
  readonly collection: Collection
  readonly watch: Watch
  /** The names of the objects whose creation was acknowledged. */
  readonly created: string[]
}

/** Creates objects in each collection with two writers. A failed write is not retried. */
export class WriteLoad {
  readonly #targets: readonly Target[]
  readonly #writers: readonly Promise<void>[]
  #isStopped = false
  #attempts = 0
  #failures = 0
  #slowestMs = 0

  static async start(collections: readonly Collection[], signal: AbortSignal): Promise<WriteLoad> {
    const targets: Target[] = []
    for (const collection of collections)
      targets.push({ collection, watch: await collection.watch(signal), created: [] })
    return new WriteLoad(targets, signal)
  }

  private constructor(targets: readonly Target[], signal: AbortSignal) {
    this.#targets = targets
    this.#writers = [...targets, ...targets].map((target) => this.#write(target, signal))
  }

  /** Waits until `count` more writes to each collection have been acknowledged. */
  async acknowledged(count: number): Promise<void> {
    await Promise.all(
      this.#targets.map(({ collection, created }) => {
        const goal = created.length + count
        return until(`writes to ${collection.path}`, () => created.length >= goal)
      }),
    )
  }

  /**
   * Checks that every acknowledged object is stored, and that the watch reported every stored
   * object exactly once. A failed write may or may not be stored. Returns a summary of the writes.
   */
  async stopAndVerify(): Promise<string> {
    this.#isStopped = true
    await Promise.all(this.#writers)
    for (const { collection, watch, created } of this.#targets) {
      const stored = namesOf((await collection.list()).items)
      const lost = created.filter((name) => !stored.includes(name))
      assert.equal(lost.length, 0, `acknowledged writes were lost: ${lost.join(', ')}`)
      const events = await watch.received(stored.length)
      assert.deepEqual(namesOf(events.map(({ object }) => object)), stored)
    }
    const slowest = (this.#slowestMs / 1000).toFixed(1)
    return `${this.#failures} of ${this.#attempts} writes failed, the slowest took ${slowest} s`
  }

  async #write({ collection, created }: Target, signal: AbortSignal): Promise<void> {
    while (!this.#isStopped && !signal.aborted) {
      const name = `load-${this.#attempts++}`
      const start = performance.now()
      try {
        await collection.create(name)
        created.push(name)
      } catch {
        this.#failures++
      }
      this.#slowestMs = Math.max(this.#slowestMs, performance.now() - start)
    }
  }
}
