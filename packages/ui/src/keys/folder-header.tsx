/** A folder's header, with the actions on all of its keys. */
import { Download, History, Plus, Trash2, Upload } from 'lucide'
import { Fragment } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { trackChange } from '../changes/track-change.tsx'
import { describeError } from '../parts/describe-error.ts'
import { ConfirmDialog, Failure } from '../parts/dialog.tsx'
import { downloadFile, fileTimestamp } from '../parts/download.ts'
import { Icon } from '../parts/icon.tsx'
import { Badge } from '../parts/layout.tsx'
import { Menu } from '../parts/menu.tsx'
import { hrefOf, navigate } from '../router.ts'
import { clusterName, type Session } from '../session.ts'
import { Heading } from './heading.tsx'
import { parseItems } from './item.ts'
import {
  formatKey,
  formatKeyCount,
  prefixEnd,
  type Raw,
  type Span,
  shortName,
  toBytes,
} from './raw.ts'
import { countKeys } from './read.ts'
import { exportKeys, type ImportChange, importKeys, planImport } from './transfer.ts'

export interface FolderHeaderProps {
  readonly session: Session
  readonly raw: Raw
}

interface ImportPreview {
  readonly differences: readonly ImportChange[]
  /** The number of keys that already have the imported value. */
  readonly same: number
}

export function FolderHeader({ session, raw }: FolderHeaderProps) {
  const [total, setTotal] = useState(0)
  const [error, setError] = useState<string | null>(null)
  const [status, setStatus] = useState<string | null>(null)
  const [dialog, setDialog] = useState<ImportPreview | 'delete' | null>(null)
  const attempt = async (work: () => Promise<void>) => {
    setError(null)
    await work().catch((thrown) => {
      setStatus(null)
      setError(describeError(thrown))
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
      const rest = skipped === 0 ? '' : ` Skipped ${formatKeyCount(skipped)} with a lease.`
      setStatus(`${formatKeyCount(count)} exported.${rest}`)
    })
  const compare = (file: File | undefined) =>
    attempt(async () => {
      if (file === undefined) return
      setStatus('Comparing…')
      const items = parseItems(await file.text())
      const differences = await planImport(session, raw, items)
      setStatus(null)
      setDialog({ differences, same: items.length - differences.length })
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
      <Heading raw={raw} kind="folder">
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

interface ImportProps extends ImportPreview {
  readonly session: Session
  readonly onDone: (status: string) => void
  readonly onClose: () => void
}

/** The maximum number of keys listed in the import preview. */
const MAX_LISTED = 8

function ImportDialog({ session, differences, same, onDone, onClose }: ImportProps) {
  const [progress, setProgress] = useState<string | null>(null)
  const [controller] = useState(() => new AbortController())
  useEffect(() => () => controller.abort(), [])
  const created = differences.filter(({ entry }) => entry === null).length
  return (
    <ConfirmDialog
      title={`Import ${formatKeyCount(differences.length)}?`}
      action="Import"
      isReady={differences.length > 0}
      onConfirm={async () => {
        const done = await importKeys(session, differences, controller.signal, (put) =>
          setProgress(`${formatKeyCount(put)} written…`),
        )
        const title = done < differences.length ? 'Import stopped' : 'Import finished'
        if (done > 0) trackChange(session, session.client.revision, title)
        onDone(`${formatKeyCount(done)} imported.`)
      }}
      onClose={onClose}
    >
      <p role="status">
        {progress ??
          `${created} new, ${differences.length - created} changed, ${same} unchanged. Keys that are not in the file are kept.`}
      </p>
      <div class="import-preview">
        {differences.slice(0, MAX_LISTED).map(({ key, entry }) => (
          <Fragment key={key}>
            <span>
              <Badge tone={entry ? 'warning' : 'good'}>{entry ? 'Changed' : 'New'}</Badge>
            </span>
            <span class="mono break">{shortName(key)}</span>
          </Fragment>
        ))}
      </div>
      {differences.length > MAX_LISTED && (
        <p class="hint">and {(differences.length - MAX_LISTED).toLocaleString('en')} more</p>
      )}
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
      <label>
        Type the prefix to confirm
        <input
          value={typed}
          spellcheck={false}
          onInput={(event) => setTyped(event.currentTarget.value)}
        />
      </label>
    </ConfirmDialog>
  )
}
