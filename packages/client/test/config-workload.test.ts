/**
 * Random valid and invalid writes, through each kind of call that a tool can make. No read may fail,
 * or miss a write that the reader's schema accepts, and a reader that skips a write must say so.
 */
import { expect, test } from 'vitest'
import { z } from 'zod'
import { SCHEMA_KEY_PREFIX } from '../../../src/schema/index.ts'
import { Prng } from '../../../test/harness/prng.ts'
import { rounds, SEED } from '../../../test/harness/seed.ts'
import { useJumpingClock } from '../../../test/harness/timers.ts'
import { Deployment, LOCAL_ORIGIN } from '../../../test/worker/deployment.ts'
import { connect, op, type QuorateError } from '../src/index.ts'
import { SetCacheLifetime } from '../src/rpc.ts'

useJumpingClock()

/** Each valid value is a number that no other write has used. The export loses the refinement. */
const Field = z
  .int()
  .refine((n) => n % 5 !== 0)
  .default(1)
const NAMES = ['a', 'b', 'c', 'd'] as const
const Shop = z.object({ a: Field, b: Field, c: Field, d: Field })
const TYPOS = ['25%', '"7"', 'on', '', '1.5', '{"a":', '1e999']

type Changes = ReadonlyMap<string, string | null>
const isValid = (text: string | null): boolean =>
  text === null || (/^\d+$/.test(text) && Number(text) % 5 !== 0)

test.each([
  ['with a published schema', true],
  ['without one', false],
])('no invalid write takes a reader down, %s', async (_, isPublished) => {
  const prng = new Prng(BigInt(SEED), 'config workload')
  const d = Deployment.single()
  const client = () =>
    connect({ url: LOCAL_ORIGIN, session: false, fetch: (url, init) => d.fetch(String(url), init) })
  const reader = () => client().config('shop/', Shop, { onError() {} })
  const [writer, running] = [client(), reader()]
  const keys = writer.namespace('shop/')
  await writer.call(SetCacheLifetime, { lifetime_ms: 100 })
  if (isPublished)
    await writer.put(
      `${SCHEMA_KEY_PREFIX}shop/`,
      JSON.stringify(z.toJSONSchema(Shop, { io: 'input' })),
    )
  const stored = async (): Promise<Changes> =>
    new Map((await keys.getAll({ prefix: '' })).map((e) => [e.key, e.text()]))
  /** For each field, what its last wholly valid write stored, and every later write. */
  const allowed = new Map<string, Set<number>>(NAMES.map((name) => [name, new Set([1])]))
  /**
   * The values of fields that an invalid write has deleted. If such a field is written and deleted
   * again, a reader sees no trace of that, and keeps these until the configuration is valid.
   */
  const hidden = new Map<string, number[]>()
  const counts = { rejected: 0, stale: 0 }
  let next = 2
  const randomText = (): string => (prng.chance(0.15) ? prng.pick(TYPOS) : String(next++))
  const randomName = (): string => (prng.chance(0.03) ? 'typo' : prng.pick(NAMES))
  const settle = { settle: true }
  const tools = [
    () => keys.put(randomName(), randomText(), settle),
    () => keys.delete(randomName(), settle),
    () => {
      const names = [...new Set([randomName(), randomName(), randomName()])]
      const ops = names.map((name) =>
        prng.chance(0.2) ? op.delete(name) : op.put(name, randomText()),
      )
      return keys
        .txn()
        .then(...ops)
        .commit(settle)
    },
    () =>
      keys.rollback(
        { prefix: '' },
        BigInt(Math.max(1, Number(writer.revision) - prng.between(1, 20))),
        settle,
      ),
    () => writer.config('shop/', Shop).set({ [prng.pick(NAMES)]: next++ }, settle),
  ]
  for (let i = 0; i < rounds(60, 5000); i++) {
    d.cluster.run(1000)
    const before = await stored()
    const error = await prng
      .pick(tools)()
      .then(
        () => null,
        (thrown: QuorateError) => thrown,
      )
    const after = await stored()
    if (error !== null) {
      expect(error.name === 'ConfigError' || error.reason === 'invalidValue', error.message).toBe(
        true,
      )
      expect(after).toEqual(before)
      counts.rejected++
      continue
    }
    const changed = NAMES.filter((name) => before.get(name) !== after.get(name))
    const isAccepted = changed.every((name) => isValid(after.get(name) ?? null))
    for (const name of changed) {
      if (!isAccepted && !after.has(name))
        hidden.set(name, [...(hidden.get(name) ?? []), ...(allowed.get(name) ?? [])])
      if (isAccepted) allowed.get(name)?.clear()
      if (!after.has(name)) for (const n of hidden.get(name) ?? []) allowed.get(name)?.add(n)
      allowed.get(name)?.add(Number(after.get(name) ?? 1))
    }
    if (isPublished) for (const text of after.values()) expect(text).toMatch(/^\d+$/)
    const [old, fresh] = [await running.snapshot(), await reader().snapshot()]
    expect(old.value).toEqual(fresh.value)
    for (const name of NAMES)
      expect([...(allowed.get(name) ?? [])], `${name} in round ${i}`).toContain(fresh.value[name])
    const isStale = !NAMES.every((name) => isValid(after.get(name) ?? null))
    expect([old.stale, fresh.stale]).toEqual([isStale, isStale])
    counts.stale += Number(isStale)
  }
  expect(Math.min(counts.rejected, counts.stale)).toBeGreaterThan(0)
})
