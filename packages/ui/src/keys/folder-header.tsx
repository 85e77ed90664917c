/** A folder's header, with the actions on all of its keys. */

import {
  applyImport,
  decodeFile,
  ImportError,
  type ImportPlan,
  parseItems,
  planImport,
} from '@quorate/client/internal'
import { Download, History, Plus, Trash2, Upload } from 'lucide'
import { Fragment } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { describeSkipped, Skipped } from '../changes/skipped.tsx'
import { trackChange } from '../changes/track-change.tsx'
import { FormLink } from '../config/prefixes.tsx'
import { describeError } from '../parts/describe-error.ts'
import { ConfirmDialog, Failure } from '../parts/dialog.tsx'
import { downloadFile, fileTimestamp } from '../parts/download.ts'
import { Icon } from '../parts/icon.tsx'
import { Badge } from '../parts/layout.tsx'
import { Menu } from '../parts/menu.tsx'
import { TextField } from '../parts/text-field.tsx'
import { hrefOf, navigate } from '../router.ts'
import { clusterName, type Session } from '../session.ts'
import { Heading } from './heading.tsx'
import {
  formatKey,
  formatKeyCount,
  prefixEnd,
  type Raw,
  type Span,
  shortName,
  toBytes,
  toRaw,
} from './raw.ts'
import { countKeys } from './read.ts'
import { exportKeys } from './transfer.ts'

export interface FolderHeaderProps {
  readonly session: Session
  readonly raw: Raw
}

export function FolderHeader({ session, raw }: FolderHeaderProps) {
  const [total, setTotal] = useState(0)
  const [error, setError] = useState<string | null>(null)
  const [status, setStatus] = useState<string | null>(null)
  const [dialog, setDialog] = useState<ImportPlan | 'delete' | null>(null)
  const attempt = async (work: () => Promise<void>) => {
    setError(null)
    await work().catch((thrown) => {
      setStatus(null)
      setError((thrown instanceof ImportError ? 'Cannot import: ' : '') + describeError(thrown))
    })
  }
  const confirmDelete = () =>
    attempt(async () => {
      setTotal((await countKeys(session, { from: raw, to: prefixEnd(raw) })).count)
      setDialog('delete')
    })
  const close = () => setDialog(null)
  const download = () =>
    attempt(async () => {
      const { file, count, skipped } = await exportKeys(session, raw, (read) =>
        setStatus(`${formatKeyCount(read)} read…`),
      )
      downloadFile(file, `${clusterName}-${fileTimestamp()}.json`)
      setStatus(`${formatKeyCount(count)} exported.${describeSkipped(skipped)}`)
    })
  const compare = (file: File | undefined) =>
    attempt(async () => {
      if (file === undefined) return
      setStatus('Comparing…')
      const items = parseItems(decodeFile(file.name, new Uint8Array(await file.arrayBuffer())))
      const plan = await planImport(session.client, toBytes(raw), items)
      setStatus(null)
      setDialog(plan)
    })
  const to = prefixEnd(raw)
  const covers = (span: Span) =>
    span.from <= raw && (span.to === null || (to !== null && to <= span.to))
  const overlaps = (span: Span) =>
    (span.to === null || raw < span.to) && (to === null || span.from < to)
  const mayCreate = session.writable.some(overlaps)
  // The confirmation counts the keys, so the user must be able to read all of them.
  const mayDelete = raw !== '' && session.writable.some(covers) && session.readable.some(covers)
  return (
    <>
      <Heading raw={raw}>
        <a class="button" href={hrefOf({ page: 'changes', prefix: raw })}>
          <Icon of={History} />
          History
        </a>
        <button type="button" onClick={download}>
          <Icon of={Download} />
          Export
        </button>
        {mayCreate && (
          <>
            <label class="button">
              <Icon of={Upload} />
              Import
              <input
                type="file"
                accept=".json,application/json"
                onChange={({ currentTarget: input }) => {
                  void compare(input.files?.[0])
                  // Reset the input so that the same file can be selected again.
                  input.value = ''
                }}
              />
            </label>
            <button
              type="button"
              class="primary"
              onClick={() => navigate({ page: 'keys', prefix: raw, isCreating: true })}
            >
              <Icon of={Plus} />
              New key
            </button>
          </>
        )}
        {mayDelete && (
          <Menu
            label="Folder actions"
            items={[
              { title: 'Delete folder', icon: Trash2, isDangerous: true, onSelect: confirmDelete },
            ]}
          />
        )}
      </Heading>
      <FormLink session={session} raw={raw} />
      <p class="note" role="status">
        {status}
      </p>
      {error !== null && <Failure>{error}</Failure>}
      {dialog === 'delete' && (
        <DeleteAll session={session} raw={raw} many={formatKeyCount(total)} onClose={close} />
      )}
      {dialog !== null && dialog !== 'delete' && (
        <ImportDialog session={session} {...dialog} onDone={setStatus} onClose={close} />
      )}
    </>
  )
}

interface ImportProps extends ImportPlan {
  readonly session: Session
  readonly onDone: (status: string) => void
  readonly onClose: () => void
}

/** The maximum number of keys listed in the import preview. */
const MAX_LISTED = 8

function ImportDialog({ session, changes, unchanged, skipped, onDone, onClose }: ImportProps) {
  const [progress, setProgress] = useState<string | null>(null)
  const [controller] = useState(() => new AbortController())
  useEffect(() => () => controller.abort(), [])
  const created = changes.filter(({ revision }) => revision === 0n).length
  const write = async () => {
    let done = 0
    const isComplete = await applyImport(session.client, changes, {
      batches: true,
      signal: controller.signal,
      onWritten({ length }) {
        done += length
        setProgress(`${formatKeyCount(done)} written…`)
      },
    })
    if (!isComplete)
      throw new Error(
        `Some keys changed after the preview, so the import stopped. Keys written: ${done}. Select the file again to import the rest.`,
      )
    const title = done < changes.length ? 'Import stopped' : 'Import finished'
    if (done > 0) trackChange(session, session.client.revision, title)
    onDone(`${formatKeyCount(done)} imported.${describeSkipped(skipped.length)}`)
  }
  return (
    <ConfirmDialog
      title={`Import ${formatKeyCount(changes.length)}?`}
      action="Import"
      isReady={changes.length > 0}
      onConfirm={write}
      onClose={onClose}
    >
      <p role="status">
        {progress ??
          `${created} new, ${changes.length - created} changed, ${unchanged} unchanged. Keys that are not in the file are kept.`}
      </p>
      <div class="import-preview">
        {changes.slice(0, MAX_LISTED).map(({ key, revision }) => (
          <Fragment key={key}>
            <span>
              <Badge tone={revision ? 'warning' : 'good'}>{revision ? 'Changed' : 'New'}</Badge>
            </span>
            <span class="mono break">{shortName(toRaw(key))}</span>
          </Fragment>
        ))}
      </div>
      {changes.length > MAX_LISTED && (
        <p class="hint">and {(changes.length - MAX_LISTED).toLocaleString('en')} more</p>
      )}
      <Skipped keys={skipped.map(toRaw)} />
    </ConfirmDialog>
  )
}

interface DeleteAllProps extends FolderHeaderProps {
  readonly many: string
  readonly onClose: () => void
}

function DeleteAll({ session, raw, many, onClose }: DeleteAllProps) {
  const [typed, setTyped] = useState('')
  const name = formatKey(raw)
  return (
    <ConfirmDialog
      title={`Delete ${many}?`}
      action="Delete all"
      isDangerous
      isReady={typed === name}
      onConfirm={async () => {
        const { revision } = await session.client.delete({ prefix: toBytes(raw) })
        trackChange(session, revision, 'Deleted')
      }}
      onClose={onClose}
    >
      <p>
        All keys that start with <b class="mono break">{name}</b> will be deleted atomically,
        including any that were added since this count. Watchers are notified immediately.
      </p>
      <TextField label="Type the prefix to confirm" value={typed} onChange={setTyped} />
    </ConfirmDialog>
  )
}
