/**
 * The path of the Worker that `@quorate/client/testing` runs in workerd: Quorate with fault
 * injection.
 */
export const path: string
export const compatibilityDate: string
export const compatibilityFlags: readonly string[]
