/** Makes one module of the Worker, with an entry point a member for the members' own ports. */
import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { updateAssets } from '@quorate/ui/build'
import { type BuildOptions, buildSync } from 'esbuild'

const root = fileURLToPath(new URL('../../../..', import.meta.url))

/** How a module for workerd is made. */
export const asWorker = {
  bundle: true,
  format: 'esm',
  // As wrangler has it: bcryptjs asks for Node's crypto unless it is told that there is none.
  platform: 'browser',
  mainFields: ['module', 'main'],
  conditions: ['workerd', 'worker', 'browser'],
  target: 'es2024',
  external: ['cloudflare:*', 'node:*'],
  legalComments: 'none',
  logLevel: 'error',
} satisfies BuildOptions

/**
 * The synchronous build: it leaves no service process behind. `separate`: each member has a process
 * of its own (apart.worker.ts).
 */
export function bundle(entry: string, members: readonly string[], separate = false): string {
  const name = JSON.stringify
  const beside = (file: string): string => name(fileURLToPath(new URL(file, import.meta.url)))
  updateAssets()
  const contents = [
    `import { memberPort } from ${beside('member-port.worker.ts')}`,
    `import { watchPortOf } from ${beside('watch-port.worker.ts')}`,
    `export * from ${name(entry)}`,
    ...(separate
      ? [
          `import { wrapEdge, wrapMember, inside } from ${beside('../cluster/apart.worker.ts')}`,
          `import worker, { QuorateMember as Member } from ${name(entry)}`,
          `const app = wrapEdge(worker)`,
          `export const QuorateMember = wrapMember(Member)`,
          `export { inside }`,
        ]
      : [`import app from ${name(entry)}`]),
    `export default app`,
    ...members.map((member) => `export const ${member} = memberPort(app, ${name(member)})`),
    `export const watchPort = watchPortOf(app, { ${members.join(', ')} })`,
  ].join('\n')
  const { outputFiles } = buildSync({
    ...asWorker,
    stdin: { contents, resolveDir: root, sourcefile: 'start.ts', loader: 'ts' },
    absWorkingDir: root,
    write: false,
  })
  const [file] = outputFiles
  if (!file) throw new Error('esbuild made no file')
  return file.text
}

/** What wrangler.toml says of the runtime, so that a laptop and a deployment can't drift apart. */
export function compatibility(): { readonly date: string; readonly flags: readonly string[] } {
  const text = readFileSync(new URL('../../../../wrangler.toml', import.meta.url), 'utf8')
  const date = /^compatibility_date\s*=\s*"([\d-]+)"/m.exec(text)?.[1]
  const flags = /^compatibility_flags\s*=\s*\[([^\]]*)\]/m.exec(text)?.[1]
  if (date === undefined || flags === undefined)
    throw new Error('wrangler.toml has no compatibility_date or compatibility_flags')
  return { date, flags: [...flags.matchAll(/"([^"]+)"/g)].map((match) => match[1] ?? '') }
}
