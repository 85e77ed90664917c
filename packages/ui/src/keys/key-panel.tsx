/** The panel for a single key: its value, metadata and actions. */
import type { Entry } from '@quorate/client'
import { useEffect, useMemo, useState } from 'preact/hooks'
import { History, KeyRound, Pencil, Trash2 } from '../../vendor/lucide/icons.ts'
import { Timeline } from '../changes/timeline.tsx'
import { FormLink, formFor, usePrefixes } from '../config/prefixes.tsx'
import { useExpiry } from '../leases/expiry.ts'
import { describeError } from '../parts/describe-error.ts'
import { ConfirmDialog, Failure } from '../parts/dialog.tsx'
import { Facts } from '../parts/facts.tsx'
import { Icon } from '../parts/icon.tsx'
import { Card, EmptyState } from '../parts/layout.tsx'
import { Menu } from '../parts/menu.tsx'
import { Preformatted } from '../parts/preformatted.tsx'
import { useRetrying } from '../parts/retry.ts'
import { hrefOf } from '../router.ts'
import type { Session } from '../session.ts'
import { useDraft } from './drafts.ts'
import { Editor } from './editor.tsx'
import { FormatChoice } from './format-choice.tsx'
import { Heading } from './heading.tsx'
import { keyHref } from './location.ts'
import { folderOf, formatBytes, type Raw, shortName, toBytes, toRaw } from './raw.ts'
import { mayWrite, QUORUM_WAIT_MS } from './read.ts'
import { availableFormats, FORMATS, type Format, format, isEditable } from './value.ts'
import { writeKey } from './write.ts'

/** Returns a key's entry and keeps it up to date. The entry is undefined while loading. */
function useEntry(session: Session, raw: Raw) {
  const [entry, setEntry] = useState<Entry | null | undefined>(undefined)
  /** One member's copy, for when no quorum responds. */
  const [local, setLocal] = useState<Entry | null | undefined>(undefined)
  const follow = async (signal: AbortSignal, onLoaded: () => void) => {
    const key = toBytes(raw)
    // The watch reports the error if the cluster is unreachable.
    const readLocal = () =>
      session.client.get(key, { consistency: 'serializable' }).then(setLocal, () => {})
    const timer = setTimeout(readLocal, QUORUM_WAIT_MS)
    signal.addEventListener('abort', () => clearTimeout(timer))
    const watcher = await session.client.watch(key, { signal })
    let newest = await session.client.get(key)
    const seen = session.client.revision
    clearTimeout(timer)
    if (signal.aborted) return
    onLoaded()
    setEntry(newest)
    for await (const change of watcher) {
      if (change.revision <= (newest?.revision ?? 0n)) continue
      if (newest === null && change.entry === null && change.revision <= seen) continue
      newest = change.entry
      setEntry(newest)
    }
  }
  const failed = useRetrying(follow, [session, raw])
  const isStale = entry === undefined && local !== undefined
  return { entry: isStale ? local : entry, isStale, error: failed?.message ?? null }
}

export interface KeyPanelProps {
  readonly session: Session
  readonly raw: Raw
}

export function KeyPanel({ session, raw }: KeyPanelProps) {
  const { entry, isStale, error } = useEntry(session, raw)
  // This holds the entry from when the dialog opened, so that only that version is deleted.
  const [toDelete, setToDelete] = useState<Entry | null>(null)
  const { prefixes } = usePrefixes(session, folderOf(raw))
  const form = prefixes && formFor(prefixes, { key: raw })
  const mayEdit = form === undefined && mayWrite(session, raw)
  return (
    <>
      <Heading raw={raw}>
        {entry && mayEdit && (
          <Menu
            label="Key actions"
            items={[
              {
                title: 'Delete',
                icon: Trash2,
                isDangerous: true,
                onSelect: () => setToDelete(entry),
              },
            ]}
          />
        )}
      </Heading>
      {form && <FormLink to={form} />}
      {error !== null && <Failure>{error}</Failure>}
      {isStale && (
        <p class="note stale">This value may be out of date. It updates when a quorum responds.</p>
      )}
      {entry !== undefined && (
        <CurrentValue session={session} raw={raw} entry={entry} mayEdit={mayEdit} />
      )}
      {entry === undefined && error === null && <p class="loading">Loading…</p>}
      <h2>History</h2>
      <Timeline session={session} keys={{ key: raw }} />
      {toDelete && (
        <DeleteKey session={session} entry={toDelete} onClose={() => setToDelete(null)} />
      )}
    </>
  )
}

interface CurrentValueProps extends KeyPanelProps {
  readonly entry: Entry | null
  readonly mayEdit: boolean
}

function CurrentValue({ session, raw, entry, mayEdit }: CurrentValueProps) {
  const [draft, setDraft] = useDraft(session, 'key', raw)
  const expiry = useExpiry(session, entry?.lease ?? 0n)
  // Keep the editor open even if the key is deleted. Saving reports the conflict.
  if (draft !== null)
    return (
      <Card title="Edit value">
        {entry && <EntryFacts entry={entry} expiry={expiry} />}
        <Editor
          session={session}
          raw={raw}
          draft={draft}
          onChange={setDraft}
          onDone={() => setDraft(null)}
        />
      </Card>
    )
  if (entry === null) return <NoKey title="This key does not exist." />
  const edit = (as: Format) =>
    setDraft({ base: entry, as, text: format(entry.value, as), message: '' })
  return <ValueCard entry={entry} expiry={expiry} onEdit={mayEdit ? edit : null} />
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
      <Heading raw={raw} />
      <p class="note">
        <Icon of={History} /> You are viewing this key as of{' '}
        <a href={hrefOf({ page: 'revision', revision })}>revision {String(revision)}</a>.{' '}
        <a href={keyHref(raw)}>Show the current value</a>
      </p>
      {error !== null && <Failure>{error}</Failure>}
      {entry === undefined && error === null && <p class="loading">Loading…</p>}
      {entry === null && <NoKey title="This key did not exist at that revision." />}
      {entry && <ValueCard entry={entry} expiry={null} onEdit={null} />}
    </>
  )
}

function NoKey({ title }: { readonly title: string }) {
  return (
    <Card isFlush>
      <EmptyState icon={KeyRound} title={title} />
    </Card>
  )
}

interface ValueCardProps {
  readonly entry: Entry
  /** When the key expires. Null for a past value. */
  readonly expiry: string | null
  /** Null if the value is read-only. */
  readonly onEdit: ((as: Format) => void) | null
}

function ValueCard({ entry, expiry, onEdit }: ValueCardProps) {
  const { value } = entry
  const formats = useMemo(() => (value.length === 0 ? FORMATS : availableFormats(value)), [value])
  const [chosen, setChosen] = useState<Format | null>(null)
  const as = formats.find((option) => option === chosen) ?? formats[0] ?? 'hex'
  const editAs = isEditable(value, as) ? as : null
  const edit = onEdit && (
    <button
      type="button"
      class="primary"
      disabled={editAs === null}
      title={editAs === null ? 'This value cannot be edited in this format.' : undefined}
      onClick={() => editAs && onEdit(editAs)}
    >
      <Icon of={Pencil} />
      Edit
    </button>
  )
  return (
    <Card title="Value" actions={edit}>
      <div>
        <FormatChoice options={formats} chosen={as} onChoose={setChosen} />
      </div>
      {value.length === 0 ? (
        <p class="empty">The value is empty.</p>
      ) : (
        <Preformatted>{format(value, as)}</Preformatted>
      )}
      <EntryFacts entry={entry} expiry={expiry} />
    </Card>
  )
}

function EntryFacts({ entry, expiry }: Omit<ValueCardProps, 'onEdit'>) {
  return (
    <Facts
      facts={[
        ['Size', formatBytes(entry.value.length)],
        ['Version', entry.version],
        ['Mod revision', entry.revision],
        ['Create revision', entry.createRevision],
        ['Lease', entry.lease === 0n ? 'None' : entry.lease.toString(16)],
        ...(expiry === null ? [] : [['Expires', expiry] as const]),
      ]}
    />
  )
}

interface DeleteKeyProps {
  readonly session: Session
  readonly entry: Entry
  readonly onClose: () => void
}

function DeleteKey({ session, entry, onClose }: DeleteKeyProps) {
  const { keyBytes, revision } = entry
  const remove = async () => {
    const write = { key: toRaw(keyBytes), expected: entry, value: null }
    if (!(await writeKey(session, write, 'Deleted')).succeeded)
      throw new Error('Not deleted: another client changed the key. Review it and try again.')
  }
  return (
    <ConfirmDialog
      title="Delete this key?"
      action="Delete"
      isDangerous
      onConfirm={remove}
      onClose={onClose}
    >
      <p class="mono break">{shortName(toRaw(keyBytes))}</p>
      <p>
        Watchers are notified immediately. Until the next compaction, you can still read the value
        at revision {String(revision)}.
      </p>
    </ConfirmDialog>
  )
}
