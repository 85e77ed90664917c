/**
 * The `npm pack` tarballs of the client and the server install in an empty project, work there, and
 * have the documented size.
 */
// @module-tag release
import { execFileSync } from 'node:child_process'
import {
  cpSync,
  existsSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { gzipSync } from 'node:zlib'
import { build } from 'esbuild'
import { publint } from 'publint'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { copyOfRepository } from '../../../../test/harness/repository.ts'
import { examples, generate, PAGE, withoutExample } from '../../scripts/api.ts'

const clientDir = fileURLToPath(new URL('../..', import.meta.url))
const root = fileURLToPath(new URL('../../../..', import.meta.url))
const modules = fileURLToPath(new URL('../../../../node_modules', import.meta.url))
const tsc = join(modules, '.bin/tsc')
const { version } = JSON.parse(readFileSync(join(clientDir, 'package.json'), 'utf8')) as {
  readonly version: string
}
const TARBALLS = [`quorate-client-${version}.tgz`, `quorate-${version}.tgz`]
const PROVIDER = `quorate-openfeature-${version}.tgz`
const copy = copyOfRepository()
let project: string

function run(command: string, ...args: string[]): string {
  try {
    return execFileSync(command, args, { cwd: project, encoding: 'utf8' })
  } catch (error) {
    throw new Error((error as { stdout: string; stderr: string }).stdout)
  }
}

/** Links a dependency from this repository's node_modules into the project. */
function link(name: string): void {
  symlinkSync(join(modules, name), join(project, 'node_modules', name))
}

beforeAll(() => {
  project = mkdtempSync(join(tmpdir(), 'quorate-client-'))
  for (const cwd of [join(copy, 'packages/client'), join(copy, 'packages/openfeature'), copy])
    execFileSync('npm', ['pack', '--pack-destination', project], { cwd, stdio: 'ignore' })
  writeFileSync(join(project, 'package.json'), '{"type":"module","private":true}')
  run('npm', 'install', '--offline', ...TARBALLS.map((name) => `./${name}`))
  mkdirSync(join(project, 'node_modules/@types'))
  for (const name of ['@types/node', 'undici-types', '@cloudflare', '@openfeature', 'zod'])
    link(name)
  // Unpack the provider by hand, because npm would fetch its dependencies from the registry.
  const provider = join(project, 'node_modules/@quorate/openfeature')
  mkdirSync(provider)
  run('tar', '-xzf', PROVIDER, '-C', provider, '--strip-components=1')
})
afterAll(() => rmSync(project, { recursive: true, force: true }))

const APP = `import { connect, op, QuorateError, type Client } from '@quorate/client'
import { MemberList } from '@quorate/client/rpc'

const q: Client = connect({ url: 'http://127.0.0.1:1', timeout: 50 })
export async function main(): Promise<string> {
  const seat = await q.txn().if(op.compare('a', 'version', '==', 0)).then(op.put('a', '1')).else(op.get('a')).commit()
  if (!seat.succeeded) return seat.results[0]?.text() ?? ''
  const revision: bigint = seat.results[0].revision
  const { members } = await q.call(MemberList, {})
  for await (const { entry } of await q.watch({ prefix: 'a' }, { startRevision: revision })) return entry?.text() ?? ''
  return members[0]?.name ?? ''
}
main().catch((error: unknown) => {
  if (error instanceof QuorateError) console.log(error.code)
})
`

test.each([
  ['@quorate/client', ['dist', 'runtime', 'package.json', 'README.md', 'LICENSE']],
  ['@quorate/openfeature', ['dist', 'package.json', 'README.md', 'LICENSE']],
  [
    'quorate',
    ['dist', 'types', 'src', 'packages', 'package.json', 'README.md', 'LICENSE', 'NOTICE'],
  ],
])('%s contains exactly the expected files', (name, files) => {
  const installed = join(project, 'node_modules', name)
  expect(readdirSync(installed).sort()).toEqual(files.sort())
  expect(existsSync(join(installed, 'node_modules'))).toBe(false)
})

test('the quorate package includes the CLI', () => {
  expect(run('npx', '--no', 'quorate', 'version')).toContain('quorate')
  expect(run('npx', '--no', 'quorate', 'help', 'init')).toContain('Usage: quorate init')
  const plugin = "console.log((await import('quorate/vite')).quorate().name)"
  expect(run('node', '--input-type=module', '-e', plugin)).toBe('quorate\n')
})

test.each([...TARBALLS, PROVIDER])(
  '%s passes publint and resolves with every supported module resolution',
  async (name) => {
    const tarball = readFileSync(join(project, name))
    const buffer = tarball.buffer.slice(tarball.byteOffset, tarball.byteOffset + tarball.length)
    const { messages } = await publint({ pack: { tarball: buffer }, strict: true })
    expect(messages).toEqual([])
    // The packages are ESM-only: node10 resolution finds nothing, and `require` needs a recent Node.
    const report = run(
      'npx',
      '--yes',
      '@arethetypeswrong/cli@0.18.5',
      name,
      '--format=ascii',
      '--profile=node16',
      '--ignore-rules=cjs-resolves-to-esm',
      '--exclude-entrypoints=./etcd.proto',
    )
    // The command fails if it finds a problem, but not if the package has no types at all.
    expect(report).toContain('node16 (from ESM): 🟢')
  },
)

test.each([
  ['bundler', { module: 'esnext', moduleResolution: 'bundler', lib: ['es2022', 'dom'], types: [] }],
  ['nodenext', { module: 'nodenext', lib: ['es2022'], types: ['node'] }],
  [
    'Workers',
    {
      module: 'esnext',
      moduleResolution: 'bundler',
      lib: ['es2022'],
      types: ['@cloudflare/workers-types'],
    },
  ],
])('the types compile in an empty project: %s', (_, options) => {
  writeFileSync(join(project, 'app.ts'), APP)
  const strict = { strict: true, exactOptionalPropertyTypes: true, noUncheckedIndexedAccess: true }
  const compilerOptions = { target: 'es2022', ...strict, outDir: 'out', ...options }
  writeFileSync(
    join(project, 'tsconfig.json'),
    JSON.stringify({ compilerOptions, files: ['app.ts'] }),
  )
  run(tsc, '-p', '.')
  expect(run('node', 'out/app.js')).toBe('UNAVAILABLE\n')
})

/** Ambient declarations for the names that the documentation's examples use without defining. */
const AMBIENT = `
type Client = import('@quorate/client').Client
declare const q: Client
declare const config: import('@quorate/client').Config<{ checkout: boolean; rateLimit: number; countries: string[] }>
declare const { connect, op, QuorateError, SettleError }: typeof import('@quorate/client')
declare const RESET: typeof import('@quorate/client').RESET
declare const { resetCaches, testCluster, testWorker }: typeof import('@quorate/client/testing')
declare const cluster: import('@quorate/client/testing').TestCluster
declare namespace Cloudflare {
  interface Env {
    readonly CLUSTER_A: import('@quorate/client').Binding
    readonly CLUSTER_B: import('@quorate/client').Binding
    readonly PASSWORD: string
    readonly QUORATE: import('@quorate/client').Binding
    readonly QUORATE_API_KEY: string
  }
}
declare const env: Cloudflare.Env
declare const flags: Map<string, string>
interface Limits { readonly cpu: number }
declare const old: import('@quorate/client').Entry
declare const [host, url, next, password]: [string, string, string, string]
declare function visit(entry: import('@quorate/client').Entry): Promise<void>
declare function write(signal: AbortSignal): Promise<string>
declare function nightly(lock: import('@quorate/client').LockHandle): Promise<void>
declare const hosts: string[]
declare function render(): void
declare function show(key: string): void
declare function onTestFinished(end: () => Promise<void>): void
declare function cloudflareTest(options: object): void
declare module 'vitest' {
  function test(name: string, run: () => Promise<void>): void
  function expect(what: unknown): { readonly rejects: { toThrow(): Promise<void> } }
}
`

test('the API reference is up to date and has an example for every function', () => {
  const dist = join(project, 'node_modules/@quorate/client/dist')
  expect(readFileSync(PAGE, 'utf8') === generate(dist), 'npm run generate').toBe(true)
  expect(withoutExample(dist)).toEqual([])
})

test('all TypeScript in the documentation compiles', () => {
  // The API reference's examples are taken from their sources, and @quorate/grpc is not installed.
  const pages = globSync(['README.md', 'docs/**/*.md'], { cwd: root }).filter(
    (page) => !page.endsWith('client-api.md'),
  )
  const blocksOf = (page: string) =>
    [...readFileSync(join(root, page), 'utf8').matchAll(/^```ts\n(.*?)^```/gms)]
      .map(([, code]) => code ?? '')
      .filter((code) => !code.includes('@quorate/grpc'))
  const docExamples = pages.map(blocksOf).filter((blocks) => blocks.length > 0)
  expect(docExamples.length).toBeGreaterThan(10)
  const apiExamples = examples(join(project, 'node_modules/@quorate/client/dist'))
  for (const [page, blocks] of [...docExamples, apiExamples].entries()) {
    const dir = join(project, `page-${page}`)
    // A page imports its own quorate.config.ts if it shows one, and otherwise the template's.
    for (const file of ['quorate.config.ts', 'shop.json'])
      cpSync(join(root, 'packages/cli/template/app', file), join(dir, file))
    cpSync(join(dir, 'shop.json'), join(dir, 'settings.json'))
    const own = blocks.find((code) => code.startsWith('// quorate.config.ts'))
    if (own) writeFileSync(join(dir, 'quorate.config.ts'), own)
    for (const [i, code] of blocks.entries()) {
      const name = code.includes('@openfeature/') ? 'openfeature' : 'example'
      writeFileSync(join(dir, `${name}-${i}.ts`), `${code}\nexport {}\n`)
    }
  }
  writeFileSync(join(project, 'ambient.d.ts'), AMBIENT)
  const compilerOptions = {
    ...{ target: 'es2022', module: 'esnext', moduleResolution: 'bundler', strict: true },
    ...{ noEmit: true, lib: ['es2022'], types: ['@cloudflare/workers-types'] },
    allowImportingTsExtensions: true,
  }
  const include = ['page-*/example-*.ts', 'ambient.d.ts']
  writeFileSync(join(project, 'tsconfig.json'), JSON.stringify({ compilerOptions, include }))
  run(tsc, '-p', '.')
  // The OpenFeature SDK needs Node's types, whose globals conflict with those of Workers.
  const withNode = { types: ['@cloudflare/workers-types', 'node'], skipLibCheck: true }
  const openFeature = {
    compilerOptions: { ...compilerOptions, ...withNode },
    include: ['page-*/openfeature-*.ts', 'ambient.d.ts'],
  }
  writeFileSync(join(project, 'tsconfig.json'), JSON.stringify(openFeature))
  run(tsc, '-p', '.')
})

test('the examples compile with a plain strict configuration', () => {
  const files = globSync('examples/*/*.ts', { cwd: root })
  for (const file of files) cpSync(join(root, file), join(project, file))
  expect(files.length).toBeGreaterThan(5)
  const compilerOptions = {
    ...{ target: 'es2022', module: 'esnext', moduleResolution: 'bundler', strict: true },
    ...{ noEmit: true, lib: ['es2022'], types: ['@cloudflare/workers-types'] },
    allowImportingTsExtensions: true,
  }
  writeFileSync(join(project, 'tsconfig.json'), JSON.stringify({ compilerOptions, files }))
  run(tsc, '-p', '.')
})

test('testCluster asks for workerd if it is missing, and works once it is installed', () => {
  const script = `import { testCluster } from '@quorate/client/testing'
const cluster = await testCluster().catch(({ message }) => console.log(message))
if (cluster) console.log((await cluster.connect().put('a', '1')).revision > 1n)`
  writeFileSync(join(project, 'test.js'), script)
  expect(run('node', 'test.js')).toContain('or run "npm install --save-dev workerd"')
  link('workerd')
  expect(run('node', 'test.js')).toBe('true\n')
})

test("the Worker's classes bundle from the package", async () => {
  const contents = "export { QuorateBinding, QuorateMember } from 'quorate'"
  const { outputFiles, warnings } = await build({
    stdin: { contents, resolveDir: project },
    bundle: true,
    format: 'esm',
    write: false,
    external: ['cloudflare:*', 'node:*'],
  })
  expect(warnings).toEqual([])
  expect(outputFiles[0]?.text).toContain('extends DurableObject')
})

test.each([
  ['Everything', '*', true],
  ['Everything, not minified', '*', false],
  ['`QuorateError` alone', '{ QuorateError }', true],
])('the bundle is one file of the size that the README states: %s', async (row, names, minify) => {
  const { outputFiles } = await build({
    stdin: { contents: `export ${names} from '@quorate/client'`, resolveDir: project },
    absWorkingDir: project,
    ...{ bundle: true, minify, format: 'esm', target: 'es2022', write: false },
    // As in Wrangler.
    ...{ conditions: ['workerd'], external: ['cloudflare:*'], keepNames: true },
    // A dynamic import would produce a second file.
    ...{ splitting: true, outdir: 'out' },
  })
  const readme = readFileSync(join(clientDir, 'README.md'), 'utf8')
  const stated = Number(new RegExp(`^\\| ${row} +\\| +([\\d.]+) \\|$`, 'm').exec(readme)?.[1])
  expect(outputFiles).toHaveLength(1)
  const kB = gzipSync(outputFiles[0]?.contents ?? '', { level: 9 }).length / 1000
  expect(Math.abs(kB - stated), `measured ${kB} kB`).toBeLessThan(0.2)
})
