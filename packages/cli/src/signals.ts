/** Signal handling for commands that must clean up before they exit. */

/** Returns a signal that aborts on the first SIGINT or SIGTERM. A second one exits immediately. */
export function interruptSignal(): AbortSignal {
  const controller = new AbortController()
  const onSignal = (): void => {
    process.off('SIGINT', onSignal).off('SIGTERM', onSignal)
    controller.abort()
  }
  process.on('SIGINT', onSignal).on('SIGTERM', onSignal)
  return controller.signal
}

/** Ignores SIGINT and SIGTERM until the promise settles. */
export async function ignoringSignals<T>(running: Promise<T>): Promise<T> {
  const ignore = (): void => {}
  process.on('SIGINT', ignore).on('SIGTERM', ignore)
  try {
    return await running
  } finally {
    process.off('SIGINT', ignore).off('SIGTERM', ignore)
  }
}

/**
 * Runs `work` with a signal that aborts on SIGINT, SIGTERM or SIGHUP. None of them ends the process
 * until `work` has settled, even if it is repeated.
 */
export async function withDeferredSignals<T>(
  work: (interrupt: AbortSignal) => Promise<T>,
): Promise<T> {
  const controller = new AbortController()
  const onSignal = (): void => controller.abort()
  const names = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const
  for (const name of names) process.on(name, onSignal)
  try {
    return await work(controller.signal)
  } finally {
    for (const name of names) process.off(name, onSignal)
  }
}

/** Resolves when the signal is aborted. */
export function whenAborted(signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal.aborted) resolve()
    else signal.addEventListener('abort', () => resolve(), { once: true })
  })
}
