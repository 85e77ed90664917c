/** A modal dialog that asks for confirmation before an action, and names the environment. */
import type { ComponentChildren } from 'preact'
import { useEffect, useId, useRef, useState } from 'preact/hooks'
import { describeError } from './describe-error.ts'
import { Environment } from './environment.tsx'

export interface ConfirmDialogProps {
  readonly title: string
  /** The label of the confirm button, as a verb. */
  readonly action: string
  readonly isDangerous?: boolean
  readonly isReady?: boolean
  readonly children: ComponentChildren
  readonly onConfirm: () => Promise<unknown>
  readonly onClose: () => void
}

export function ConfirmDialog(props: ConfirmDialogProps) {
  const { title, action, isDangerous = false, isReady = true, children, onConfirm, onClose } = props
  const dialog = useRef<HTMLDialogElement>(null)
  const id = useId()
  const [isBusy, setBusy] = useState(false)
  const [error, setError] = useState<string | null>(null)
  useEffect(() => {
    const opener = document.activeElement
    dialog.current?.showModal()
    // Elements outside the dialog cannot take the focus until it is removed.
    return () => queueMicrotask(() => opener instanceof HTMLElement && opener.focus())
  }, [])
  const submit = async (event: Event) => {
    event.preventDefault()
    setBusy(true)
    setError(null)
    try {
      await onConfirm()
      // If the user has closed this dialog in the meantime, another one may be open.
      if (dialog.current !== null) onClose()
    } catch (thrown) {
      setError(describeError(thrown))
      setBusy(false)
    }
  }
  return (
    <dialog ref={dialog} aria-labelledby={id} onClose={onClose}>
      <form onSubmit={submit}>
        <Environment />
        <h2 id={id}>{title}</h2>
        {children}
        {error !== null && <Failure>{error}</Failure>}
        <div class="dialog-actions">
          <button type="button" onClick={onClose}>
            Cancel
          </button>
          <button
            type="submit"
            class={isDangerous ? 'danger' : 'primary'}
            disabled={isBusy || !isReady}
          >
            {action}
          </button>
        </div>
      </form>
    </dialog>
  )
}

export function Failure({ children }: { readonly children: ComponentChildren }) {
  return (
    <p class="failure" role="alert">
      {children}
    </p>
  )
}
