/** The Keys tab: the folder or the key that the URL names. */
import { useState } from 'preact/hooks'
import { hrefOf, navigate, useRoute } from '../router.ts'
import type { Session } from '../session.ts'
import { Editor } from './editor.tsx'
import { FolderPage } from './folder-page.tsx'
import { KeyPanel, PastValue, SegmentedControl } from './key-panel.tsx'
import { shortName } from './key-table.tsx'
import { folderHref } from './location.ts'
import { type Raw, rawOf, toBytes } from './raw.ts'
import { FORMATS, type Format } from './value.ts'

export function KeysView({ session }: { readonly session: Session }) {
  const route = useRoute()
  if (route.page === 'key') {
    const { key: raw, revision } = route
    return (
      <section class="keys-page" key={hrefOf(route)}>
        <Breadcrumbs raw={raw} isKey />
        {revision === undefined ? (
          <KeyPanel session={session} raw={raw} />
        ) : (
          <PastValue session={session} raw={raw} revision={revision} />
        )}
      </section>
    )
  }
  if (route.page !== 'keys') return null
  const { prefix, query = '', isCreating } = route
  const onDone = (key: Raw | null) =>
    navigate(key === null ? { page: 'keys', prefix } : { page: 'key', key })
  const onNew = () => navigate({ page: 'keys', prefix, isCreating: true })
  return (
    <section class="keys-page" key={folderHref(prefix)}>
      <Breadcrumbs raw={prefix} isKey={false} />
      {isCreating ? (
        <NewKey session={session} prefix={prefix} onDone={onDone} />
      ) : (
        <FolderPage session={session} prefix={prefix} query={query} onNew={onNew} />
      )}
    </section>
  )
}

/** The last breadcrumb has the rest of a key with more segments than this. */
const MAX_BREADCRUMBS = 12

function Breadcrumbs({ raw, isKey }: { readonly raw: Raw; readonly isKey: boolean }) {
  const folders = ['']
  for (
    let end = raw.indexOf('/') + 1;
    end > 0 && folders.length < MAX_BREADCRUMBS;
    end = raw.indexOf('/', end) + 1
  )
    if (isKey || end < raw.length) folders.push(raw.slice(0, end))
  return (
    <nav class="breadcrumbs" aria-label="Folders">
      {raw !== '' &&
        folders.map((folder, i) => (
          <a key={folder} href={folderHref(folder)}>
            {i === 0 ? 'All keys' : shortName(folder.slice(folders[i - 1]?.length))}
          </a>
        ))}
      <h1 class="break">
        {raw === '' ? 'All keys' : shortName(raw.slice(folders.at(-1)?.length))}
      </h1>
    </nav>
  )
}

interface NewKeyProps {
  readonly session: Session
  readonly prefix: Raw
  readonly onDone: (raw: string | null) => void
}

function NewKey({ session, prefix, onDone }: NewKeyProps) {
  const [name, setName] = useState('')
  const [as, setAs] = useState<Format>('text')
  const raw = prefix + rawOf(name)
  return (
    <>
      <label>
        {prefix === '' ? 'Key' : `Key, after ${shortName(prefix)}`}
        <input
          class="mono"
          value={name}
          spellcheck={false}
          placeholder="app/config/timeout"
          onInput={(event) => setName(event.currentTarget.value)}
        />
      </label>
      <SegmentedControl options={FORMATS} chosen={as} label="Value format" onChoose={setAs} />
      <Editor
        session={session}
        keyBytes={toBytes(raw)}
        base={null}
        value={new Uint8Array(0)}
        as={as}
        onDone={(isSaved) => onDone(isSaved ? raw : null)}
      />
    </>
  )
}
