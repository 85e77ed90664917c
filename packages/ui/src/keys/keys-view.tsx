/** The Keys tab: the folder or the key that the URL names. */
import { lazy } from '../parts/lazy.tsx'
import { hrefOf, useRoute } from '../router.ts'
import type { Session } from '../session.ts'
import { FolderPage } from './folder-page.tsx'
import { folderHref } from './location.ts'

const KeyPanel = lazy(async () => (await import('./key-panel.tsx')).KeyPanel)
const PastValue = lazy(async () => (await import('./key-panel.tsx')).PastValue)
const NewKey = lazy(async () => (await import('./new-key.tsx')).NewKey)

export function KeysView({ session }: { readonly session: Session }) {
  const route = useRoute()
  if (route.page === 'key') {
    const { key: raw, revision } = route
    return (
      <div class="page keys-page" key={hrefOf(route)}>
        {revision === undefined ? (
          <KeyPanel session={session} raw={raw} />
        ) : (
          <PastValue session={session} raw={raw} revision={revision} />
        )}
      </div>
    )
  }
  if (route.page !== 'keys') return null
  const { prefix, query = '', isCreating } = route
  return (
    <div class="page keys-page" key={folderHref(prefix)}>
      {isCreating ? (
        <NewKey session={session} prefix={prefix} />
      ) : (
        <FolderPage session={session} prefix={prefix} query={query} />
      )}
    </div>
  )
}
