/**
 * The path to the test Worker, a build of Quorate with fault injection. `@quorate/client/testing`
 * runs it in workerd.
 */
export const path: string
export const compatibilityDate: string
export const compatibilityFlags: readonly string[]
