/** The rows of the key table. */
import { op } from '@quorate/client'
import { useState } from 'preact/hooks'
import { trackChange } from '../changes/track-change.tsx'
import { describeError } from '../parts/describe-error.ts'
import { RelativeTime } from '../parts/relative-time.tsx'
import { type Column, Table } from '../parts/table.tsx'
import type { Session } from '../session.ts'
import { type KeyRow, PREVIEW_BYTES, type Row } from './listing.ts'
import { folderHref, keyHref } from './location.ts'
import { formatBytes, formatKey, formatKeyCount, type Raw, toBytes } from './raw.ts'
import { mayWrite } from './read.ts'

const MAX_NAME_CHARS = 200

export function shortName(raw: Raw): string {
  const name = formatKey(raw) || '(empty name)'
  return name.length > MAX_NAME_CHARS ? `${name.slice(0, MAX_NAME_CHARS)}…` : name
}

export interface KeyTableProps {
  readonly session: Session
  readonly prefix: Raw
  readonly rows: readonly Row[]
  readonly empty: string
  readonly onError: (message: string | null) => void
}

export function KeyTable({ session, prefix, rows, empty, onError }: KeyTableProps) {
  const ofKey = (cell: Column<KeyRow>['cell']) => (row: Row) =>
    row.kind === 'key' ? cell(row) : null
  const columns: Column<Row>[] = [
    { title: 'Key', className: 'mono', cell: (row) => <Name row={row} prefix={prefix} /> },
    {
      title: 'Value',
      cell: (row) =>
        row.kind === 'folder' ? (
          <span class="hint">{formatKeyCount(row.count)}</span>
        ) : (
          <Preview session={session} row={row} onError={onError} />
        ),
    },
    {
      title: 'Last change',
      cell: ofKey(({ raw, revision, origin }) => (
        <a class="hint" href={keyHref(raw, revision)}>
          {origin?.time ? <RelativeTime time={origin.time} /> : `revision ${revision}`}
        </a>
      )),
    },
    { title: 'Author', cell: ofKey(({ origin }) => origin?.user) },
    {
      title: 'Lease',
      className: 'mono',
      cell: ofKey(({ summary }) => (summary?.lease ? summary.lease.toString(16) : null)),
    },
  ]
  return <Table columns={columns} items={rows} keyOf={({ raw }) => raw} empty={empty} />
}

function Name({ row: { kind, raw }, prefix }: { readonly row: Row; readonly prefix: Raw }) {
  const name = raw.slice(prefix.length)
  if (kind === 'folder') return <a href={folderHref(raw)}>{shortName(name)}</a>
  const end = name.lastIndexOf('/') + 1
  const folder = name.slice(0, end)
  return (
    <>
      {end > 0 && <a href={folderHref(prefix + folder)}>{shortName(folder)}</a>}
      <a class="key-name" href={keyHref(raw)}>
        {shortName(name.slice(end))}
      </a>
    </>
  )
}

interface PreviewProps extends Pick<KeyTableProps, 'session' | 'onError'> {
  readonly row: KeyRow
}

function Preview({ session, row: { raw, revision, summary }, onError }: PreviewProps) {
  const [isBusy, setBusy] = useState(false)
  if (summary === undefined) return <span class="hint">…</span>
  const { preview, size, lease } = summary
  if (size === 0) return <span class="hint">empty</span>
  if (preview !== 'true' && preview !== 'false')
    return (
      <span class="mono">
        {size > PREVIEW_BYTES && <span class="hint">{formatBytes(size)} </span>}
        {preview}
      </span>
    )
  const isOn = preview === 'true'
  const toggle = async () => {
    if (isBusy) return
    setBusy(true)
    onError(null)
    try {
      const result = await session.client
        .if(toBytes(raw), 'mod', '==', revision)
        .then(op.put(toBytes(raw), String(!isOn), { lease }))
        .commit()
      if (result.succeeded) trackChange(session, result.revision, `Set to ${!isOn}`)
      else onError(`Not saved: ${shortName(raw)} has changed. Review it and try again.`)
    } catch (thrown) {
      onError(describeError(thrown))
    }
    setBusy(false)
  }
  return (
    <button
      type="button"
      class="key-switch mono"
      role="switch"
      aria-checked={isOn}
      aria-label={shortName(raw)}
      disabled={!mayWrite(session, raw)}
      onClick={toggle}
    >
      {preview}
    </button>
  )
}
