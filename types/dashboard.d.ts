import type { Dashboard } from './quorate.js'

/**
 * The dashboard's files. Pass them to `createQuorate` as the `dashboard` option. They are a
 * separate module, so a Worker that does not import them does not bundle them.
 */
export const dashboard: Dashboard
