/**
 * Decides what a reader serves for one field, which never depends on another field:
 *
 * - A stored field has the newest valid one of its key's last four versions, or else its fallback.
 *   The search ends at a delete, and at a version that the reader cannot obtain.
 * - An absent field has its default, or else its fallback.
 *
 * A record entry has no fallback. A definition that fails closed has no earlier versions either.
 */
import type { Entry } from '../kv/entry.ts'
import { choiceOf } from './definition.ts'
import type { ConfigDefinition } from './types.ts'
import type { Choice } from './values.ts'

const VERSIONS = 4

/** Returns the version before `entry`, unless it is compacted. Rejects if it is unavailable. */
export type LookUp = (entry: Entry) => Promise<Entry | undefined>

/** One field, from one change of its key to the next. */
export class Field {
  /** The stored value, or else the default. Before the first copy, the fallback. */
  readonly first: Choice
  readonly #definition: ConfigDefinition
  readonly #fallback: Choice | undefined
  /** The earlier versions that this isolate has seen, by number. */
  readonly #earlier = new Map<number, Choice>()
  /** The version at which the search ends. */
  #oldest: number

  /** `previous` is the field before this change. */
  constructor(definition: ConfigDefinition, first: Choice, fallback?: Choice, previous?: Field) {
    this.first = first
    this.#definition = definition
    this.#fallback = definition.entries ? undefined : fallback
    const version = first.entry?.version ?? 0
    this.#oldest = definition.fallback ? Math.max(1, version - VERSIONS + 1) : version
    if (!previous || !first.issues) return
    for (const seen of [...previous.#earlier.values(), previous.first]) this.#remember(seen)
  }

  /** What readers serve, or undefined if no choice is known to be valid. */
  get served(): Choice | undefined {
    return [this.#reached(), this.#fallback].find((choice) => choice && !choice.issues)
  }

  /** Whether the search has ended. Until then, the field has its fallback. */
  get isResolved(): boolean {
    return !this.#needsEarlier(this.#reached())
  }

  /** Looks up earlier versions until the search ends. If it rejects, another call resumes it. */
  async resolve(lookUp: LookUp): Promise<void> {
    for (let last = this.#reached(); this.#needsEarlier(last); last = this.#reached()) {
      const entry = await lookUp(last.entry)
      if (entry) this.#remember(choiceOf(this.#definition, entry.key, entry))
      if (this.#reached() === last) this.#oldest = last.entry.version
    }
  }

  /** Steps back through the known versions, and returns the first valid one, or else the last. */
  #reached(from = this.first): Choice {
    const earlier = this.#needsEarlier(from) && this.#earlier.get(from.entry.version - 1)
    return earlier ? this.#reached(earlier) : from
  }

  #needsEarlier(choice: Choice): choice is Choice & { readonly entry: Entry } {
    return Boolean(choice.issues) && (choice.entry?.version ?? 0) > this.#oldest
  }

  /** A delete restarts a key's versions at 1, with a new `createRevision`. */
  #remember(choice: Choice): void {
    const [entry, stored] = [choice.entry, this.first.entry]
    if (!entry || entry.createRevision !== stored?.createRevision) return
    const isInRange = entry.version >= this.#oldest && entry.revision < stored.revision
    if (isInRange && !this.#earlier.has(entry.version)) this.#earlier.set(entry.version, choice)
  }
}
