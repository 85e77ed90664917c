/** Notifications in a corner of the window. They stay visible across navigation. */

import type { ComponentChildren } from 'preact'
import { useLayoutEffect, useState } from 'preact/hooks'
import { X } from '../../vendor/lucide/icons.ts'
import { Icon } from './icon.tsx'
import type { Tone } from './layout.tsx'

export interface ToastOptions {
  readonly tone?: Tone
  /** How long the toast stays, in milliseconds. With null, it stays until it is dismissed. */
  readonly durationMs?: number | null
}

interface Toast {
  readonly id: number
  readonly tone: Tone
  readonly content: ComponentChildren
}

/** A new toast beyond this number replaces the oldest. */
const MAX_TOASTS = 3

let nextId = 0
let update: (change: (toasts: readonly Toast[]) => readonly Toast[]) => void = () => {}

const dismiss = (id: number) => update((toasts) => toasts.filter((toast) => toast.id !== id))

/** Shows text or a component in a toast. Returns a function that dismisses it. */
export function showToast(content: ComponentChildren, options: ToastOptions = {}): () => void {
  const { tone = 'neutral', durationMs = 5000 } = options
  const id = nextId++
  update((toasts) => [...toasts, { id, tone, content }].slice(-MAX_TOASTS))
  if (durationMs !== null) setTimeout(() => dismiss(id), durationMs)
  return () => dismiss(id)
}

/** Displays the toasts. The shell renders this once. */
export function Toasts() {
  const [toasts, setToasts] = useState<readonly Toast[]>([])
  useLayoutEffect(() => {
    update = setToasts
  }, [])
  return (
    <section class="toasts" aria-label="Notifications" aria-live="polite">
      {toasts.map(({ id, tone, content }) => (
        <div key={id} class={`toast tone-${tone}`}>
          <div>{content}</div>
          <button
            type="button"
            class="ghost square small"
            aria-label="Dismiss"
            onClick={() => dismiss(id)}
          >
            <Icon of={X} />
          </button>
        </div>
      ))}
    </section>
  )
}
