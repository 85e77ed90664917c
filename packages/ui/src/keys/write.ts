/** The writes of the Keys page. None of them changes a field that has a form. */
import { type Entry, op } from '@quorate/client'
import type { Scope } from '../changes/scope.ts'
import { trackChange } from '../changes/track-change.tsx'
import { formFor, readPrefixes } from '../config/prefixes.tsx'
import type { Session } from '../session.ts'
import { folderOf, type Raw, shortName, toBytes } from './raw.ts'

/** A page hides such actions, but may not have loaded a schema yet, or it may be new. */
async function rejectFields(session: Session, keys: Scope): Promise<void> {
  const folder = folderOf('key' in keys ? keys.key : keys.prefix)
  const form = formFor(await readPrefixes(session, folder), keys)
  if (form === undefined) return
  const name = form.prefix === '' ? 'the top level' : shortName(form.prefix)
  throw new Error(`Nothing was changed, because ${name} has a form. Use the Configuration page.`)
}

interface KeyWrite {
  readonly key: Raw
  /** The entry that the user saw, or null if there was none. The key keeps its lease. */
  readonly expected: Pick<Entry, 'revision' | 'value' | 'lease'> | null
  /** Null deletes the key. */
  readonly value: Uint8Array | string | null
  readonly message?: string
}

/**
 * Writes a key unless it has changed, and shows a notification with the title. If it has changed,
 * `current` is its entry.
 */
export async function writeKey(session: Session, write: KeyWrite, title: string) {
  const { key, expected, value, message = '' } = write
  await rejectFields(session, { key })
  const bytes = toBytes(key)
  const result = await session.client
    .txn()
    .if(op.compare(bytes, 'mod', '==', expected?.revision ?? 0n))
    .then(value === null ? op.delete(bytes) : op.put(bytes, value, { lease: expected?.lease }))
    .else(op.get(bytes))
    .commit({ message })
  if (!result.succeeded) return { succeeded: false, current: result.results[0] } as const
  const { revision } = result
  trackChange(session, revision, title, [{ key, before: expected, isDeleted: value === null }])
  return { succeeded: true, revision } as const
}

export async function deleteFolder(session: Session, prefix: Raw): Promise<void> {
  await rejectFields(session, { prefix })
  const { revision } = await session.client.delete({ prefix: toBytes(prefix) })
  trackChange(session, revision, 'Deleted')
}
