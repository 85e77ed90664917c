import type { ComponentChildren } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { describeError } from '../parts/describe-error.ts'
import { Failure } from '../parts/dialog.tsx'
import { Environment, useTitle } from '../parts/environment.tsx'
import { keepAlive, logOut, resume, type Session } from '../session.ts'
import { Login } from './login.tsx'

export interface ConnectionProps {
  readonly children: (session: Session, onLogOut: (notice?: string) => void) => ComponentChildren
}

/** Opens a session, with a login if the cluster requires one, and then renders its children. */
export function Connection({ children }: ConnectionProps) {
  /** Undefined while loading. Null if the user must log in. */
  const [session, setSession] = useState<Session | null | undefined>(undefined)
  const [error, setError] = useState<string | null>(null)
  const [notice, setNotice] = useState<string | null>(null)
  const connect = () => {
    setError(null)
    resume().then(setSession, (thrown) => setError(describeError(thrown)))
  }
  const end = (reason?: string) => {
    setNotice(reason ?? null)
    logOut(session ?? null)
    setSession(null)
  }
  useEffect(connect, [])
  useEffect(() => {
    void session?.ended.then(() => end())
    return session?.authorization === undefined ? undefined : keepAlive(session)
  }, [session])
  if (error !== null) return <Unavailable error={error} onRetry={connect} />
  if (session === undefined) return <main class="alone hint">Connecting…</main>
  if (session === null) return <Login notice={notice} onSession={setSession} />
  return <>{children(session, end)}</>
}

function Unavailable({ error, onRetry }: { readonly error: string; readonly onRetry: () => void }) {
  useTitle('Unavailable')
  return (
    <main class="alone">
      <Environment />
      <Failure>{error}</Failure>
      <button type="button" onClick={onRetry}>
        Try again
      </button>
    </main>
  )
}
