import type { ComponentChildren } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { describeError } from '../parts/describe-error.ts'
import { Failure } from '../parts/dialog.tsx'
import { keepAlive, logOut, resume, type Session } from '../session.ts'
import { Login } from './login.tsx'

export interface ConnectionProps {
  readonly children: (session: Session, onLogOut: () => void) => ComponentChildren
}

/** Opens a session, with a login if the cluster requires one, and then renders its children. */
export function Connection({ children }: ConnectionProps) {
  /** Undefined while loading. Null if the user must log in. */
  const [session, setSession] = useState<Session | null | undefined>(undefined)
  const [error, setError] = useState<string | null>(null)
  const connect = () => {
    setError(null)
    resume().then(setSession, (thrown) => setError(describeError(thrown)))
  }
  const end = () => {
    logOut(session ?? null)
    setSession(null)
  }
  useEffect(connect, [])
  useEffect(() => {
    void session?.ended.then(end)
    return session?.authorization === undefined ? undefined : keepAlive(session)
  }, [session])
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
  return <>{children(session, end)}</>
}
