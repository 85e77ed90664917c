/** The model of a form: stored values with the user's unsaved edits on top. */
import { isJson, minifyJson } from '@quorate/client/internal'
import type { SchemaObject, ValueIssue } from '../../../../src/schema/index.ts'
import { type Raw, shortName } from '../keys/raw.ts'
import { defaultOf, objectOf } from './json-text.ts'
import { ABSENT, type Configuration, type Stored, textOf } from './stored.ts'

export interface Edit {
  /** What the user saw before the edit. Saving fails if the key has changed since. */
  readonly base: Stored
  /** The new value, which may be invalid. Null deletes the key. */
  readonly text: string | null
  /** Saves the value even if it is already stored, because readers may have skipped it. */
  readonly isRewrite?: boolean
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

export function fieldOf({ schema, values }: Configuration, edits: Edits, name: Raw): Field {
  const declared = schema.fields.get(textOf(name))
  const own = objectOf(declared ?? schema.others)
  const [stored, edit] = [values.get(name) ?? ABSENT, edits.get(name)]
  const text = edit === undefined ? stored.text : edit.text
  const check = (json: string) => schema.check(textOf(name), new TextEncoder().encode(json))
  return {
    name,
    title: (declared !== undefined && own.title) || shortName(name),
    kind: declared !== undefined ? 'declared' : schema.others === null ? 'stray' : 'record',
    schema: own,
    stored,
    edit,
    text,
    fallback: declared === undefined ? null : defaultOf(own),
    issue: edit === undefined ? stored.issue : text === null ? null : check(text),
    hasConflict: edit !== undefined && modRevision(edit.base) !== modRevision(stored),
  }
}

/** Removes the whitespace from valid JSON. */
export const compact = (text: string): string => (isJson(text) ? minifyJson(text) : text)

/** Reports whether saving `text` would leave the field's value as it is. */
export function isUnchanged(field: Field, text: string | null): boolean {
  const { stored, fallback, edit, hasConflict } = field
  if (edit?.isRewrite && !hasConflict) return false
  const current = stored.text ?? fallback
  return text === null
    ? stored.text === null
    : current !== null && compact(text) === compact(current)
}
