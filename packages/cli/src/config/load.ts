/** Loads a schema from an app's code, or from a JSON Schema file. */
import { existsSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { resolve } from 'node:path'
import { CommandError, EXIT } from '../errors.ts'

interface Issue {
  readonly message: string
  readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[]
}

/** The parts of Standard Schema and Standard JSON Schema that are used here. */
interface Standard {
  readonly vendor: string
  readonly validate?: (value: unknown) => Promise<{ readonly issues?: readonly Issue[] }>
  readonly jsonSchema?: { input(options: object): object }
}

export interface LoadedSchema {
  readonly json: Uint8Array
  /** The app's own validator. A JSON Schema file has none. */
  readonly validate?: Standard['validate']
}

/** Splits `file#export`. */
export function parseSource(source: string): { readonly file: string; readonly name?: string } {
  const [, file = source, name] = /^(.+)#([\w$]+)$/.exec(source) ?? []
  return { file: resolve(file), ...(name && { name }) }
}

export async function loadSchema(source: string): Promise<LoadedSchema> {
  const { file, name } = parseSource(source)
  const fail = (problem: string, advice?: string) =>
    new CommandError(`${source}: ${problem}`, EXIT.badInput, advice)
  const attempt = <T>(work: () => Promise<T>, advice?: string) =>
    work().catch((error: unknown) =>
      Promise.reject(fail(String(Object(error).message ?? error), advice)),
    )
  if (!existsSync(file)) throw fail('no such file')
  if (/\.json$/i.test(file)) {
    return attempt(async () => ({
      json: Buffer.from(JSON.stringify(JSON.parse(await readFile(file, 'utf8')))),
    }))
  }
  const { createJiti } = await import('jiti/static')
  const options = { fsCache: false, interopDefault: false, tsconfigPaths: true }
  const exports = await attempt(
    async () => createJiti(file, options).import<Record<string, unknown>>(file),
    'The module runs in Node.js. Keep the schema in a module of its own, which does not import "cloudflare:workers".',
  )
  const standardOf = (key: string): Standard | undefined => Object(exports[key])['~standard']
  const names = Object.keys(exports).filter(standardOf)
  const standard = standardOf(name ?? (names.length === 1 ? String(names[0]) : 'default'))
  if (standard === undefined)
    throw names.length === 0
      ? fail('it exports no Standard Schema', 'Export the schema that you pass to q.config.')
      : fail(`choose one of its schemas: ${names.join(', ')}`, `Add #${names[0]} to the file name.`)
  const { jsonSchema, vendor, validate } = standard
  if (jsonSchema === undefined)
    throw fail(
      `this ${vendor} schema has no support for Standard JSON Schema`,
      'With Valibot, export toStandardJsonSchema(schema) from @valibot/to-json-schema. With Zod, use version 4.2 or later, and not zod/mini. Otherwise, publish a JSON Schema file.',
    )
  return { json: await attempt(async () => toJsonSchema(jsonSchema, vendor)), validate }
}

/** Exports a schema. What JSON Schema cannot express is left out, so that only readers check it. */
function toJsonSchema(converter: NonNullable<Standard['jsonSchema']>, vendor: string): Uint8Array {
  // Zod and Valibot drop the flags of a regular expression, so it would reject valid values.
  const flagged = new Set<unknown>()
  const inspect = (pattern?: RegExp): void => {
    if (/[imsv]/.test(pattern?.flags ?? '')) flagged.add(pattern?.source)
  }
  type ValibotNode = { valibotAction: { requirement?: RegExp } }
  const overrideAction = ({ valibotAction }: ValibotNode) => inspect(valibotAction.requirement)
  type ZodNode = { _zod: { def: { checks?: ZodNode[]; pattern?: RegExp } } }
  const override = ({ zodSchema }: { zodSchema: ZodNode }) => {
    for (const { _zod } of [zodSchema, ...(zodSchema._zod.def.checks ?? [])])
      inspect(_zod.def.pattern)
  }
  const libraryOptions = {
    zod: { unrepresentable: 'any', override },
    valibot: { errorMode: 'ignore', overrideAction },
    arktype: { fallback: ({ base }: { base: object }) => base },
  }[vendor]
  const schema = converter.input({ target: 'draft-2020-12', libraryOptions })
  const keep = (key: string, value: unknown) =>
    key === 'pattern' && flagged.has(value) ? undefined : value
  return Buffer.from(JSON.stringify(schema, keep))
}
