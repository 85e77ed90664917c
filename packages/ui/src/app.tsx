/** The dashboard: the shell, and the page for the current route. */
import { Start } from './config/prefixes.tsx'
import { KeysView } from './keys/keys-view.tsx'
import { Overview } from './overview/overview.tsx'
import { PageHeader } from './parts/layout.tsx'
import { lazy } from './parts/lazy.tsx'
import { type Route, useRoute } from './router.ts'
import type { Session } from './session.ts'
import { Connection } from './shell/connection.tsx'
import { Shell } from './shell/shell.tsx'

const AccessView = lazy(async () => (await import('./access/access-view.tsx')).AccessView)
const ConfigPage = lazy(async () => (await import('./config/config-page.tsx')).ConfigPage)
const ChangesPage = lazy(async () => (await import('./changes/pages.tsx')).ChangesPage)
const RevisionPage = lazy(async () => (await import('./changes/pages.tsx')).RevisionPage)
const ClusterView = lazy(async () => (await import('./cluster/cluster-view.tsx')).ClusterView)
const LeasesView = lazy(async () => (await import('./leases/leases-view.tsx')).LeasesView)
const OperationsView = lazy(
  async () => (await import('./operations/operations-view.tsx')).OperationsView,
)

export function App() {
  const route = useRoute()
  return (
    <Connection>
      {(session, onLogOut) => (
        <Shell session={session} route={route} onLogOut={onLogOut}>
          <Page session={session} route={route} />
        </Shell>
      )}
    </Connection>
  )
}

function Page({ session, route }: { readonly session: Session; readonly route: Route }) {
  switch (route.page) {
    case 'start':
      return (
        <Start session={session}>
          <Overview session={session} />
        </Start>
      )
    case 'config':
      return <ConfigPage session={session} prefix={route.prefix} query={route.query ?? ''} />
    case 'keys':
    case 'key':
      return <KeysView session={session} />
    case 'overview':
      return <Overview session={session} />
    case 'cluster':
      return <ClusterView session={session} />
    case 'leases':
      return <LeasesView session={session} />
    case 'changes':
      return <ChangesPage session={session} prefix={route.prefix} />
    case 'revision':
      return <RevisionPage session={session} revision={route.revision} />
    case 'access':
      return <AccessView session={session} />
    case 'operations':
      return <OperationsView session={session} />
    case 'unknown':
      return (
        <div class="page">
          <PageHeader title="Page not found" description="Check the address, or use the menu." />
        </div>
      )
  }
}
