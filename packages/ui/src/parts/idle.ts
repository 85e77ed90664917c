/** Tracks whether anyone uses the page. Requests are billed, so a forgotten tab must stop them. */
import { useEffect, useState } from 'preact/hooks'

/** The time without input after which all polls, watches and retries stop. */
const IDLE_MS = 240_000
/** A screen reader may send only `click`, and the back button only `hashchange`. */
const INPUTS = ['pointermove', 'pointerdown', 'click', 'keydown', 'input', 'wheel', 'hashchange']

/** When the page became idle, in epoch milliseconds, or null while it is in use. */
export let idleSince: number | null = null
const listeners = new Set<() => void>()

function setIdleSince(time: number | null): void {
  if (time === idleSince) return
  idleSince = time
  for (const listener of [...listeners]) listener()
}

/** Starts tracking. Call it once. */
export function trackInput(): void {
  let timer: ReturnType<typeof setTimeout> | undefined
  const onInput = () => {
    clearTimeout(timer)
    timer = setTimeout(() => setIdleSince(Date.now()), IDLE_MS)
    setIdleSince(null)
  }
  for (const type of INPUTS) addEventListener(type, onInput, { capture: true, passive: true })
  addEventListener('focus', onInput)
  onInput()
}

/** Calls `listener` when the page becomes idle or active. Returns a function that unsubscribes. */
export function onIdleChange(listener: () => void): () => void {
  listeners.add(listener)
  return () => void listeners.delete(listener)
}

export function useIdle(): boolean {
  const [isIdle, setIdle] = useState(idleSince !== null)
  useEffect(() => {
    const update = () => setIdle(idleSince !== null)
    update()
    return onIdleChange(update)
  }, [])
  return isIdle
}

/** Like `useEffect`, but the effect ends when the page becomes idle, and runs again on input. */
export function useActiveEffect(
  effect: () => (() => void) | undefined,
  inputs: readonly unknown[],
): void {
  const isIdle = useIdle()
  useEffect(() => (isIdle ? undefined : effect()), [...inputs, isIdle])
}
