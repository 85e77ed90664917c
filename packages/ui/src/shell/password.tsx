import { useState } from 'preact/hooks'
import { ConfirmDialog } from '../parts/dialog.tsx'
import { TextField } from '../parts/text-field.tsx'
import { hasReason } from '../reason.ts'
import { changePassword, type Session } from '../session.ts'

/** Reports whether the user has logged in with a password that is not the deployment's secret. */
export function hasOwnPassword({ authorization, user, isProtected }: Session): boolean {
  return authorization !== undefined && !(isProtected && user === 'root')
}

interface PasswordDialogProps {
  readonly session: Session
  readonly onChanged: () => void
  readonly onClose: () => void
}

export function PasswordDialog({ session, onChanged, onClose }: PasswordDialogProps) {
  const [current, setCurrent] = useState('')
  const [password, setPassword] = useState('')
  const [repeated, setRepeated] = useState('')
  const change = async () => {
    if (password !== repeated) throw new Error('The two new passwords are different.')
    await changePassword(session, current, password).catch((error) => {
      throw hasReason(error, 'authFailed') ? new Error('The current password is incorrect.') : error
    })
    onChanged()
  }
  const secret = { isPassword: true, autocomplete: 'new-password' }
  return (
    <ConfirmDialog
      title="Change your password"
      action="Change"
      isReady={current !== '' && password !== ''}
      onConfirm={change}
      onClose={onClose}
    >
      <TextField
        label="Current password"
        isPassword
        autocomplete="current-password"
        value={current}
        onChange={setCurrent}
      />
      <TextField label="New password" {...secret} value={password} onChange={setPassword} />
      <TextField label="Repeat it" {...secret} value={repeated} onChange={setRepeated} />
      <p class="hint">This logs you out of this environment on every device.</p>
    </ConfirmDialog>
  )
}
