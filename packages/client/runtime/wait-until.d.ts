/**
 * Keeps the current request alive until `promise` settles. Does nothing outside Workers.
 *
 * The `imports` field in package.json selects the implementation, so that only bundlers that target
 * Workers import `cloudflare:workers`. These files are plain JavaScript so that src/ and dist/ can
 * share them.
 */
export function waitUntil(promise: Promise<unknown>): void
