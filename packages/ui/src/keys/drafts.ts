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

const drafts = new Map<string, Draft>()

const confirmUnload = (event: Event) => event.preventDefault()

/** Returns the user's draft of a key, or of a new key in a folder, and a function to replace it. */
export function useDraft({ user }: Session, kind: 'key' | 'folder', raw: Raw) {
  const id = JSON.stringify([user, kind, raw])
  const [draft, setDraft] = useState(drafts.get(id) ?? null)
  const replace = (next: Draft | null) => {
    if (next === null) drafts.delete(id)
    else drafts.set(id, next)
    if (drafts.size > 0) addEventListener('beforeunload', confirmUnload)
    else removeEventListener('beforeunload', confirmUnload)
    setDraft(next)
  }
  return [draft, replace] as const
}
