/** Preloaded into the servers that tests start, so that they use cached-bundle.ts. */
import { enableCompileCache, registerHooks } from 'node:module'

const UNCACHED = new URL('../../packages/server/src/runtime/bundle.ts', import.meta.url).href
const CACHED = new URL('cached-bundle.ts', import.meta.url).href

enableCompileCache()
registerHooks({
  resolve(specifier, context, next) {
    const resolved = next(specifier, context)
    const redirect = resolved.url === UNCACHED && context.parentURL !== CACHED
    return redirect ? { ...resolved, url: CACHED } : resolved
  },
})
