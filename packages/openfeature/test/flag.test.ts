/** The schema of a flag, in the validator and in a real member. */
// @module-tag slow
import { createRequire } from 'node:module'
import { connect, defineConfig } from '@quorate/client'
import { expect, test } from 'vitest'
import { SCHEMA_KEY_PREFIX } from '../../../src/schema/index.ts'
import { Deployment, LOCAL_ORIGIN } from '../../../test/worker/deployment.ts'
import { exportSchema } from '../../cli/src/config/export.ts'
import { flagSchema } from '../src/index.ts'

const definition = defineConfig('flags/', { entries: flagSchema, fallback: {} })
const ON_OFF = { state: 'ENABLED', variants: { on: true, off: false }, defaultVariant: 'off' }
const withRule = (targeting: unknown) => ({ ...ON_OFF, targeting })

/** Returns which of the two reject a flag. */
async function rejectersOf(flag: unknown): Promise<string[]> {
  const deployment = Deployment.single()
  const q = connect({
    url: LOCAL_ORIGIN,
    fetch: (url, init) => deployment.fetch(String(url), init),
  })
  const { json } = await exportSchema({ definition, file: import.meta.filename })
  await q.put(`${SCHEMA_KEY_PREFIX}flags/`, json)
  const rejecters = (await flagSchema['~standard'].validate(flag)).issues ? ['validator'] : []
  await q.put('flags/a', JSON.stringify(flag)).catch((error) => {
    expect(error.reason).toBe('invalidValue')
    rejecters.push('cluster')
  })
  return rejecters
}

test.each<[string, number, (rule: unknown) => unknown]>([
  ['nothing', 0, (rule) => rule],
  ['conditions', 30, (rule) => ({ if: [false, 'on', rule] })],
  ['operators without a list', 60, (rule) => ({ '!': rule })],
  ['weights', 20, (rule) => ({ fractional: [['on', rule]] })],
  ['versions', 30, (rule) => ({ sem_ver: [rule, '>', '1.0.0'] })],
])('rejects a misspelled operator inside %s, %i deep', async (_, depth, wrap) => {
  const nest = (rule: unknown) => withRule(Array.from({ length: depth }).reduce(wrap, rule))
  expect(await rejectersOf(nest({ var: 'a' }))).toEqual([])
  expect(await rejectersOf(nest({ vra: 'a' }))).toEqual(['validator', 'cluster'])
})

test.each([
  [{ state: 'Ohio' }, []],
  [{ ...withRule({}), defaultVariant: null, description: 'a', metadata: { max: 1 } }, []],
  [{ ...ON_OFF, state: 'ON' }, ['validator', 'cluster']],
  [{ state: 'ENABLED', varients: {}, defaultVariant: 'on' }, ['validator', 'cluster']],
  [withRule({ toString: [] }), ['validator', 'cluster']],
  [withRule({ var: 'a', in: [] }), ['validator', 'cluster']],
  [withRule({ sem_ver: ['1.0.0', '=>', '1.0.0'] }), ['validator', 'cluster']],
  [{ ...ON_OFF, defaultVariant: 'of' }, ['validator']],
  [{ ...ON_OFF, targetting: { var: 'a' } }, ['cluster']],
])('%j is rejected by %j', async (flag, rejecters) => {
  expect(await rejectersOf(flag)).toEqual(rejecters)
})

test("accepts every operator of flagd-core's engine, and a list of 10,000 users", async () => {
  const core = createRequire(import.meta.url).resolve('@openfeature/flagd-core')
  const { LogicEngine } = createRequire(core)('json-logic-engine')
  const rules = Object.keys(new LogicEngine().methods).map((name) => ({ [name]: [] }))
  const users = Array.from({ length: 10_000 }, (_, i) => `user-${i}`)
  expect(await rejectersOf(withRule({ or: [...rules, { in: ['a', users] }] }))).toEqual([])
})
