/** Workers as Miniflare takes them: an app's, and Quorate's beside it. */
import { bundle, compatibility } from './cached-bundle.ts'

/** `entry`: its main module. `env`, `exports`: as in Miniflare's configuration. */
export function workerOf(name: string, entry: string, env: object, exports: object = {}) {
  const { date, flags } = compatibility()
  return {
    config: {
      name,
      compatibilityDate: date,
      compatibilityFlags: [...flags],
      manifest: {
        mainModule: 'worker.mjs',
        modulesRoot: '/',
        modules: { 'worker.mjs': { type: 'esm' as const, contents: bundle(entry, []) } },
      },
      env,
      exports,
    },
  }
}

/** A Worker that has members of its own. `texts`: its variables; `env`: what else is bound. */
export function withMembers(
  name: string,
  entry: string,
  texts: Readonly<Record<string, string>>,
  env: object = {},
) {
  const variables = Object.entries({ QUORATE_TRACE_URL: '', ...texts }).map(
    ([key, value]) => [key, { type: 'text', value }] as const,
  )
  const MEMBERS = { type: 'durable-object', worker: name, exportName: 'QuorateMember' }
  return workerOf(
    name,
    entry,
    { ...Object.fromEntries(variables), MEMBERS, ...env },
    { QuorateMember: { type: 'durable-object', storage: 'sqlite' } },
  )
}
