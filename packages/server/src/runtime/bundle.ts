/** Bundles the Worker into one module, with an entrypoint for each member's port. */
import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { updateAssets } from '@quorate/ui/build'
import { type BuildOptions, buildSync } from 'esbuild'

const root = fileURLToPath(new URL('../../../..', import.meta.url))

/** The esbuild options for a workerd module. */
export const WORKER_BUILD_OPTIONS = {
  bundle: true,
  format: 'esm',
  // Use the same platform as Wrangler. On any other platform, bcryptjs imports Node's crypto
  // module.
  platform: 'browser',
  mainFields: ['module', 'main'],
  conditions: ['workerd', 'worker', 'browser'],
  target: 'es2024',
  external: ['cloudflare:*', 'node:*'],
  // Leave this to the app's bundler. By default, esbuild would replace it with "development".
  define: { 'process.env.NODE_ENV': 'process.env.NODE_ENV' },
  legalComments: 'none',
  logLevel: 'error',
} satisfies BuildOptions

/**
 * Returns the bundled Worker. The build is synchronous, so it leaves no esbuild process behind. If
 * `separate` is set, each member runs in its own process (separate.worker.ts).
 */
export function bundle(entry: string, members: readonly string[], separate = false): string {
  const [file] = buildSync(bundleOptions(entry, members, separate)).outputFiles
  if (!file) throw new Error('esbuild produced no output')
  return file.text
}

/** Updates the dashboard's assets, and returns the esbuild options for {@link bundle}. */
export function bundleOptions(
  entry: string,
  members: readonly string[],
  separate: boolean,
): BuildOptions & { write: false } {
  const name = JSON.stringify
  const siblingPath = (file: string): string => name(fileURLToPath(new URL(file, import.meta.url)))
  updateAssets()
  const contents = [
    `import { memberPort } from ${siblingPath('member-port.worker.ts')}`,
    `import { createWatchHandler } from ${siblingPath('watch-port.worker.ts')}`,
    `export * from ${name(entry)}`,
    ...(separate
      ? [
          `import { wrapEdge, wrapMember, inside } from ${siblingPath('../cluster/separate.worker.ts')}`,
          `import worker, { QuorateMember as Member } from ${name(entry)}`,
          `const app = wrapEdge(worker)`,
          `export const QuorateMember = wrapMember(Member)`,
          `export { inside }`,
        ]
      : [`import app from ${name(entry)}`]),
    `export default app`,
    // Other main modules may not contain the edge.
    ...(members.length > 0 && /\/(worker\/main|latency\.worker)\.ts$/.test(entry)
      ? [`export { bindingPort } from ${siblingPath('../cluster/binding-port.worker.ts')}`]
      : []),
    ...members.map((member) => `export const ${member} = memberPort(app, ${name(member)})`),
    `export const watchPort = createWatchHandler(app, { ${members.join(', ')} })`,
  ].join('\n')
  return {
    ...WORKER_BUILD_OPTIONS,
    stdin: { contents, resolveDir: root, sourcefile: 'start.ts', loader: 'ts' },
    absWorkingDir: root,
    write: false,
  }
}

/** Reads the compatibility settings from wrangler.toml, so that local runs match deployments. */
export function compatibility(): { readonly date: string; readonly flags: readonly string[] } {
  const text = readFileSync(new URL('../../../../wrangler.toml', import.meta.url), 'utf8')
  const date = /^compatibility_date\s*=\s*"([\d-]+)"/m.exec(text)?.[1]
  const flags = /^compatibility_flags\s*=\s*\[([^\]]*)\]/m.exec(text)?.[1]
  if (date === undefined || flags === undefined)
    throw new Error('wrangler.toml has no compatibility_date or compatibility_flags')
  return { date, flags: [...flags.matchAll(/"([^"]+)"/g)].map((match) => match[1] ?? '') }
}
