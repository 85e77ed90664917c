/** Extracts the code of a documentation page, and runs it in workerd. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { buildSync } from 'esbuild'
import { Miniflare } from 'miniflare'
import { WORKER_BUILD_OPTIONS } from '../../../packages/server/src/runtime/bundle.ts'
import { workerWithMembers } from '../../harness/miniflare.ts'
import { root } from '../../harness/processes.ts'

export const PASSWORD = 'correct-horse'
export const POLL = { timeout: 120_000, interval: 50 }

export function sectionOf(page: string, heading: string): string {
  const sections = readFileSync(join(root, page), 'utf8').split('\n## ')
  const section = sections.find((text) => text.startsWith(`${heading}\n`))
  if (section === undefined) throw new Error(`${page} has no section "${heading}"`)
  return section
}

export function blocksOf(section: string, language: string): string[] {
  const blocks = [...section.matchAll(/^```(\w*)\n(.*?)^```/gms)]
  return blocks.filter(([, name]) => name === language).map(([, , code = '']) => code)
}

interface WranglerConfig {
  readonly compatibility_date: string
  readonly compatibility_flags?: readonly string[]
  readonly services: { binding: string; service: string; entrypoint: string; props: object }[]
}

/**
 * Starts a deployment with a root password, and a Worker for each main module in `apps`. Their
 * imports are resolved from `dir`.
 */
export function startApps(apps: Record<string, string>, config: WranglerConfig, dir = root) {
  const env = Object.fromEntries(
    config.services.map(({ binding, service, entrypoint, props }) => [
      binding,
      { type: 'worker', worker: service, exportName: entrypoint, props },
    ]),
  )
  const workers = Object.entries(apps).map(([name, contents]) => {
    const { outputFiles } = buildSync({
      ...WORKER_BUILD_OPTIONS,
      conditions: ['@quorate/source', ...WORKER_BUILD_OPTIONS.conditions],
      stdin: { contents, loader: 'ts', resolveDir: dir },
      write: false,
    })
    const modules = { 'app.mjs': { type: 'esm', contents: outputFiles[0]?.text } }
    return {
      config: {
        name,
        compatibilityDate: config.compatibility_date,
        compatibilityFlags: config.compatibility_flags,
        manifest: { mainModule: 'app.mjs', modulesRoot: '/', modules },
        env,
      },
      dev: { unsafeDirectSockets: [{ port: 0 }] },
    }
  })
  const vars = { QUORATE_MEMBERS: 'm1,m2,m3', QUORATE_ROOT_PASSWORD: PASSWORD }
  return new Miniflare({
    telemetry: { enabled: false },
    handleStructuredLogs: () => {},
    workers: [workerWithMembers('quorate', './src/testing/index.ts', vars), ...workers],
  } as never)
}
