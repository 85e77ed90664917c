/** Miniflare configurations for an application's Worker and for Quorate's. */
import { bundle, compatibility } from './cached-bundle.ts'

/**
 * Configures a Worker whose main module is `entry`. `env` and `exports` are passed to Miniflare.
 */
export function workerConfig(name: string, entry: string, env: object, exports: object = {}) {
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

/**
 * Configures a Worker that hosts members. `vars` are its text variables and `env` its other
 * bindings.
 */
export function workerWithMembers(
  name: string,
  entry: string,
  vars: Readonly<Record<string, string>>,
  env: object = {},
) {
  const variables = Object.entries({ QUORATE_TRACE_URL: '', ...vars }).map(
    ([key, value]) => [key, { type: 'text', value }] as const,
  )
  const MEMBERS = { type: 'durable-object', worker: name, exportName: 'QuorateMember' }
  return workerConfig(
    name,
    entry,
    { ...Object.fromEntries(variables), MEMBERS, ...env },
    { QuorateMember: { type: 'durable-object', storage: 'sqlite' } },
  )
}
