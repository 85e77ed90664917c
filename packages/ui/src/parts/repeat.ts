import { explain } from './explain.ts'

/**
 * Calls `poll` immediately and again `ms` after each call ends, except while the page is hidden.
 * `onError` receives the error message, or null after a success. Returns a function that stops
 * polling. A call in flight may still finish, and should check `isStopped`.
 */
export function repeat(
  look: (isOver: () => boolean) => Promise<void>,
  ms: number,
  onError: (why: string | null) => void,
): () => void {
  let over = false
  let timer: ReturnType<typeof setTimeout> | undefined
  const turn = async (): Promise<void> => {
    try {
      if (!document.hidden) await look(() => over)
      if (!over) onError(null)
    } catch (thrown) {
      if (!over) onError(explain(thrown))
    }
    if (!over) timer = setTimeout(turn, ms)
  }
  void turn()
  return () => {
    over = true
    clearTimeout(timer)
  }
}
