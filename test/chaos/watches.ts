/** Watches on the whole key space. Each starts on a different member and resumes after errors. */
import { setTimeout as sleep } from 'node:timers/promises'
import { watch } from './api.ts'
import type { Change } from './history.ts'

const RETRY_MS = 100
const RESPONSE_MS = 30_000

export class Watches {
  readonly received: { readonly name: string; readonly changes: Change[] }[] = []
  readonly #stopped = new AbortController()
  readonly #running: Promise<void>[] = []

  /** Starts `count` watches at revision `from`. */
  start(endpoints: readonly string[], count: number, from: number): void {
    for (let i = 0; i < count; i++) {
      const changes: Change[] = []
      this.received.push({ name: `watch ${i + 1}`, changes })
      this.#running.push(this.#follow(endpoints, i, from, changes))
    }
  }

  async #follow(
    endpoints: readonly string[],
    first: number,
    from: number,
    changes: Change[],
  ): Promise<void> {
    const { signal } = this.#stopped
    for (let at = first; !signal.aborted; at++) {
      const next = (changes.at(-1)?.revision ?? from - 1) + 1
      try {
        for await (const change of watch(endpoints[at % endpoints.length] ?? '', next, signal))
          changes.push(change)
      } catch {
        // Fail over to the next member.
      }
      await sleep(RETRY_MS)
    }
  }

  async stop(): Promise<void> {
    this.#stopped.abort()
    await Promise.all(this.#running)
  }
}

/** Reads the changes in a revision range from one member. */
export async function fetchChanges(endpoint: string, from: number, to: number): Promise<Change[]> {
  const finished = new AbortController()
  const signal = AbortSignal.any([finished.signal, AbortSignal.timeout(RESPONSE_MS)])
  const changes: Change[] = []
  if (from > to) return changes
  for await (const change of watch(endpoint, from, signal)) {
    changes.push(change)
    if (change.revision >= to) break
  }
  finished.abort()
  return changes
}
