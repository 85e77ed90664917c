/** Who may do what. */

import { AuthDisable, AuthEnable } from '@quorate/client/rpc'
import { useEffect, useState } from 'preact/hooks'
import { Failure, Question } from '../parts/dialog.tsx'
import { explain } from '../parts/explain.ts'
import { type Failed, useTries } from '../parts/tries.ts'
import { logOut, type Session } from '../session.ts'
import { type Access, type PartProps, readAccess } from './read.ts'
import { Roles } from './roles.tsx'
import { Users } from './users.tsx'

export function AccessView({ session }: { readonly session: Session }) {
  const [access, setAccess] = useState<Access | null>(null)
  const [failed, setFailed] = useState<Failed | null>(null)
  const tries = useTries(failed)
  const read = () => {
    readAccess(session).then(
      (found) => {
        setFailed(null)
        setAccess(found)
      },
      (thrown) => setFailed({ why: explain(thrown) }),
    )
  }
  useEffect(read, [session, tries])
  if (failed !== null || access === null)
    return (
      <div class="page">
        {failed === null ? <p class="hint">Reading…</p> : <Failure>{failed.why}</Failure>}
      </div>
    )
  const part = { session, access, onDone: read }
  return (
    <div class="page">
      {session.isRoot && <Switch {...part} />}
      <Users {...part} />
      <Roles {...part} />
    </div>
  )
}

/** Whether anybody is asked who they are. */
function Switch({ session, access: { isEnabled, users } }: PartProps) {
  const [isAsking, setAsking] = useState(false)
  const hasRoot = users.some(({ name, roles }) => name === 'root' && roles.includes('root'))
  const turn = async () => {
    await session.client.call(isEnabled ? AuthDisable : AuthEnable, {})
    logOut(session)
    location.reload()
  }
  return (
    <section class="note">
      <div class="bar">
        <p>
          {isEnabled
            ? 'Auth is on: who calls has to log in, and may do what is granted here.'
            : 'Auth is off: whoever reaches the cluster may do everything, whatever stands here.'}
          {!isEnabled && !hasRoot && ' To switch it on, add a user root with the role root first.'}
        </p>
        <span class="space" />
        {(isEnabled || hasRoot) && (
          <button type="button" onClick={() => setAsking(true)}>
            Switch auth {isEnabled ? 'off' : 'on'}
          </button>
        )}
      </div>
      {isAsking && (
        <Question
          title={`Switch auth ${isEnabled ? 'off' : 'on'}?`}
          action={isEnabled ? 'Switch off' : 'Switch on'}
          isDangerous={isEnabled}
          onResponse={turn}
          onClose={() => setAsking(false)}
        >
          <p>
            {isEnabled
              ? 'From then on whoever reaches the cluster may read and change everything. Users and roles stay for when it is switched on again.'
              : 'From then on every call needs a login: programs without one are refused at once. You log in here as root, so be sure that you know its password.'}
          </p>
        </Question>
      )}
    </section>
  )
}
