/**
 * Compares running and new readers of two app versions with a model, after random writes through
 * every tool. A long run stores 10,000 writes. `--silent=false` prints what they covered.
 */
// @module-tag slow
import { defineConfig, type Entry } from '@quorate/client'
import { expect, test, vi } from 'vitest'
import * as z from 'zod'
import { Prng } from '../../../../test/harness/prng.ts'
import { rounds, SEED } from '../../../../test/harness/seed.ts'
import { useJumpingClock } from '../../../../test/harness/timers.ts'
import { type Patch, setUp, type Tool } from './tools.ts'

useJumpingClock()

/**
 * The rule for one field. `versions` are those since its key was last deleted, newest first. A
 * record entry has no fallback.
 */
function model(schema: z.ZodType, fallback: unknown, versions: Entry[], obtain: Obtain) {
  const absent = schema.safeParse(undefined)
  if (versions.length === 0 && absent.success) return { value: absent.data, from: 'default' }
  for (const [i, version] of versions.slice(0, 4).entries()) {
    if (!obtain(version, versions[i - 1])) break
    const { success, data } = schema.safeParse(jsonOf(version))
    if (success) return { value: data, from: i }
  }
  return { value: schema.safeParse(fallback).data, from: 'fallback' }
}

/** Reports whether a reader can obtain a version: it has seen it, or it is not compacted. */
type Obtain = (version: Entry, next: Entry | undefined) => boolean

function jsonOf(entry: Entry): unknown {
  try {
    return entry.json()
  } catch {
    return Symbol('not JSON')
  }
}

/** Each version of the app rejects some values that the other accepts. */
function appWith(divisor: number, ownField: string) {
  const number = z.int().refine((n) => n % divisor !== 0)
  const limits = z.object({ min: number, max: z.int() }).refine(({ min, max }) => min <= max)
  const fields: Record<string, z.ZodType> = {
    required: number,
    preset: number.transform((n) => n * 1000).default(-1),
    limits: limits.optional(),
    [ownField]: number.default(-5),
  }
  return { fields, entries: number, fallback: { required: -7, preset: -11 } as Patch }
}
type App = ReturnType<typeof appWith>
type Kind = 'fields' | 'entries'

const [OLD, NEW] = [appWith(2, 'retired'), appWith(3, 'added')]
/** How many writes each test stores. It continues until every tool has stored one. */
const WRITES = rounds(50, 2500)
const NAMES = ['added', 'limits', 'preset', 'required', 'retired']

function define({ fields, entries, fallback }: App, kind: Kind) {
  return kind === 'fields'
    ? defineConfig('app/', { fields, fallback })
    : defineConfig('app/', { entries, fallback: fallback as Record<string, number> })
}

function randomPatch(prng: Prng, kind: Kind): Patch {
  const number = () => prng.between(1, 100_000)
  const valueFor = (name: string) => {
    if (prng.chance(0.08)) return undefined
    if (prng.chance(0.1)) return prng.pick(['25%', 1.5, null])
    return name === 'limits' && kind === 'fields' ? { min: number(), max: number() } : number()
  }
  const names = Array.from({ length: prng.between(1, 3) }, () => prng.pick(NAMES))
  return Object.fromEntries(names.map((name) => [name, valueFor(name)]))
}

/** Every version that has been stored, and the counts of what the run has covered. */
class History {
  readonly #versions = new Map<string, Entry[]>()
  readonly counts: Record<string, number> = {}
  compacted = 1n

  count(what: string): void {
    this.counts[what] = (this.counts[what] ?? 0) + 1
  }

  /** Records the fields after a write, and reports whether it changed one. */
  record(stored: ReadonlyMap<string, Entry>): boolean {
    const changed = NAMES.filter(
      (name) => stored.get(name)?.revision !== this.#of(name)[0]?.revision,
    )
    for (const name of changed) {
      const entry = stored.get(name)
      this.#versions.set(name, entry ? [entry, ...this.#of(name)] : [])
    }
    return changed.length > 0
  }

  /** Applies the model to each field, and adds the versions that the reader obtains to `seen`. */
  predict(app: App, kind: Kind, seen: Set<Entry>) {
    const obtain: Obtain = (version, next) => {
      if (next === undefined || next.revision > this.compacted) seen.add(version)
      else this.count(seen.has(version) ? 'compacted, but seen' : 'compacted')
      return seen.has(version)
    }
    const values: Record<string, unknown> = {}
    const invalid: Entry[] = []
    for (const name of NAMES) {
      const [schema, fallback] =
        kind === 'fields' ? [app.fields[name], app.fallback[name]] : [app.entries]
      if (schema === undefined) continue
      const { value, from } = model(schema, fallback, this.#of(name), obtain)
      if (value !== undefined) values[name] = value
      if (from !== 0) invalid.push(...this.#of(name).slice(0, 1))
      this.count(`served: ${from}`)
    }
    return { values, invalid }
  }

  #of(name: string): Entry[] {
    return this.#versions.get(name) ?? []
  }
}

test('readers of fields match the model, without a published schema', () =>
  run('fields', 'without'))

test.each<[Kind, string]>([
  ['fields', 'with'],
  ['entries', 'with'],
  ['entries', 'without'],
])('readers of %s match the model, %s a published schema', run)

async function run(kind: Kind, schema: string): Promise<void> {
  const prng = new Prng(BigInt(SEED), `${kind} ${schema}`)
  const { deployment, client, keys, stored, tools, publish } = setUp(define(NEW, kind))
  if (schema === 'with') await publish()
  const history = new History()
  /** Starts an isolate, and returns a function that reads from it and checks the result. */
  const startReader = (app: App) => {
    const [seen, reported] = [new Set<Entry>(), new Set<Entry>()]
    let errors = 0
    const config = client().config(define(app, kind), { onError: () => errors++ })
    return async (context: string) => {
      const { value, invalid, stale } = await config.snapshot()
      const expected = history.predict(app, kind, seen)
      for (const entry of expected.invalid) reported.add(entry)
      expect(
        [value, invalid.map(({ field }) => field).sort(), errors, stale],
        context,
      ).toStrictEqual([
        expected.values,
        expected.invalid.map(({ key }) => key),
        reported.size,
        false,
      ])
    }
  }
  const [busy, quiet] = [[OLD, NEW].map(startReader), [OLD, NEW].map(startReader)]
  const recent = (back: number) =>
    BigInt(Math.max(Number(history.compacted), Number(keys.revision) - prng.between(0, back)))
  const all = Object.entries<Tool>(tools)
  const unused = () => all.filter(([name]) => !history.counts[name])
  for (let writes = 0, attempts = 0; writes < WRITES || unused().length > 0; attempts++) {
    expect(attempts, 'a tool never stores anything').toBeLessThan(500 + 10 * WRITES)
    const [name, tool] = prng.pick(writes >= WRITES && prng.chance(0.8) ? unused() : all)
    deployment.cluster.run(100)
    const isAccepted = await tool(randomPatch(prng, kind), recent(8))
    if (!history.record(await stored())) continue
    const context = `write ${++writes}, by ${name}`
    expect(isAccepted, context).toBe(true)
    history.count(name)
    const revision = recent(2)
    if (prng.chance(0.1) && revision > history.compacted) {
      await keys.compact(revision)
      history.compacted = revision
    }
    // Every copy expires.
    vi.advanceTimersByTime(6000)
    const readers = [
      ...busy,
      ...quiet.filter(() => prng.chance(0.2)),
      ...[OLD, NEW].map(startReader),
    ]
    for (const check of readers) await check(context)
  }
  console.log(JSON.stringify(history.counts))
}
