/** The panel for a single key: its value, metadata and actions. */
import { type Entry, op } from '@quorate/client'
import { useEffect, useState } from 'preact/hooks'
import { Timeline } from '../changes/timeline.tsx'
import { trackChange } from '../changes/track-change.tsx'
import { describeError } from '../parts/describe-error.ts'
import { ConfirmDialog, Failure } from '../parts/dialog.tsx'
import { Facts } from '../parts/facts.tsx'
import { Menu } from '../parts/menu.tsx'
import { Preformatted } from '../parts/preformatted.tsx'
import { type LoadFailure, useRetry } from '../parts/retry.ts'
import type { Session } from '../session.ts'
import { Editor, editableFormats } from './editor.tsx'
import { keyHref } from './location.ts'
import { Message } from './message.tsx'
import { formatBytes, formatKey, type Raw, toBytes, toRaw } from './raw.ts'
import { mayWrite } from './read.ts'
import { availableFormats, type Format, format, isEditable } from './value.ts'

/** Returns a key's entry and keeps it up to date. The entry is undefined while loading. */
function useEntry(session: Session, raw: Raw) {
  const [entry, setEntry] = useState<Entry | null | undefined>(undefined)
  const [failed, setFailed] = useState<LoadFailure | null>(null)
  const retries = useRetry(failed)
  useEffect(() => {
    const key = toBytes(raw)
    const watcher = session.client.watch(key)
    let isStopped = false
    const follow = async () => {
      await watcher.started
      let newest = await session.client.get(key)
      const seen = session.client.revision
      if (isStopped) return
      setFailed(null)
      setEntry(newest)
      for await (const change of watcher) {
        if (change.revision <= (newest?.revision ?? 0n)) continue
        if (newest === null && change.entry === null && change.revision <= seen) continue
        newest = change.entry
        setEntry(newest)
      }
    }
    follow().catch((thrown) => isStopped || setFailed({ message: describeError(thrown) }))
    return () => {
      isStopped = true
      watcher.close()
    }
  }, [session, raw, retries])
  return { entry, error: failed?.message ?? null }
}

export interface KeyPanelProps {
  readonly session: Session
  readonly raw: Raw
}

/** An unsaved edit. */
interface Draft {
  /** The entry when editing started. */
  readonly base: Entry
  readonly value: Uint8Array
  readonly as: Format
  /** The edited text, or undefined if the user has not typed yet. */
  text?: string
}

/** Drafts outlive the panel, so that switching keys or tabs does not discard them. */
const drafts = new WeakMap<Session, Map<Raw, Draft>>()

const confirmUnload = (event: Event) => event.preventDefault()

function useDraft(session: Session, raw: Raw) {
  const sessionDrafts = drafts.get(session) ?? new Map<Raw, Draft>()
  drafts.set(session, sessionDrafts)
  const [draft, setDraft] = useState(sessionDrafts.get(raw) ?? null)
  const onDraft = (next: Draft | null) => {
    if (next === null) sessionDrafts.delete(raw)
    else sessionDrafts.set(raw, next)
    if (sessionDrafts.size > 0) addEventListener('beforeunload', confirmUnload)
    else removeEventListener('beforeunload', confirmUnload)
    setDraft(next)
  }
  return { draft, onDraft }
}

export function KeyPanel({ session, raw }: KeyPanelProps) {
  const { entry, error } = useEntry(session, raw)
  const { draft, onDraft } = useDraft(session, raw)
  // Keep the editor open even if the key is deleted. Saving reports the conflict.
  const shown = entry ?? draft?.base
  return (
    <>
      {error !== null && <Failure>{error}</Failure>}
      {shown !== undefined ? (
        <EntryView session={session} raw={raw} entry={shown} draft={draft} onDraft={onDraft} />
      ) : entry === null ? (
        <p class="empty">This key does not exist.</p>
      ) : (
        error === null && <p class="hint">Loading…</p>
      )}
      <h2>History</h2>
      <Timeline session={session} keys={{ key: raw }} />
    </>
  )
}

/** Shows the value that a key had at a revision. */
export function PastValue({
  session,
  raw,
  revision,
}: KeyPanelProps & { readonly revision: bigint }) {
  const [entry, setEntry] = useState<Entry | null | undefined>(undefined)
  const [error, setError] = useState<string | null>(null)
  useEffect(() => {
    session.client
      .get(toBytes(raw), { revision })
      .then(setEntry, (thrown) => setError(describeError(thrown)))
  }, [session])
  return (
    <>
      <p>
        As of revision {String(revision)}. <a href={keyHref(raw)}>Show the current value</a>
      </p>
      {error !== null && <Failure>{error}</Failure>}
      {entry === null && <p class="empty">This key did not exist at that revision.</p>}
      {entry && <Value value={entry.value} as={availableFormats(entry.value)[0] ?? 'hex'} />}
    </>
  )
}

interface EntryViewProps extends KeyPanelProps {
  readonly entry: Entry
  readonly draft: Draft | null
  readonly onDraft: (draft: Draft | null) => void
}

function EntryView({ session, raw, entry, draft, onDraft }: EntryViewProps) {
  const formats = availableFormats(entry.value)
  const [chosen, setChosen] = useState<Format | 'protobuf' | null>(null)
  const [isDeleting, setDeleting] = useState(false)
  const isMessage = chosen === 'protobuf'
  const as = formats.find((candidate) => candidate === chosen) ?? formats[0] ?? 'hex'
  const edit = (value: Uint8Array) => {
    const editable = editableFormats(value)
    onDraft({ base: entry, value, as: editable.includes(as) ? as : (editable[0] ?? 'hex') })
  }
  return (
    <>
      <Facts
        facts={[
          ['Size', formatBytes(entry.value.length)],
          ['Version', entry.version],
          ['Mod revision', entry.revision],
          ['Create revision', entry.createRevision],
          ['Lease', entry.lease === 0n ? 'none' : entry.lease.toString(16)],
        ]}
      />
      <div class="bar tabs">
        {draft === null && (
          <>
            <SegmentedControl
              options={[...formats, 'protobuf']}
              chosen={isMessage ? chosen : as}
              label="Value format"
              onChoose={setChosen}
            />
            <span class="space" />
            <button
              type="button"
              disabled={isMessage || !mayWrite(session, raw) || !isEditable(entry.value, as)}
              onClick={() => edit(entry.value)}
            >
              Edit
            </button>
            {mayWrite(session, raw) && (
              <Menu
                label="Key actions"
                items={[{ title: 'Delete', isDangerous: true, onSelect: () => setDeleting(true) }]}
              />
            )}
          </>
        )}
      </div>
      {draft === null &&
        (isMessage ? (
          <Message raw={raw} value={entry.value} />
        ) : (
          <Value value={entry.value} as={as} />
        ))}
      {draft !== null && (
        <div>
          <Editor
            key={draft.value}
            session={session}
            keyBytes={entry.keyBytes}
            {...draft}
            onWrite={(text) => {
              draft.text = text
            }}
            onDone={() => onDraft(null)}
          />
        </div>
      )}
      {isDeleting && (
        <DeleteKey session={session} entry={entry} onClose={() => setDeleting(false)} />
      )}
    </>
  )
}

function Value({ value, as }: { readonly value: Uint8Array; readonly as: Format }) {
  if (value.length === 0) return <p class="empty">The value is empty.</p>
  return <Preformatted>{format(value, as)}</Preformatted>
}

export interface SegmentedControlProps<T extends string> {
  readonly label: string
  readonly options: readonly T[]
  readonly chosen: T
  readonly onChoose: (option: T) => void
}

export function SegmentedControl<T extends string>({
  label,
  options,
  chosen,
  onChoose,
}: SegmentedControlProps<T>) {
  return (
    <fieldset class="choice" aria-label={label}>
      {options.map((option) => (
        <button
          key={option}
          type="button"
          aria-pressed={option === chosen}
          onClick={() => onChoose(option)}
        >
          {/^(?:json|yaml)$/.test(option)
            ? option.toUpperCase()
            : option[0]?.toUpperCase() + option.slice(1)}
        </button>
      ))}
    </fieldset>
  )
}

interface DeleteKeyProps {
  readonly session: Session
  readonly entry: Entry
  readonly onClose: () => void
}

function DeleteKey({ session, entry, onClose }: DeleteKeyProps) {
  // Capture the revision when the dialog opens, so that only the version the user saw is deleted.
  const [{ keyBytes, revision }] = useState(entry)
  const remove = async () => {
    const result = await session.client
      .if(keyBytes, 'mod', '==', revision)
      .then(op.delete(keyBytes))
      .commit()
    if (!result.succeeded)
      throw new Error('Not deleted: another client changed the key. Review it and try again.')
    trackChange(session, result.revision, 'Deleted')
  }
  return (
    <ConfirmDialog
      title="Delete this key?"
      action="Delete"
      isDangerous
      onConfirm={remove}
      onClose={onClose}
    >
      <p class="mono break">{formatKey(toRaw(keyBytes))}</p>
      <p>
        Watchers are notified immediately. Until the next compaction, you can still read the value
        at revision {String(revision)}.
      </p>
    </ConfirmDialog>
  )
}
