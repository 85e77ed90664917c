/**
 * Converts one field to JSON Schema. The libraries' converters silently omit some rules, and export
 * others that apply only after the value has been changed. The hooks here report the first kind,
 * and remove the second, which would reject valid values.
 */
import { isAsyncFunction } from 'node:util/types'
import type { ConfigSchema } from '@quorate/client'
import { validateField } from '@quorate/client/internal'
import { FORMATS, type SchemaObject } from '../../../../src/schema/index.ts'
import { importFrom } from './project.ts'

export type JsonNode = { -readonly [Key in keyof SchemaObject]: SchemaObject[Key] } & Record<
  string,
  unknown
>

/** Ends the traversal of a recursive schema that creates its parts on demand. */
const MAX_PARTS = 10_000

/** What a conversion has found out about a field. */
export interface Findings {
  /** What the JSON Schema lacks, such as "a refinement". */
  readonly omitted: Set<string>
  /** The parts that are exported as a boolean or an enum. */
  readonly switches: { readonly schema: ConfigSchema; readonly choices: readonly unknown[] }[]
}

const target = 'draft-2020-12'
const ANNOTATIONS = ['title', 'description', 'default']
/** These still hold if the app first trims a string or changes its case. */
const AFTER_TIDYING = ['format', 'minLength']
const TRANSFORM = 'a transform'
const REFINEMENT = 'a refinement'
const FLAGS = 'a pattern with flags'
const ZOD_3 =
  "Zod 3 cannot export JSON Schema. With zod 3.25 or later, define the fields with import * as z from 'zod/v4'"

/** Returns a function that converts the schema. Rejects with the reason if there is none. */
export async function converterOf(
  schema: ConfigSchema,
  file: string,
  findings: Findings,
): Promise<() => JsonNode> {
  const { vendor, jsonSchema } = Object(schema['~standard'])
  const libraryOptions = OPTIONS.get(vendor)?.(findings, Object(schema))
  if (jsonSchema) return () => jsonSchema.input({ target, libraryOptions })
  const load = (id: string) =>
    importFrom(file, id).then(Object, () => Promise.reject(new Error(`${id} is not installed`)))
  if (vendor === 'valibot') {
    const { toJsonSchema } = await load('@valibot/to-json-schema')
    return () => toJsonSchema(schema, { target, typeMode: 'input', ...libraryOptions })
  }
  if (vendor === 'zod' && !('_zod' in schema)) throw new Error(ZOD_3)
  if (!('_zod' in schema)) throw new Error(`this version of ${vendor} cannot export JSON Schema`)
  const { toJSONSchema } = await load('zod/v4/core')
  return () => toJSONSchema(schema, { target, io: 'input', ...libraryOptions })
}

const OPTIONS = new Map<string, (findings: Findings, root: ValibotNode & ArkNode) => object>([
  ['zod', zodOptions],
  ['valibot', valibotOptions],
  ['arktype', arkOptions],
])

/** Returns the values of a boolean or an enum, without null. Empty for any other schema. */
export function choicesOf(node: SchemaObject): readonly unknown[] {
  const types = [node.type].flat().filter((type) => type !== 'null')
  if (node.const !== undefined || node.enum)
    return (node.enum ?? [node.const]).filter((value) => value !== null)
  if (types.join() === 'boolean') return [true, false]
  const parts = (node.anyOf ?? [])
    .map(Object)
    .filter(({ type }) => type !== 'null')
    .map(choicesOf)
  return parts.some(({ length }) => length === 0) ? [] : [...new Set(parts.flat())]
}

/** Validates a value as a reader would. */
export function probe(entries: ConfigSchema, value: unknown) {
  const definition = { prefix: '', fields: {}, entries, fallback: undefined }
  return validateField(definition, 'value', JSON.stringify(value))
}

/**
 * Reports whether a schema is declared as asynchronous: Valibot marks it, and Zod's definition has
 * an `async` function. Any other is noticed when it first returns a promise for a value.
 */
export function isAsynchronous(schema: ConfigSchema): boolean {
  const parts = new Set<unknown>('_zod' in schema ? [schema] : [])
  for (const part of parts)
    if (typeof part === 'object' && parts.size < MAX_PARTS)
      for (const child of Object.values(Object(part)._zod?.def ?? part ?? {})) parts.add(child)
  return Object(schema).async === true || [...parts].some(isAsyncFunction)
}

function keepOnly(node: JsonNode, keywords: readonly string[]): void {
  for (const keyword of Object.keys(node))
    if (!ANNOTATIONS.includes(keyword) && !keywords.includes(keyword)) delete node[keyword]
}

function dropPattern(node: JsonNode, { source }: RegExp): void {
  if (node.pattern === source) delete node.pattern
  if (node.allOf) node.allOf = node.allOf.filter((part) => Object(part).pattern !== source)
}

/** JSON Schema cannot express these flags. */
const hasFlags = (pattern: RegExp): boolean => /[imsv]/.test(pattern.flags)

/** Removes the properties that the app accepts as absent, as with Zod's `catch`. */
function relaxRequired(node: JsonNode, shape: Readonly<Record<string, ConfigSchema>>): void {
  const isOptional = (schema?: ConfigSchema): boolean => {
    const definition = { prefix: '', fields: {}, entries: undefined, fallback: undefined }
    const result =
      schema && validateField({ ...definition, fields: { schema } }, 'schema', undefined)
    return Object(result).value !== undefined
  }
  if (node.required) node.required = node.required.filter((name) => !isOptional(shape[name]))
}

interface ZodNode extends ConfigSchema {
  readonly _zod: { readonly def: ZodDef }
}

interface ZodDef {
  readonly type?: string
  readonly in?: ZodNode
  readonly shape?: Record<string, ZodNode>
  readonly checks?: readonly ZodNode[]
  readonly check?: string
  readonly format?: string
  readonly pattern?: RegExp
  readonly local?: boolean
  readonly fn?: unknown
  readonly hostname?: RegExp
  readonly protocol?: RegExp
  readonly tx?: (value: string) => string
}

function zodOptions({ omitted, switches }: Findings): object {
  const override = ({
    zodSchema: schema,
    jsonSchema: node,
  }: {
    zodSchema: ZodNode
    jsonSchema: JsonNode
  }) => {
    const { def } = schema._zod
    const checks = [def, ...(def.checks ?? []).map(({ _zod }) => _zod.def)]
    for (const check of checks) {
      if (check.format && def.type === 'string') adjustZodFormat(check, node, omitted)
      if (check.check === 'custom' || check.check === 'property') omitted.add(REFINEMENT)
    }
    const lastRule = checks.findLastIndex(({ tx }) => !tx)
    for (const { tx } of checks.slice(0, lastRule)) {
      if (tx === undefined) continue
      const isTidying = def.type === 'string' && tx(' a_ B ').trim().toLowerCase() === 'a_ b'
      const before = Object.keys(node).length
      keepOnly(node, ['type', ...(isTidying ? AFTER_TIDYING : [])])
      if (Object.keys(node).length < before) omitted.add(TRANSFORM)
    }
    if (def.shape) relaxRequired(node, def.shape)
    if (/^(date|bigint|map|set)$/.test(def.type ?? '')) omitted.add(`the type ${def.type}`)
    if (def.type === 'pipe' || def.type === 'transform') omitted.add(TRANSFORM)
    if (def.in?._zod.def.type !== 'transform') return
    // Zod exports the output of a preprocess. It is a usable input only if it passes unchanged.
    const choices = choicesOf(node)
    switches.push({ schema, choices })
    const isUnchanged = (choice: unknown) => Object(probe(schema, choice)).value === choice
    if (choices.length === 0 || !choices.every(isUnchanged)) keepOnly(node, [])
  }
  return { unrepresentable: 'any', override }
}

function adjustZodFormat(check: ZodDef, node: JsonNode, omitted: Set<string>): void {
  const { format, pattern } = check
  const dateTime = check.local ? 'date-time-local' : 'date-time'
  const name = format === 'url' ? 'uri' : format === 'datetime' ? dateTime : format
  const isCustom =
    (check.fn && name !== 'hostname') || (name === 'email' && !pattern?.source.includes('@'))
  // Zod omits some formats, and lets a later rule such as `startsWith` replace the others.
  if (isCustom) delete node.format
  else if (name && FORMATS.has(name)) node.format = name
  if (check.hostname || check.protocol) omitted.add("the rule for the URL's protocol or host")
  if (pattern === undefined) {
    if (name !== 'uri') omitted.add(`the format ${format}`)
  } else if (hasFlags(pattern)) {
    dropPattern(node, pattern)
    omitted.add(FLAGS)
  } else if (name === 'ipv6' || name === 'cidrv6') {
    // Zod itself does not use these patterns, which are too strict.
    dropPattern(node, pattern)
  }
}

interface ValibotNode {
  readonly kind?: string
  readonly type: string
  readonly pipe?: readonly ValibotNode[]
  readonly entries?: Record<string, ConfigSchema>
  readonly requirement?: unknown
}

interface ValibotContext {
  readonly valibotSchema: ValibotNode
  readonly valibotAction: ValibotNode
  readonly jsonSchema: JsonNode
  readonly errors?: readonly string[]
}

function valibotOptions({ omitted }: Findings, root: ValibotNode): object {
  const changesValue = ({ kind, type }: ValibotNode) =>
    kind === 'transformation' && !/^(brand|flavor|readonly)$/.test(type)
  // The converter can stop in the middle of a pipe without calling a hook.
  const inspectPipe = (schema: unknown): void => {
    const [first, ...rest]: ValibotNode[] = Object(schema).pipe ?? []
    if (first) inspectPipe(first)
    if (rest.some(changesValue)) omitted.add(TRANSFORM)
    else if (rest.some(({ kind }) => kind === 'schema')) omitted.add(REFINEMENT)
  }
  inspectPipe(root)
  const overrideSchema = ({ valibotSchema: schema, jsonSchema: node, errors }: ValibotContext) => {
    const children = [...Object.values(schema).flat(), ...Object.values(schema.entries ?? {})]
    for (const child of children) inspectPipe(child)
    if (schema.entries) relaxRequired(node, schema.entries)
    if (errors && schema.type !== 'record') omitted.add(`the type ${schema.type}`)
  }
  /** The keywords that a node may have, once its pipe has changed the value. */
  const allowed = new Map<JsonNode, readonly string[]>()
  const overrideAction = ({ valibotAction: action, jsonSchema: node, errors }: ValibotContext) => {
    const { type, requirement } = action
    if (changesValue(action)) {
      omitted.add(TRANSFORM)
      const isTidying = /^(trim|to_(lower|upper)_case)/.test(type)
      allowed.set(node, [...Object.keys(node), ...(isTidying ? AFTER_TIDYING : [])])
    } else if (requirement instanceof RegExp && !hasFlags(requirement) && !node.pattern) {
      node.pattern = requirement.source
    } else if (requirement instanceof RegExp && hasFlags(requirement) && node.pattern) {
      dropPattern(node, requirement)
      omitted.add(FLAGS)
    } else if (errors && action.kind === 'validation') omitted.add(REFINEMENT)
    if (type === 'iso_date_time') node.format = 'date-time-local'
    keepOnly(node, allowed.get(node) ?? Object.keys(node))
  }
  return { errorMode: 'ignore', overrideSchema, overrideAction }
}

interface ArkNode {
  readonly json?: unknown
}

function arkOptions({ omitted }: Findings, { json = {} }: ArkNode): object {
  if (JSON.stringify(json).includes('"morphs":[')) omitted.add(TRANSFORM)
  const fallback = ({ code, base }: { code: string; base: object }) => {
    omitted.add({ predicate: REFINEMENT, patternFlags: FLAGS }[code] ?? `ArkType's "${code}" rule`)
    return base
  }
  return { fallback }
}
