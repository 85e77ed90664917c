import { useState } from 'preact/hooks'
import { describeError } from '../parts/describe-error.ts'
import { Failure } from '../parts/dialog.tsx'
import { Environment, useTitle } from '../parts/environment.tsx'
import { Logo } from '../parts/logo.tsx'
import { accessUser, logIn, resume, type Session } from '../session.ts'

interface LoginProps {
  /** Why the previous session has ended. */
  readonly notice: string | null
  readonly onSession: (session: Session | null) => void
}

export function Login({ notice, onSession }: LoginProps) {
  useTitle('Log in')
  const [error, setError] = useState<string | null>(null)
  const [isBusy, setBusy] = useState(false)
  const enter = async (opening: Promise<Session | null>) => {
    setBusy(true)
    setError(null)
    try {
      const session = await opening
      if (session !== null) return onSession(session)
      setError(`${accessUser ?? 'This user'} has no access to this cluster. Ask an administrator.`)
    } catch (thrown) {
      setError(describeError(thrown))
    }
    setBusy(false)
  }
  const submit = (event: SubmitEvent) => {
    event.preventDefault()
    const fields = new FormData(event.currentTarget as HTMLFormElement)
    void enter(logIn(String(fields.get('name')), String(fields.get('password'))))
  }
  return (
    <main class="alone">
      <form class="login card" onSubmit={submit}>
        <Logo />
        <h1>Log in to Quorate</h1>
        <Environment />
        {notice !== null && (
          <p class="note" role="status">
            {notice}
          </p>
        )}
        {accessUser !== null && (
          <>
            <button type="button" disabled={isBusy} onClick={() => enter(resume())}>
              <span class="cut">Continue as {accessUser}</span>
            </button>
            <a href="/cdn-cgi/access/logout">Sign out of Cloudflare Access</a>
          </>
        )}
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
