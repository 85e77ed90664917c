/** The Keys tab: the folder or the key that the URL names. */
import { lazy } from '../parts/lazy.tsx'
import { hrefOf, navigate, useRoute } from '../router.ts'
import type { Session } from '../session.ts'
import { FolderPage } from './folder-page.tsx'
import { shortName } from './key-table.tsx'
import { folderHref } from './location.ts'
import type { Raw } from './raw.ts'

const KeyPanel = lazy(async () => (await import('./key-panel.tsx')).KeyPanel)
const PastValue = lazy(async () => (await import('./key-panel.tsx')).PastValue)
const NewKey = lazy(async () => (await import('./new-key.tsx')).NewKey)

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
