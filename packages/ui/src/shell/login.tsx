import { useState } from 'preact/hooks'
import { describeError } from '../parts/describe-error.ts'
import { Failure } from '../parts/dialog.tsx'
import { Logo } from '../parts/logo.tsx'
import { clusterName, logIn, type Session } from '../session.ts'

export function Login({ onSession }: { readonly onSession: (session: Session | null) => void }) {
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
      <form class="login card" onSubmit={submit}>
        <Logo />
        <div>
          <h1>Log in to Quorate</h1>
          <p class="hint break">Cluster {clusterName}</p>
        </div>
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
