/** Composes the JSON Schema of a definition from those of its fields. */
import { isDeepStrictEqual } from 'node:util'
import type { ConfigField } from '@quorate/client'
import { validateField } from '@quorate/client/internal'
import { isUsablePattern, PrefixSchema } from '../../../../src/schema/index.ts'
import { CommandError, EXIT } from '../errors.ts'
import {
  choicesOf,
  converterOf,
  type Findings,
  isAsynchronous,
  type JsonNode,
  probe,
} from './libraries.ts'
import type { ProjectConfig } from './project.ts'

export interface ExportedSchema {
  readonly json: Uint8Array
  /** A line for each field that the cluster cannot check fully. */
  readonly warnings: readonly string[]
}

type Source = Pick<ProjectConfig, 'definition' | 'file'>

/** A shift that changes every part of a date, from the year to the milliseconds. */
const CLOCK_SHIFT_MS = Date.UTC(1971, 6, 11, 12, 1, 1, 1)

/** Returns the schema to publish. Rejects with a CommandError if a field cannot be published. */
export async function exportSchema(source: Source): Promise<ExportedSchema> {
  const { definition } = source
  const { fields, entries } = definition
  const warnings: string[] = []
  const properties: Record<string, JsonNode> = {}
  const required: string[] = []
  for (const [name, field] of Object.entries(entries ? { '*': entries } : fields)) {
    const { node, warning } = await exportField(source, name, field)
    if (warning) warnings.push(`${definition.prefix}${name}: ${warning}`)
    const segment = encodeURIComponent(name.replaceAll('~', '~0'))
    properties[name] = embed(node, entries ? '#/additionalProperties' : `#/properties/${segment}`)
    if (validateField(definition, name, undefined).issues) {
      required.push(name)
      delete properties[name].default
    }
  }
  const shape = entries ? { additionalProperties: properties['*'] } : { properties, required }
  return { json: Buffer.from(JSON.stringify({ type: 'object', ...shape })), warnings }
}

async function exportField({ definition, file }: Source, name: string, field: ConfigField) {
  const [schema, , preset] = '~standard' in field ? [field] : field
  if (isAsynchronous(schema))
    throw new CommandError(
      `${definition.prefix}${name} has an asynchronous validator, so readers would reject its values`,
      EXIT.error,
      'Make the validator synchronous. Run checks that need I/O before you write the value.',
    )
  const findings: Findings = { omitted: new Set(), switches: [] }
  let node: JsonNode
  try {
    const convert = await converterOf(schema, file, findings)
    node = withoutChangingDefaults(() => ({
      default: typeof preset === 'function' ? preset() : preset,
      ...convert(),
    }))
    const record = { additionalProperties: embed(node, '#/additionalProperties') }
    const { others } = new PrefixSchema(Buffer.from(JSON.stringify(record)))
    findings.switches.push({ schema, choices: choicesOf(Object(others)) })
  } catch (error) {
    return {
      node: {},
      warning: `the cluster accepts any JSON, because the export failed: ${Object(error).message}.`,
    }
  }
  for (const { pattern = '', patternProperties } of subschemas(node)) {
    if (patternProperties) findings.omitted.add('properties that a pattern selects')
    if (!isUsablePattern(pattern)) findings.omitted.add('a pattern that is invalid with the u flag')
  }
  rejectStuckSwitches(definition.prefix + name, findings)
  const omitted = [...findings.omitted].join(' or ')
  return { node, warning: omitted && `the cluster and the dashboard cannot check ${omitted}.` }
}

function rejectStuckSwitches(key: string, { switches }: Findings): void {
  for (const { schema, choices } of switches) {
    const results = choices.map((choice) => probe(schema, choice))
    const values = results.flatMap(({ issues, value }) => (issues ? [] : [value]))
    if (values.length > 1 && values.every((value) => isSame(value, values[0])))
      throw new CommandError(
        `${key} cannot be changed: its validator returns the same result for ${choices.map((choice) => JSON.stringify(choice)).join(' and ')}`,
        EXIT.error,
        'Values are stored as JSON, not as text. Remove the preprocess or the transform.',
      )
  }
}

/** Instances of a class can differ in hidden state, so only JSON is compared by its content. */
function isSame(a: unknown, b: unknown): boolean {
  try {
    return a === b || isDeepStrictEqual(a, JSON.parse(JSON.stringify(b)))
  } catch {
    return false
  }
}

/**
 * Converts twice, and omits the defaults that differ, so that an unchanged definition has an
 * unchanged schema. The second run has another date, because Zod hides if a default is a function.
 */
function withoutChangingDefaults(convert: () => JsonNode): JsonNode {
  const run = (): JsonNode =>
    JSON.parse(
      JSON.stringify(convert(), (_, value) => (typeof value === 'bigint' ? undefined : value)),
    )
  const root = run()
  const later = subschemas(withShiftedClock(run))
  for (const [i, node] of subschemas(root).entries())
    if (!isDeepStrictEqual(node.default, later[i]?.default)) delete node.default
  return root
}

function withShiftedClock<T>(work: () => T): T {
  const real = Date
  const now = () => real.now() + CLOCK_SHIFT_MS
  globalThis.Date = new Proxy(real, {
    construct: (_, args) => Reflect.construct(real, args.length > 0 ? args : [now()]),
    get: (_, key) => (key === 'now' ? now : Reflect.get(real, key)),
  })
  try {
    return work()
  } finally {
    globalThis.Date = real
  }
}

/** Returns a copy of a document for the position `pointer` in another one. */
function embed(document: JsonNode, pointer: string): JsonNode {
  const root = structuredClone(document)
  for (const node of subschemas(root)) {
    delete node.$schema
    delete node.$id
    if (typeof node.$ref === 'string') node.$ref = node.$ref.replace(/^#/, pointer)
    // Alternatives can overlap once their refinements are left out.
    if (node.oneOf) node.anyOf ??= node.oneOf
    delete node.oneOf
  }
  return root
}

/** Lists a schema and all its subschemas, but not data such as a default. */
function subschemas(node: unknown): JsonNode[] {
  if (typeof node !== 'object' || node === null) return []
  const children = Object.entries(node).flatMap(([keyword, value]) => {
    if (/^(default|const|enum|examples)$/.test(keyword)) return []
    const isMap = /^(properties|patternProperties|\$defs|definitions)$/.test(keyword)
    return isMap ? Object.values(value) : value
  })
  return [node as JsonNode, ...children.flatMap(subschemas)]
}
