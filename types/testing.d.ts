/**
 * The path to the test Worker, a build of Quorate with fault injection. `@quorate/client/testing`
 * runs it in workerd.
 */
export const path: string
export const compatibilityDate: string
export const compatibilityFlags: readonly string[]

/** Returns the path of the workerd binary for the project in `dir`. Throws if none is supported. */
export function projectWorkerd(dir: string): string
/** Throws if the test pool or the Miniflare of the project in `dir` is too old. */
export function checkTestRunner(dir: string): void
