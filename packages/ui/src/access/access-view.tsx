/** The Access tab: users, roles and permissions. */

import { AuthDisable, AuthEnable } from '@quorate/client/rpc'
import { useEffect, useState } from 'preact/hooks'
import { describeError } from '../parts/describe-error.ts'
import { ConfirmDialog, Failure } from '../parts/dialog.tsx'
import { Badge, Card, PageHeader } from '../parts/layout.tsx'
import { type LoadFailure, useRetry } from '../parts/retry.ts'
import { logOut, type Session } from '../session.ts'
import { type Access, type PartProps, readAccess } from './read.ts'
import { Roles } from './roles.tsx'
import { Users } from './users.tsx'

export function AccessView({ session }: { readonly session: Session }) {
  const [access, setAccess] = useState<Access | null>(null)
  const [failed, setFailed] = useState<LoadFailure | null>(null)
  const retries = useRetry(failed)
  const read = () => {
    readAccess(session).then(
      (found) => {
        setFailed(null)
        setAccess(found)
      },
      (thrown) => setFailed({ message: describeError(thrown) }),
    )
  }
  useEffect(read, [session, retries])
  const header = <PageHeader title="Access" description="Who can read and write which keys." />
  if (failed !== null || access === null)
    return (
      <div class="page">
        {header}
        {failed === null ? <p class="loading">Loading…</p> : <Failure>{failed.message}</Failure>}
      </div>
    )
  const part = { session, access, onDone: read }
  return (
    <div class="page">
      {header}
      {session.isRoot && <AuthToggle {...part} />}
      <Users {...part} />
      <Roles {...part} />
    </div>
  )
}

/** Shows whether authentication is enabled, and lets root toggle it. */
function AuthToggle({ session, access: { isEnabled, users } }: PartProps) {
  const [isConfirming, setConfirming] = useState(false)
  const hasRoot = users.some(({ name, roles }) => name === 'root' && roles.includes('root'))
  const toggle = async () => {
    await session.client.call(isEnabled ? AuthDisable : AuthEnable, {})
    logOut(session)
    location.reload()
  }
  return (
    <Card isFlush>
      <div class="task">
        <p>
          <b>
            Authentication is{' '}
            <Badge tone={isEnabled ? 'good' : 'warning'}>
              {isEnabled ? 'enabled' : 'disabled'}
            </Badge>
          </b>
          <span class="hint">
            {isEnabled
              ? 'Clients must log in and have only the permissions granted below.'
              : 'Anyone who can reach the cluster has full access, regardless of the permissions below.'}
            {session.isProtected &&
              ' This is required, because the deployment has a root password.'}
            {!isEnabled &&
              !hasRoot &&
              ' To enable it, first add a user named root with the root role.'}
          </span>
        </p>
        {(isEnabled || hasRoot) && !session.isProtected && (
          <button type="button" onClick={() => setConfirming(true)}>
            {isEnabled ? 'Disable' : 'Enable'} authentication
          </button>
        )}
      </div>
      {isConfirming && (
        <ConfirmDialog
          title={`${isEnabled ? 'Disable' : 'Enable'} authentication?`}
          action={isEnabled ? 'Disable' : 'Enable'}
          isDangerous={isEnabled}
          onConfirm={toggle}
          onClose={() => setConfirming(false)}
        >
          <p>
            {isEnabled
              ? 'Anyone who can reach the cluster will be able to read and change everything. Users and roles are kept in case you enable it again.'
              : 'Every request will require a login, and clients without credentials will be rejected immediately. Make sure that you know the root password, because you will need it to log in here.'}
          </p>
        </ConfirmDialog>
      )}
    </Card>
  )
}
