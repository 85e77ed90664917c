/**
 * Next.js bundles for Node.js even if the result runs in a Worker, so look for the Workers module
 * at run time. Elsewhere, a promise keeps running after the request that created it.
 */
export function waitUntil(promise) {
  globalThis.process?.getBuiltinModule?.('cloudflare:workers')?.waitUntil(promise)
}
