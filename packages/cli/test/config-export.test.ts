// @module-tag slow
import { type ConfigField, defineConfig } from '@quorate/client'
import { validateField } from '@quorate/client/internal'
import { toStandardJsonSchema } from '@valibot/to-json-schema'
import { scope, type } from 'arktype'
import * as v from 'valibot'
import { expect, test } from 'vitest'
import * as z from 'zod'
import * as mini from 'zod/mini'
import * as z3 from 'zod/v3'
import { PrefixSchema } from '../../../src/schema/index.ts'
import { exportSchema } from '../src/config/export.ts'

/** A name that a reference must escape. */
const NAME = 'a ~1%20$&'

async function exported(field: ConfigField, file = import.meta.filename) {
  const definition = defineConfig('shop/', { fields: { [NAME]: field }, failClosed: true })
  const { json, warnings } = await exportSchema({ definition, file })
  const schema = new PrefixSchema(json, { thorough: true })
  const accepts = (value: unknown) => !schema.checkInput(NAME, Buffer.from(JSON.stringify(value)))
  return { definition, schema, warnings, accepts }
}

const Tree: z.ZodType = z.object({ n: z.int(), children: z.lazy(() => z.array(Tree)).optional() })
const country = v.pipe(v.string(), v.toUpperCase(), v.regex(/^[A-Z]{2}$/))
const today = () => new Date().toISOString().slice(0, 10)

test.each<[string, ConfigField, unknown, unknown]>([
  ['a URL in Zod', z.url().startsWith('h'), 'https://c.example', 'h.example'],
  ['a URL in Valibot', v.pipe(v.string(), v.url()), 'https://c.example', 'c.example'],
  ['a URL in ArkType', type('string.url').optional(), 'https://c.example', 'c.example'],
  ['a URL in Zod Mini', mini.url(), 'https://c.example', 'c.example'],
  ['an address in Valibot', v.pipe(v.string(), v.email()), 'a@b.example', 'a@b'],
  ['a trimmed address', z.string().trim().toLowerCase().email(), ' A@b.example ', 'a'],
  ['IPv6', z.ipv6(), '::ffff:10.0.0.1', '10.0.0.1'],
  ['a custom format', z.stringFormat('date', /^\d+\.\d+$/), '31.12', '2026-12-31'],
  [
    'a changed case in Zod',
    z
      .string()
      .toUpperCase()
      .regex(/^[A-Z]{2}$/)
      .optional(),
    'de',
    1,
  ],
  ['a changed case in Valibot', country, 'de', 1],
  ['a converted Valibot schema', toStandardJsonSchema(country), 'de', 1],
  ['flags in Zod', z.string().regex(/^a/i).regex(/b$/), 'Ab', 'Ac'],
  ['flags in Valibot', v.pipe(v.string(), v.regex(/^a/i)), 'A', 1],
  ['a catch', z.object({ n: z.int().catch(1) }), {}, 1],
  ['a fallback', v.object({ n: v.fallback(v.number(), 1) }), {}, 1],
  [
    'a preprocess',
    z.object({ n: z.preprocess((s: string) => s.split(','), z.array(z.string())) }),
    { n: 'a,b' },
    {},
  ],
  ['a harmless preprocess', z.preprocess((x) => x === true || x === 'true', z.boolean()), false, 1],
  ['an enum of instances', z.enum(['en', 'de']).transform((l) => new Intl.Collator(l)), 'de', 'fr'],
  [
    'refined alternatives',
    z.xor([z.int().refine((n) => n > 0), z.int().refine((n) => n < 0)]),
    1,
    '',
  ],
  ['recursion', Tree, { n: 1, children: [{ n: 2 }] }, { n: '' }],
  ['a named schema', z.array(z.int().meta({ id: 'Count' })), [1], ['']],
  ['a scope', scope({ a: { 'next?': 'a[]' } }).export().a, { next: [{}] }, { next: 1 }],
])('the export of %s accepts what the app accepts', async (_, field, valid, invalid) => {
  const { definition, accepts } = await exported(field)
  expect(validateField(definition, NAME, JSON.stringify(valid)).issues).toBeUndefined()
  expect([accepts(valid), accepts(invalid)]).toEqual([true, false])
})

test.each<[string, ConfigField]>([
  ['a refinement', z.object({ n: z.int().refine(Boolean) })],
  ['a refinement', z.int().superRefine(() => {})],
  [
    'a refinement',
    v.pipe(
      v.number(),
      v.check((n) => n > 0),
    ),
  ],
  ['a refinement', type('number').narrow(Boolean)],
  ['a transform', z.stringbool()],
  ['a transform', v.array(v.pipe(v.string(), v.transform(Number), v.minValue(1)))],
  ['a transform', type('string.json.parse')],
  ['a pattern with flags', type(/a/i)],
  ['a pattern that is invalid with the u flag', z.string().regex(/[\w-.]/)],
  ['properties that a pattern selects', z.looseRecord(z.string().regex(/^a/), z.int())],
  ['the format jwt', z.jwt()],
  ['the type date', z.coerce.date()],
  ["the rule for the URL's protocol or host", z.httpUrl()],
])('a field is named if the export lacks %s (%#)', async (what, field) => {
  expect((await exported(field)).warnings).toEqual([
    `shop/${NAME}: the cluster and the dashboard cannot check ${what}.`,
  ])
})

test.each<[string, ConfigField]>([
  ["define the fields with import * as z from 'zod/v4'", z3.boolean()],
  ['@valibot/to-json-schema is not installed', v.boolean()],
])('a field is unchecked if %s', async (reason, field) => {
  const { warnings, schema } = await exported(field, '/quorate.config.ts')
  expect(warnings).toEqual([expect.stringContaining(reason)])
  expect([schema.fields.get(NAME), schema.required]).toEqual([{}, [NAME]])
})

test.each<[ConfigField]>([
  [z.array(z.object({ n: z.int().refine(async () => true) })).default([])],
  [z.string().transform(async (text) => text)],
  [v.optionalAsync(v.string())],
])('an asynchronous validator is rejected before it has seen a value (%#)', async (field) => {
  await expect(exported(field)).rejects.toThrow(`shop/${NAME} has an asynchronous validator`)
})

const fromText = z.preprocess((text) => text !== 'false', z.boolean())
test.each<[ConfigField]>([
  [fromText.default(true)],
  [z.object({ enabled: fromText.nullable() })],
  [
    v.nullable(
      v.pipe(
        v.picklist(['on', 'off']),
        v.transform((text) => text.length > 0),
      ),
    ),
  ],
  [type("'on' | 'off'").pipe((text) => Boolean(text))],
])('a switch that no value changes is rejected (%#)', async (field) => {
  await expect(exported(field)).rejects.toThrow(`shop/${NAME} cannot be changed`)
})

const STRING = { type: 'string' }
const NESTED = { type: 'object', properties: { default: STRING } }
test.each<[ConfigField, object]>([
  [z.string().default(today), STRING],
  [z.string().default(() => crypto.randomUUID()), STRING],
  [v.optional(v.string(), today), STRING],
  [type('string').default(today), STRING],
  [z.object({ default: z.string().default(today) }).optional(), NESTED],
  [type({ default: type('string').default(today) }).optional(), NESTED],
  [type('string').default('a'), { ...STRING, default: 'a' }],
  [z.any().default(() => ({ $ref: '#' })), { default: { $ref: '#' } }],
])('only a constant default is exported (%#)', async (field, expected) => {
  const { schema, warnings } = await exported(field)
  expect([schema.fields.get(NAME), schema.required, warnings]).toEqual([expected, [], []])
})

test('the entries of a record keep their references', async () => {
  const definition = defineConfig('n/', {
    entries: z.array(z.string().meta({ id: 'Name' })),
    fallback: {},
  })
  const { json } = await exportSchema({ definition, file: import.meta.filename })
  expect(new PrefixSchema(json).others).toEqual({ type: 'array', items: STRING })
})
