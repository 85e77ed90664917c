/** Reads and changes the stored fields of a configuration. */
import { createHash } from 'node:crypto'
import type { Client, Entry } from '@quorate/client'
import {
  type ConfigWriteOptions,
  configTransaction,
  isFieldName,
  isJson,
} from '@quorate/client/internal'
import { PrefixSchema } from '../../../../src/schema/index.ts'
import { CommandError, EXIT } from '../errors.ts'
import { readPages } from '../pages.ts'
import { usageError } from '../ranges.ts'
import { normalizeJson, readSchema } from './schemas.ts'

/** Accepts whatever `q.config` can parse. */
const ANY_JSON = new PrefixSchema(Buffer.from('{"additionalProperties":true}'))

export interface Published {
  readonly prefix: string
  /** Accepts any JSON if the prefix has no schema. */
  readonly schema: PrefixSchema
  /** The published schema, and the revision of its key. Empty and 0n if there is none. */
  readonly published: { readonly json: Uint8Array; readonly revision: bigint }
  /** False if there is no schema, or if it is malformed or hidden from the user. */
  readonly isPublished: boolean
}

export interface StoredConfig extends Published {
  readonly fields: ReadonlyMap<string, Entry>
  readonly revision: bigint
}

/** The new JSON of each field. Undefined resets the field. */
export type Patch = ReadonlyMap<string, Uint8Array | undefined>

export function checkPrefix(prefix: string): void {
  if (!/(^|\/)$/.test(prefix)) throw usageError(`the prefix "${prefix}" must end with "/"`)
}

export async function readPublished(client: Client, prefix: string): Promise<Published> {
  checkPrefix(prefix)
  const { schema, ...published } = await readSchema(client, prefix)
  return { prefix, schema: schema ?? ANY_JSON, published, isPublished: schema !== null }
}

/** Reads the current schema, and the fields as of the revision `at` or now. */
export async function readConfig(
  client: Client,
  prefix: string,
  at?: bigint,
): Promise<StoredConfig> {
  const published = await readPublished(client, prefix)
  const fields = new Map<string, Entry>()
  let revision = 0n
  for await (const page of readPages(client, Buffer.from(prefix), at)) {
    revision ||= page.revision
    for (const entry of page) {
      const name = entry.key.slice(prefix.length)
      if (isFieldName(name)) fields.set(name, entry)
    }
  }
  return { ...published, fields, revision }
}

export function isDeclared({ fields, others }: PrefixSchema, name: string): boolean {
  return fields.has(name) || others !== null
}

/** Returns a field's default, or undefined if it has none. */
export function defaultOf(schema: PrefixSchema, name: string): unknown {
  return Object(schema.fields.get(name)).default
}

export function needsValue(schema: PrefixSchema, name: string): boolean {
  return schema.required.includes(name) && defaultOf(schema, name) === undefined
}

/** Returns the value of JSON, or undefined if it is malformed. */
export function parseValue(json: Uint8Array | undefined): unknown {
  const text = Buffer.from(json ?? []).toString()
  return isJson(text) ? JSON.parse(text) : undefined
}

/** Returns the part of a patch that changes something. */
export function changesOf({ fields }: StoredConfig, patch: Patch) {
  return new Map(
    [...patch].filter(([name, json]) => hashOf(json) !== hashOf(fields.get(name)?.value)),
  )
}

/** Returns a hash that ignores how JSON is spelled and ordered. Push records store it. */
export function hashOf(json: Uint8Array | undefined): string | undefined {
  if (json === undefined) return undefined
  const canonical = normalizeJson(json, { sort: true })
  return createHash('sha256').update(canonical).digest('base64url').slice(0, 16)
}

type CommitOptions = ConfigWriteOptions & { readonly message?: string | undefined }

/** Writes changes in one transaction. Returns the revision from which they are in effect. */
export async function commit(
  client: Client,
  prefix: string,
  changes: Patch,
  options: CommitOptions,
): Promise<bigint> {
  const transaction = transactionOf(client, prefix, changes, options)
  const { succeeded, revision } = await transaction.commit({ message: options.message })
  if (!succeeded) throw new ConcurrentChange()
  return revision
}

/** Throws if the cluster would reject these changes. It checks a branch even if it does not run. */
export async function checkCommit(
  client: Client,
  prefix: string,
  changes: Patch,
  options: CommitOptions = {},
): Promise<void> {
  await client
    .txn()
    .else(transactionOf(client, prefix, changes, options))
    .commit({ message: options.message })
}

function transactionOf(client: Client, prefix: string, patch: Patch, options: ConfigWriteOptions) {
  const changes = new Map(Array.from(patch, ([name, json]) => [name, json ?? null]))
  return configTransaction(client, prefix, changes, options)
}

export class ConcurrentChange extends CommandError {
  constructor() {
    super(
      'Nothing was written, because the configuration changed meanwhile.',
      EXIT.error,
      'Try again.',
    )
  }
}
