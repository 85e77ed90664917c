/** The model of a form: stored values with the user's unsaved edits on top. */
import { isJson, minifyJson } from '@quorate/client/internal'
import type { PrefixSchema, SchemaObject, ValueIssue } from '../../../../src/schema/index.ts'
import { type Raw, shortName } from '../keys/raw.ts'
import { defaultOf, objectOf, stringsOf } from './json-text.ts'
import { ABSENT, type Configuration, type Stored, textOf } from './stored.ts'

export interface Edit {
  /** What the user saw before the edit. Saving fails if the key has changed since. */
  readonly base: Stored
  /** The new value, which may be invalid. Null deletes the key. Empty until the user enters one. */
  readonly text: string | null
  /** The value that the user started from. Someone else may have written its strings. */
  readonly origin: string | null
}

export type Edits = ReadonlyMap<Raw, Edit>

export interface Field {
  readonly name: Raw
  readonly title: string
  /** A `stray` key is neither declared nor allowed as a record. */
  readonly kind: 'declared' | 'record' | 'stray'
  readonly schema: SchemaObject
  readonly stored: Stored
  readonly edit: Edit | undefined
  /** The value after saving, or null if there is no key then. */
  readonly text: string | null
  /** The value that applies without a key, or null if there is none. */
  readonly fallback: string | null
  readonly issue: ValueIssue | null
  readonly hasConflict: boolean
}

/** Returns the key's mod revision, as a transaction compares it. */
export const modRevision = ({ text, revision }: Stored): bigint => (text === null ? 0n : revision)

/** A pattern can take forever, so it runs only on the strings that this user has entered. */
function checkEdit(schema: PrefixSchema, name: string, { text, origin }: Edit): ValueIssue | null {
  if (text === null) return null
  if (text === '') return { path: [], message: 'enter a value' }
  const untouched = new Set(origin === null ? [] : [name, ...stringsOf(origin)])
  return schema.checkInput(name, new TextEncoder().encode(text), untouched)
}

export function fieldOf({ schema, values }: Configuration, edits: Edits, name: Raw): Field {
  const declared = schema.fields.get(textOf(name))
  const own = objectOf(declared ?? schema.others)
  const [stored, edit] = [values.get(name) ?? ABSENT, edits.get(name)]
  const text = edit === undefined ? stored.text : edit.text
  const kind = declared !== undefined ? 'declared' : schema.others === null ? 'stray' : 'record'
  // For a stray key, `checkInput` only suggests a name.
  const storedIssue =
    kind === 'stray' ? schema.checkInput(textOf(name), new Uint8Array()) : stored.issue
  return {
    name,
    title: (declared !== undefined && own.title) || shortName(name),
    kind,
    schema: own,
    stored,
    edit,
    text,
    fallback: declared === undefined ? null : defaultOf(own),
    issue: edit === undefined ? storedIssue : checkEdit(schema, textOf(name), edit),
    hasConflict: edit !== undefined && modRevision(edit.base) !== modRevision(stored),
  }
}

/** Removes the whitespace from valid JSON. */
export const compact = (text: string): string => (isJson(text) ? minifyJson(text) : text)

/** Reports whether saving would leave the field's value as it is. */
export function isUnchanged({ stored, fallback, text }: Field): boolean {
  const current = stored.text ?? fallback
  return text === null
    ? stored.text === null
    : current !== null && compact(text) === compact(current)
}
