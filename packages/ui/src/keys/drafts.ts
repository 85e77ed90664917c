/** Unsaved edits. They survive navigation and an expired login, but not a reload. */
import type { Entry } from '@quorate/client'
import { useState } from 'preact/hooks'
import type { Session } from '../session.ts'
import type { Raw } from './raw.ts'
import type { Format } from './value.ts'

export interface Draft {
  /** The entry when editing started, or null for a new key. */
  readonly base: Entry | null
  readonly as: Format
  readonly text: string
  readonly message: string
  /** The name of a new key within its folder. */
  readonly name?: string
}

const drafts = new Map<string, unknown>()

const confirmUnload = (event: Event) => event.preventDefault()

/** Returns the user's draft of a key, a new key in a folder or a form, and a function to set it. */
export function useDraft<T extends object = Draft>(
  { user }: Session,
  kind: 'key' | 'folder' | 'form',
  raw: Raw,
) {
  const id = JSON.stringify([user, kind, raw])
  const latest = () => (drafts.get(id) ?? null) as T | null
  const [draft, setDraft] = useState(latest)
  const replace = (change: T | null | ((latest: T | null) => T | null)) => {
    const next = typeof change === 'function' ? change(latest()) : change
    if (next === null) drafts.delete(id)
    else drafts.set(id, next)
    if (drafts.size > 0) addEventListener('beforeunload', confirmUnload)
    else removeEventListener('beforeunload', confirmUnload)
    setDraft(next)
  }
  return [draft, replace] as const
}
