/**
 * Random valid and invalid writes to a configuration, through any set of tools. No read may fail, or
 * miss a settled write that the reader's schema accepts, and a reader that skips a write must say so.
 */
import { expect } from 'vitest'
import { z } from 'zod'
import { SCHEMA_KEY_PREFIX } from '../../../src/schema/index.ts'
import { Prng } from '../../../test/harness/prng.ts'
import { SEED } from '../../../test/harness/seed.ts'
import { type Client, op, type QuorateError } from '../src/index.ts'

/** Each valid value is a number that no other write has used. The export loses the refinement. */
const Field = z
  .int()
  .refine((n) => n % 5 !== 0)
  .default(1)
const NAMES = ['a', 'b', 'c', 'd'] as const
const Shop = z.object({ a: Field, b: Field, c: Field, d: Field })
const TYPOS = ['25%', '"7"', 'on', '', '1.5', '{"a":', '1e999']

const isValid = (text: string | null): boolean =>
  text === null || (/^\d+$/.test(text) && Number(text) % 5 !== 0)

/** The random input of one write under `shop/`. A tool uses the part that it needs. */
export interface Write {
  readonly name: string
  readonly text: string
  /** Up to three fields. Null deletes one, and a text may be the one that is already stored. */
  readonly changes: ReadonlyMap<string, string | null>
  /** A recent revision. */
  readonly earlier: bigint
  readonly stored: ReadonlyMap<string, { readonly text: string; readonly revision: bigint }>
}

/**
 * Makes a write and settles it. Returns `'rejected'` if it was invalid. It may return the fields that
 * it has reported as set, which readers must see even if the stored value is still the same.
 */
export type Tool = (write: Write) => Promise<unknown>

const SETTLE = { settle: true }

export const operationsOf = ({ changes }: Pick<Write, 'changes'>) =>
  [...changes].map(([name, text]) => (text === null ? op.delete(name) : op.put(name, text)))

export function clientTools(client: Client): Record<string, Tool> {
  const keys = client.namespace('shop/')
  return {
    put: ({ name, text }) => keys.put(name, text, SETTLE),
    delete: ({ name }) => keys.delete(name, SETTLE),
    txn: (write) =>
      keys
        .txn()
        .then(...operationsOf(write))
        .commit(SETTLE),
    rollback: ({ earlier }) => keys.rollback({ prefix: '' }, earlier, SETTLE),
    'config.set': async ({ name, text }) => {
      await client.config('shop/', Shop).set({ [name]: Number(text) }, SETTLE)
      return [name]
    },
  }
}

function rejectedOrThrow(error: QuorateError): 'rejected' {
  if (error.name === 'ConfigError' || error.reason === 'invalidValue') return 'rejected'
  throw error
}

interface Workload {
  /** Returns a new client, which has no cache. */
  readonly connect: () => Client
  readonly tools: Readonly<Record<string, Tool>>
  readonly writes: number
  readonly isPublished: boolean
  readonly beforeWrite?: () => void
}

/** Runs a workload on an empty `shop/`. It prints the counts, which `--silent=false` shows. */
export async function runWorkload({ connect, tools, writes, isPublished, beforeWrite }: Workload) {
  const prng = new Prng(BigInt(SEED), 'config workload')
  const reader = () => connect().config('shop/', Shop, { onError() {} })
  const [client, running] = [connect(), reader()]
  const schema = JSON.stringify(z.toJSONSchema(Shop, { io: 'input' }))
  if (isPublished) await client.put(`${SCHEMA_KEY_PREFIX}shop/`, schema)
  const read = async (): Promise<Write['stored']> => {
    const entries = await client.namespace('shop/').getAll({ prefix: '' })
    return new Map(entries.map((e) => [e.key, { text: e.text(), revision: e.revision }]))
  }
  /** For each field, what its last wholly valid write stored, and every later write. */
  const allowed = new Map<string, Set<number>>(NAMES.map((name) => [name, new Set([1])]))
  /**
   * The values of fields that an invalid write has deleted. If such a field is written and deleted
   * again, a reader sees no trace of that, and keeps these until the configuration is valid.
   */
  const hidden = new Map<string, number[]>()
  const counts = { rejected: 0, stale: 0, byTool: {} as Record<string, number> }
  let [stored, next] = [await read(), 2]
  const first = Number(client.revision)
  const randomText = (): string => (prng.chance(0.15) ? prng.pick(TYPOS) : String(next++))
  const randomName = (): string => (prng.chance(0.03) ? 'typo' : prng.pick(NAMES))
  const randomChange = (name = randomName()) => {
    const same = prng.chance(0.2) ? stored.get(name)?.text : undefined
    return [name, prng.chance(0.2) ? null : (same ?? randomText())] as const
  }
  /** Every tool has a turn before any has another. */
  let turns: [string, Tool][] = []
  for (let i = 0; i < writes; i++) {
    beforeWrite?.()
    if (turns.length === 0) turns = Object.entries(tools)
    const [toolName, tool] = prng.pick(turns)
    turns = turns.filter(([name]) => name !== toolName)
    counts.byTool[toolName] = (counts.byTool[toolName] ?? 0) + 1
    const before = stored
    const outcome = await tool({
      name: randomName(),
      text: randomText(),
      changes: new Map([randomChange(), randomChange(), randomChange()]),
      earlier: BigInt(Math.max(first, Number(client.revision) - prng.between(1, 20))),
      stored,
    }).catch(rejectedOrThrow)
    stored = await read()
    const context = `after write ${i}, by ${toolName}`
    if (outcome === 'rejected') {
      expect(stored, context).toEqual(before)
      counts.rejected++
      continue
    }
    const textOf = (name: string) => stored.get(name)?.text ?? null
    const changed = NAMES.filter(
      (name) =>
        before.get(name)?.revision !== stored.get(name)?.revision ||
        (Array.isArray(outcome) && outcome.includes(name)),
    )
    const isAccepted = changed.every((name) => isValid(textOf(name)))
    for (const name of changed) {
      if (!isAccepted && !stored.has(name))
        hidden.set(name, [...(hidden.get(name) ?? []), ...(allowed.get(name) ?? [])])
      if (isAccepted) allowed.get(name)?.clear()
      if (!stored.has(name)) for (const n of hidden.get(name) ?? []) allowed.get(name)?.add(n)
      allowed.get(name)?.add(Number(textOf(name) ?? 1))
    }
    if (isPublished) for (const { text } of stored.values()) expect(text).toMatch(/^\d+$/)
    const [old, fresh] = [await running.snapshot(), await reader().snapshot()]
    expect(old.value, context).toEqual(fresh.value)
    for (const name of NAMES)
      expect([...(allowed.get(name) ?? [])], `${name} ${context}`).toContain(fresh.value[name])
    const isStale = !NAMES.every((name) => isValid(textOf(name)))
    expect([old.stale, fresh.stale], context).toEqual([isStale, isStale])
    counts.stale += Number(isStale)
  }
  console.log(JSON.stringify(counts))
  expect(Math.min(counts.rejected, counts.stale)).toBeGreaterThan(0)
}
