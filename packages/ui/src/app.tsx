/** The dashboard shell: login, navigation and the current tab. */
import { useEffect, useState } from 'preact/hooks'
import { AccessView } from './access/access-view.tsx'
import { ClusterView } from './cluster/cluster-view.tsx'
import { KeysView } from './keys/keys-view.tsx'
import { LatencyView } from './latency/latency-view.tsx'
import { LeasesView } from './leases/leases-view.tsx'
import { OperationsView } from './operations/operations-view.tsx'
import { describeError } from './parts/describe-error.ts'
import { Failure } from './parts/dialog.tsx'
import { clusterName, keepAlive, logIn, logOut, resume, type Session } from './session.ts'

const VIEWS = {
  keys: { title: 'Keys', View: KeysView },
  cluster: { title: 'Cluster', View: ClusterView },
  leases: { title: 'Leases', View: LeasesView },
  access: { title: 'Access', View: AccessView },
  latency: { title: 'Latency', View: LatencyView },
  operations: { title: 'Operations', View: OperationsView },
} as const
type ViewName = keyof typeof VIEWS

function viewOf(hash: string): ViewName {
  const name = hash.replace(/^#\/?/, '')
  return name in VIEWS ? (name as ViewName) : 'keys'
}

/** Returns the tab named in the URL fragment, so that links and the back button work. */
function useView(): ViewName {
  const [view, setView] = useState(() => viewOf(location.hash))
  useEffect(() => {
    const onHashChange = () => setView(viewOf(location.hash))
    addEventListener('hashchange', onHashChange)
    return () => removeEventListener('hashchange', onHashChange)
  }, [])
  return view
}

export function App() {
  /** Undefined while loading. Null if the user must log in. */
  const [session, setSession] = useState<Session | null | undefined>(undefined)
  const [error, setError] = useState<string | null>(null)
  const name = useView()
  const connect = () => {
    setError(null)
    resume().then(setSession, (thrown) => setError(describeError(thrown)))
  }
  useEffect(connect, [])
  if (error !== null)
    return (
      <main class="alone">
        <Failure>{error}</Failure>
        <button type="button" onClick={connect}>
          Try again
        </button>
      </main>
    )
  if (session === undefined) return <main class="alone hint">Connecting…</main>
  if (session === null) return <Login onSession={setSession} />
  const end = () => {
    logOut(session)
    setSession(null)
  }
  return <Page session={session} name={name} onEnd={end} />
}

interface PageProps {
  readonly session: Session
  readonly name: ViewName
  readonly onEnd: () => void
}

function Page({ session, name, onEnd }: PageProps) {
  const { title: current, View } = VIEWS[name]
  useEffect(() => {
    document.title = `${current}, ${clusterName} – Quorate`
    // On a phone, not all tabs fit on the screen.
    document.querySelector('nav [aria-current]')?.scrollIntoView({ inline: 'nearest' })
  }, [current])
  useEffect(() => {
    void session.ended.then(onEnd)
    return session.user === null ? undefined : keepAlive(session)
  }, [session])
  return (
    <>
      <header class="top">
        <b>Quorate</b>
        <span class="hint">{clusterName}</span>
        <nav aria-label="Main">
          {Object.entries(VIEWS)
            .filter(([view]) => view !== 'operations' || session.isRoot)
            .map(([view, { title }]) => (
              <a key={view} href={`#/${view}`} aria-current={view === name ? 'page' : undefined}>
                {title}
              </a>
            ))}
        </nav>
        {session.user !== null && (
          <>
            <span class="hint user">{session.user}</span>
            <button type="button" onClick={onEnd}>
              Log out
            </button>
          </>
        )}
      </header>
      <main>
        <h1 class="unseen">{current}</h1>
        <View session={session} />
      </main>
    </>
  )
}

function Login({ onSession }: { readonly onSession: (session: Session | null) => void }) {
  const [error, setError] = useState<string | null>(null)
  const [isBusy, setBusy] = useState(false)
  const submit = async (event: SubmitEvent) => {
    event.preventDefault()
    const fields = new FormData(event.currentTarget as HTMLFormElement)
    setBusy(true)
    setError(null)
    try {
      onSession(await logIn(String(fields.get('name')), String(fields.get('password'))))
    } catch (thrown) {
      setError(describeError(thrown))
      setBusy(false)
    }
  }
  return (
    <main class="alone">
      <form class="login" onSubmit={submit}>
        <h1>Log in to {clusterName}</h1>
        <label>
          Username
          <input name="name" autocomplete="username" required />
        </label>
        <label>
          Password
          <input name="password" type="password" autocomplete="current-password" required />
        </label>
        {error !== null && <Failure>{error}</Failure>}
        <button type="submit" class="primary" disabled={isBusy}>
          Log in
        </button>
      </form>
    </main>
  )
}
