/** Reads and follows the schema of a prefix and the values of its fields. */
import type { Entry } from '@quorate/client'
import { isFieldName } from '@quorate/client/internal'
import { GetSchema } from '@quorate/client/rpc'
import { useState } from 'preact/hooks'
import { PrefixSchema, SCHEMA_KEY_PREFIX, type ValueIssue } from '../../../../src/schema/index.ts'
import { spanOfScope } from '../changes/scope.ts'
import { prefixEnd, type Raw, toBytes, toRaw } from '../keys/raw.ts'
import { follow, readableSpans, toClientRange } from '../keys/read.ts'
import { type LoadFailure, useRetrying } from '../parts/retry.ts'
import type { Session } from '../session.ts'

const KEYS_PER_READ = 500
/** A form keeps all values in memory. */
const MAX_BYTES = 32 * 1024 * 1024

const NO_SCHEMA: LoadFailure = { message: 'This prefix has no valid schema.' }

/** The last write to a field. */
export interface Stored {
  /** Null if the field has no key. */
  readonly text: string | null
  readonly revision: bigint
  readonly issue: ValueIssue | null
}

export const ABSENT: Stored = { text: null, revision: 0n, issue: null }

export interface Configuration {
  readonly schema: PrefixSchema
  /** By the field's name within the prefix. */
  readonly values: Map<Raw, Stored>
  /** Whether the prefix had keys in subfolders when it was loaded. Those are not fields. */
  hasFolders: boolean
}

type Written = Pick<Entry, 'value'>

export const textOf = (name: Raw): string =>
  new TextDecoder('utf-8', { ignoreBOM: true }).decode(toBytes(name))

/** Records a write, or with null a delete, unless a later one is known. */
function record(config: Configuration, name: Raw, revision: bigint, entry: Written | null): void {
  if (!isFieldName(textOf(name)) || revision <= (config.values.get(name)?.revision ?? 0n)) return
  const stored = entry && {
    text: new TextDecoder().decode(entry.value),
    issue: config.schema.check(textOf(name), entry.value),
  }
  config.values.set(name, { ...ABSENT, ...stored, revision })
}

async function load(session: Session, prefix: Raw, signal: AbortSignal) {
  const { client } = session
  const response = await client.call(GetSchema, { prefix: toBytes(prefix) }, { signal })
  const revision = response.header?.revision ?? 0n
  if (response.schema.length === 0) return { config: null, revision }
  const schema = new PrefixSchema(response.schema, { thorough: true })
  const config: Configuration = { schema, values: new Map(), hasFolders: false }
  let bytes = 0
  for (const { from: first, to } of readableSpans(session, spanOfScope({ prefix })))
    for (let from: Raw | null = first; from !== null && (to === null || from < to); ) {
      const options = { limit: KEYS_PER_READ, revision, signal }
      const entries = await client.getAll(toClientRange({ from, to }), options)
      let name = ''
      for (const entry of entries) {
        name = toRaw(entry.keyBytes).slice(prefix.length)
        bytes += entry.keyBytes.length + entry.value.length
        record(config, name, entry.revision, entry)
        config.hasFolders ||= name.includes('/')
      }
      if (bytes > MAX_BYTES) throw new Error('This is too large for a form. Use the CLI.')
      if (!entries.more) break
      // The keys in a subfolder are not fields.
      const folder = name.slice(0, name.indexOf('/') + 1)
      from = folder === '' ? `${prefix}${name}\0` : prefixEnd(prefix + folder)
    }
  return { config, revision }
}

/** Returns the configuration, which is null while it loads. The prefix must not change. */
export function useConfiguration(session: Session, prefix: Raw) {
  /** The configuration is undefined until it has loaded, and null if there is no schema. */
  const [{ config }, setState] = useState<{ config?: Configuration | null | undefined }>({})
  const [reloads, setReloads] = useState(0)
  const reload = () => setReloads((count) => count + 1)
  const run = async (signal: AbortSignal, onLoaded: () => void) => {
    const { config, revision } = await load(session, prefix, signal)
    signal.throwIfAborted()
    setState({ config })
    onLoaded()
    const options = { signal, startRevision: revision + 1n }
    const fields =
      config &&
      follow(session, spanOfScope({ prefix }), options, (changes) => {
        for (const { keyBytes, revision, entry } of changes) {
          const name = toRaw(keyBytes).slice(prefix.length)
          record(config, name, revision, entry)
          // The cluster accepted it, so the schema may be newer. Not every user may watch that.
          if (config.values.get(name)?.issue) reload()
        }
        if (!signal.aborted) setState({ config })
      })
    const schemaKey = spanOfScope({ key: SCHEMA_KEY_PREFIX + prefix })
    const schema = follow(session, schemaKey, options, ({ length }) => length > 0 && reload())
    await Promise.all([fields, schema])
  }
  // A retry would keep the cluster awake, so a missing schema is watched instead.
  const failure = useRetrying(run, [session, reloads]) ?? (config === null ? NO_SCHEMA : null)
  /** Shows the user's own write, whose response can arrive before the watch reports it. */
  const onWritten = (name: Raw, revision: bigint, entry: Written | null) =>
    setState(({ config }) => {
      if (config) record(config, name, revision, entry)
      return { config }
    })
  return { config: config ?? null, failure, reload, onWritten }
}
