/** Tells asynchronous code which calls of `config.run` it is part of. */

export interface RequestContext {
  /** Once this is false, it stays false. */
  readonly isOpen: boolean
  /** Called with the request of each write inside the context that was or may have been applied. */
  onWrite(request: object): void
}

/** The subset of AsyncLocalStorage used here. */
interface Storage {
  getStore(): readonly RequestContext[] | undefined
  run<T>(store: readonly RequestContext[], work: () => T): T
}

interface Runtime {
  readonly process?: { getBuiltinModule?(name: string): { AsyncLocalStorage: new () => Storage } }
}

/** Undefined until its first use, and null if the runtime has none. */
let storage: Storage | null | undefined

/** An import would break the bundle or the startup of an app whose runtime lacks the module. */
function createStorage(): Storage | null {
  try {
    const hooks = (globalThis as Runtime).process?.getBuiltinModule?.('node:async_hooks')
    return hooks ? new hooks.AsyncLocalStorage() : null
  } catch {
    // Some polyfills of `process` throw.
    return null
  }
}

/** Returns the caller's open contexts, innermost first. Without AsyncLocalStorage, it has none. */
export function openContexts(): readonly RequestContext[] {
  return storage?.getStore()?.filter(({ isOpen }) => isOpen) ?? []
}

/** Whether `runInContext` has found that the runtime has no AsyncLocalStorage. */
export const lacksContexts = (): boolean => storage === null

export function runInContext<T>(context: RequestContext, work: () => T): T {
  if (storage === undefined) storage = createStorage()
  return storage ? storage.run([context, ...openContexts()], work) : work()
}
