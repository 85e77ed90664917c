/** The rows of the key table. On a phone, each row's cells are stacked. */

import { useRef, useState } from 'preact/hooks'
import { Folder, KeyRound, Timer } from '../../vendor/lucide/icons.ts'
import { formFor } from '../config/prefixes.tsx'
import { describeError } from '../parts/describe-error.ts'
import { Icon } from '../parts/icon.tsx'
import { Badge } from '../parts/layout.tsx'
import { RelativeTime } from '../parts/relative-time.tsx'
import { showToast } from '../parts/toast.tsx'
import type { Session } from '../session.ts'
import type { KeyRow, Listing, Row } from './listing.ts'
import { folderHref, keyHref } from './location.ts'
import { formatBytes, formatKeyCount, type Raw, rawOf, shortName, toBytes } from './raw.ts'
import { mayWrite } from './read.ts'
import type { Summary } from './summary.ts'
import { writeKey } from './write.ts'

export interface KeyTableProps {
  readonly session: Session
  readonly listing: Listing
  /** The prefixes that have a form, or null while they are loading. */
  readonly forms: readonly Raw[] | null
}

/** The table shows the size of values that are larger than this. */
const SMALL_VALUE_BYTES = 1024

export function KeyTable({ session, listing, forms }: KeyTableProps) {
  const keys = listing.rows.filter((row) => row.kind === 'key')
  const hasAuthors = session.user !== null || keys.some(({ origin }) => origin?.user)
  const hasLeases = keys.some(({ summary }) => summary?.lease)
  const keyCells = (row: KeyRow) => {
    const { raw, revision, summary, origin } = row
    return (
      <>
        <td class="key-value">
          <Preview session={session} listing={listing} forms={forms} row={row} />
        </td>
        <td>
          {summary && <Badge>{summary.type}</Badge>}
          {summary && summary.size > SMALL_VALUE_BYTES && ` ${formatBytes(summary.size)}`}
        </td>
        <td>
          <a href={keyHref(raw, revision)} title={origin?.message || undefined}>
            {origin?.time ? <RelativeTime time={new Date(origin.time)} /> : `revision ${revision}`}
          </a>
        </td>
        {hasAuthors && (
          <td class="optional">{origin?.user ? shortName(rawOf(origin.user)) : ''}</td>
        )}
        {hasLeases && (
          <td class="optional">
            {summary?.lease ? (
              <a class="mono" href="#/leases" title={`Lease ${summary.lease.toString(16)}`}>
                <Icon of={Timer} /> {summary.lease.toString(16).replace(/^.+(.{5})$/, '…$1')}
              </a>
            ) : null}
          </td>
        )}
      </>
    )
  }
  return (
    <table class="key-table">
      <thead>
        <tr>
          <th>Key</th>
          <th>Value</th>
          <th class="key-type">Type</th>
          <th class="key-time">Last change</th>
          {hasAuthors && <th class="key-author">Author</th>}
          {hasLeases && <th class="key-lease">Lease</th>}
        </tr>
      </thead>
      <tbody>
        {listing.rows.map((row) => (
          <tr key={row.raw} class={`${row.kind}-row`}>
            <th scope="row">
              <Name row={row} listing={listing} />
            </th>
            {row.kind === 'key' ? (
              keyCells(row)
            ) : (
              <td colSpan={3 + Number(hasAuthors) + Number(hasLeases)}>
                {formatKeyCount(row.count)}
              </td>
            )}
          </tr>
        ))}
      </tbody>
    </table>
  )
}

function Name({ row: { kind, raw }, listing }: { readonly row: Row; readonly listing: Listing }) {
  const { prefix, query } = listing.options
  const path = raw.slice(prefix.length)
  // A key that ends with a slash, as a schema's does, is named after its last segment.
  const end = kind === 'folder' ? 0 : path.slice(0, -1).lastIndexOf('/') + 1
  const folder = end === 0 ? '' : shortName(path.slice(0, end))
  const name = shortName(path.slice(end))
  // A match may span both links.
  const at = query === '' ? -1 : (folder + name).toLowerCase().indexOf(query.toLowerCase())
  const mark = (text: string, offset: number) => {
    const [from, to] = [Math.max(0, at - offset), Math.max(0, at + query.length - offset)]
    if (at < 0 || to === 0 || from >= text.length) return text
    return [text.slice(0, from), <mark key="match">{text.slice(from, to)}</mark>, text.slice(to)]
  }
  return (
    <div class="key-path mono" title={folder + name}>
      <Icon of={kind === 'folder' ? Folder : KeyRound} />
      {end > 0 && <a href={folderHref(prefix + path.slice(0, end))}>{mark(folder, 0)}</a>}
      <a href={kind === 'folder' ? folderHref(raw) : keyHref(raw)}>{mark(name, folder.length)}</a>
    </div>
  )
}

interface PreviewProps extends KeyTableProps {
  readonly row: KeyRow
}

function Preview(props: PreviewProps) {
  const { summary } = props.row
  if (summary === undefined) return <i>{props.listing.arePreviewsPaused ? 'not loaded' : '…'}</i>
  if (summary.size === 0) return <i>empty</i>
  const isField = formFor(props.forms ?? [], { key: props.row.raw }) !== undefined
  if (summary.type === 'Boolean' && !isField) return <Switch {...props} summary={summary} />
  return <span class="mono">{summary.preview}</span>
}

function Switch(props: PreviewProps & { readonly summary: Summary }) {
  const { session, listing, forms, row, summary } = props
  const isBusy = useRef(false)
  // The response to a toggle can arrive before the watch reports it.
  const [written, setWritten] = useState({ revision: 0n, isOn: false })
  const watched = { revision: row.revision, isOn: summary.preview === 'true' }
  const { revision, isOn } = written.revision > row.revision ? written : watched
  const name = shortName(row.raw)
  const fail = (message: string) => showToast(message, { tone: 'danger', durationMs: null })
  const toggle = async () => {
    if (isBusy.current) return
    isBusy.current = true
    try {
      const expected = { revision, value: toBytes(String(isOn)), lease: summary.lease }
      const write = { key: row.raw, expected, value: String(!isOn) }
      const result = await writeKey(session, write, `Set to ${!isOn}`)
      if (result.succeeded) setWritten({ revision: result.revision, isOn: !isOn })
      else fail(`Not saved: another client changed ${name}. Review it and try again.`)
    } catch (thrown) {
      fail(describeError(thrown))
    }
    isBusy.current = false
  }
  return (
    <button
      type="button"
      class="key-switch mono"
      role="switch"
      aria-checked={isOn}
      aria-label={name}
      disabled={listing.isStale || forms === null || !mayWrite(session, row.raw)}
      onClick={toggle}
    >
      {String(isOn)}
    </button>
  )
}
