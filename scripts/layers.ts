/**
 * Import rules for the repository. Imports may only point to a lower layer, both between the
 * top-level folders of src/ and between the modules inside each one. `npm test -- layers` enforces the
 * rules and checks that the tables in docs/internals/architecture.md and packages/README.md match.
 */
import { dirname, join, relative } from 'node:path'

/**
 * The top-level folders of src/, highest layer first. Folders in the same layer may not import each
 * other. Files directly in src/ are shared contracts that every layer may import.
 */
export const LAYERS: readonly (readonly string[])[] = [
  ['testing'],
  ['worker'],
  ['durable'],
  ['member'],
  ['backup'],
  ['etcd'],
  ['mvcc'],
  ['lease', 'auth', 'cluster', 'schema'],
  ['raft'],
  ['proto', 'bbolt'],
  ['base'],
]

/**
 * The modules (subfolders) of each top-level folder, highest layer first. '.' stands for the files
 * directly in the folder. Modules in the same row may not import each other.
 */
export const MODULES: Readonly<Record<string, readonly (readonly string[])[]>> = {
  worker: [
    ['.'],
    ['binding'],
    ['session'],
    ['admin', 'gateway'],
    ['http'],
    ['service'],
    ['routing'],
    ['transport'],
    ['identity'],
    ['logging'],
    ['context'],
  ],
  member: [
    ['.'],
    ['bootstrap'],
    ['api'],
    ['metrics'],
    ['engine'],
    ['sleep'],
    ['leadership', 'background', 'membership', 'lease', 'watch', 'events'],
    ['proposal'],
    ['peer'],
    ['apply'],
    ['access', 'storage'],
    ['turn'],
  ],
  etcd: [['.'], ['generated']],
  mvcc: [
    ['.'],
    ['watch'],
    ['store'],
    ['write', 'snapshot'],
    ['read'],
    ['compaction'],
    ['state'],
    ['tables'],
    ['model'],
  ],
  proto: [['json'], ['generated'], ['.']],
}

const CLIENT = 'packages/client/src/'

/** The client's folders, in the same form as MODULES. packages/README.md describes them. */
const CLIENT_LAYERS: readonly (readonly string[])[] = [
  ['testing'],
  ['.'],
  ['config'],
  ['cache', 'coordination'],
  ['kv', 'internal'],
  ['transport'],
  ['generated'],
  ['base'],
]

/** Folders that may import `cloudflare:` modules. All others must run in any JavaScript runtime. */
const PLATFORM = ['testing', 'worker', 'durable']
/** Folders that may import only src/base, the shared contracts and PURE_PACKAGES. */
const PURE = ['raft', 'bbolt', 'base']
/** npm packages that pure folders may import because they do no I/O. */
const PURE_PACKAGES = ['ipaddr.js']

/** The folders that count as shared contracts. */
const CONTRACT_FOLDERS = ['errors', 'limits']

/** The only file that may cast to a branded type. It defines their constructors. */
const BRANDS_FILE = 'src/types.ts'

/** Returns the branded types that a file declares as `export type Term = Brand<…>`. */
export function declaredBrands(source: string): string[] {
  return [...source.matchAll(/^export type (\w+) = Brand</gm)].map(([, name]) => name ?? '')
}

/** Returns a file's forbidden casts to branded types, such as `as Term`. */
export function brandCasts(file: string, source: string, brands: readonly string[]): string[] {
  if (file === BRANDS_FILE) return []
  const found = source.matchAll(new RegExp(`\\bas (?:${brands.join('|')}|Brand<.*?>)(?!\\w)`, 'g'))
  return [...found].map(([cast]) => cast)
}

/** Returns the specifiers of all static, side-effect and dynamic imports, and of re-exports. */
export function parseImports(source: string): string[] {
  const found = source.matchAll(
    /^\s*(?:import|export)\b(?!\s*\()[^'"`;]*?\bfrom\s*['"]([^'"]+)['"]|^\s*import\s*['"]([^'"]+)['"]|\bimport\s*\(\s*['"`]([^'"`]+)['"`]/gm,
  )
  return [...found].map(([, from, bare, dynamic]) => from ?? bare ?? dynamic ?? '')
}

/** Returns the rule that an import in src/ breaks, or undefined if the import is allowed. */
export function importViolation(file: string, target: string): string | undefined {
  const from = layerLocation(file)
  if (target.startsWith('node:')) return 'src/ runs in Workers and may not import Node modules'
  if (target.startsWith('cloudflare:'))
    return PLATFORM.includes(from.folder)
      ? undefined
      : 'only src/testing, src/worker and src/durable may import cloudflare: modules'
  if (file === 'src/worker/main.ts' && target === '@quorate/ui/assets') return undefined
  if (/^@?quorate\b/.test(target)) return "src/ may not import Quorate's own packages"
  if (!target.startsWith('.'))
    return PURE.includes(from.folder) && !PURE_PACKAGES.includes(target)
      ? `src/${from.folder} is pure and may only import the npm packages in PURE_PACKAGES`
      : undefined
  const path = relative('.', join(dirname(file), target))
  if (!path.startsWith('src/')) return 'the target is outside src/'
  const to = layerLocation(path)
  for (const { folder } of [from, to])
    if (folder !== '' && rowIndex(LAYERS, folder) < 0)
      return `src/${folder} is not in any layer. Add it to LAYERS in scripts/layers.ts`
  if (to.folder === '')
    return path.startsWith('src/limits/') && from.folder !== ''
      ? 'import limits through src/limits.ts'
      : undefined
  if (from.folder === '') return 'shared contracts may not import from a layer'
  if (to.folder === from.folder) return moduleViolation(from.folder, from.module, to.module)
  if (rowIndex(LAYERS, to.folder) <= rowIndex(LAYERS, from.folder))
    return 'a folder may only import from lower layers'
  if (PURE.includes(from.folder) && to.folder !== 'base')
    return `src/${from.folder} is pure and may not import any layer except src/base`
  if (
    from.folder === 'worker' &&
    to.folder === 'durable' &&
    !/\/(index|locator|memory|stub)\.ts$/.test(path)
  )
    return 'src/worker may only import index.ts, locator.ts, memory.ts and stub.ts from src/durable'
  return undefined
}

/** Files outside packages/ that any package may import and bundle. */
const SHARED = [
  'package.json',
  'src/proto/etcd.proto',
  'src/errors/codes.ts',
  'src/errors/index.ts',
  'src/backup/hashkv.ts',
  'src/backup/status.ts',
  'src/base/billing.ts',
  'src/base/users.ts',
  'src/base/vitals.ts',
  'src/cluster/names.ts',
  'src/cluster/regions.ts',
  'src/cluster/replicas.ts',
  'src/cluster/warm-clusters.ts',
  'src/limits/auth.ts',
  'src/schema/index.ts',
  'src/worker/binding/props.ts',
  'src/worker/http/loopback.ts',
  'src/worker/routing/proximity.ts',
  'src/worker/routing/round-trips.ts',
]

/**
 * Returns the rule that an import in a package breaks, or undefined if the import is allowed.
 * Packages are installed separately, so their relative imports must stay inside the package.
 */
export function packageImportViolation(file: string, target: string): string | undefined {
  const packageDir = /^packages\/[^/]+\//.exec(file)?.[0] ?? ''
  if (!target.startsWith('.')) return undefined
  const path = relative('.', join(dirname(file), target))
  // The server package runs the code in src/, so it may import all of it.
  if (packageDir === 'packages/server/' && path.startsWith('src/')) return undefined
  if (file.startsWith(CLIENT) && path.startsWith(CLIENT))
    return clientViolation(clientFolder(file), clientFolder(path))
  return path.startsWith(packageDir) || SHARED.includes(path)
    ? undefined
    : 'a package may only import its own files and those in SHARED by path. Use a package name'
}

/** Returns the rule that an import in a test or a script breaks, or undefined if it is allowed. */
export function testImportViolation(file: string, target: string): string | undefined {
  return target.startsWith('.') && join(dirname(file), target).startsWith('bench/')
    ? 'only benchmarks may import from bench/. Move shared code to test/'
    : undefined
}

function clientViolation(from: string, to: string): string | undefined {
  for (const folder of [from, to])
    if (rowIndex(CLIENT_LAYERS, folder) < 0)
      return `${folder}/ is not in any layer. Add it to CLIENT_LAYERS in scripts/layers.ts`
  return from === to || rowIndex(CLIENT_LAYERS, to) > rowIndex(CLIENT_LAYERS, from)
    ? undefined
    : 'a folder may only import from lower layers'
}

/** Returns the folder that determines the layer of a file in the client. */
function clientFolder(path: string): string {
  // Like the other entry points, this one exports from any layer.
  if (path === `${CLIENT}internal/index.ts`) return '.'
  return path.slice(CLIENT.length).split('/').slice(0, -1)[0] ?? '.'
}

const SIBLING_TYPE_IMPORT = /^import type [^']+ from '\.\/[^/']+'/gm

/**
 * Returns import cycles, each as the files along it with the first one repeated at the end. The
 * result is empty only if there is no cycle. Dynamic imports count. So do type-only imports, except
 * those from the same folder, which let the helpers of a class name its type.
 */
export function importCycles(sources: ReadonlyMap<string, string>): string[][] {
  const cycles: string[][] = []
  const finished = new Set<string>()
  const visit = (file: string, path: readonly string[]): void => {
    if (path.includes(file)) cycles.push([...path.slice(path.indexOf(file)), file])
    else if (!finished.has(file)) {
      const source = (sources.get(file) ?? '').replace(SIBLING_TYPE_IMPORT, '')
      for (const target of new Set(parseImports(source)))
        if (target.startsWith('.')) visit(join(dirname(file), target), [...path, file])
      finished.add(file)
    }
  }
  for (const file of sources.keys()) visit(file, [])
  return cycles
}

function moduleViolation(folder: string, from: string, to: string): string | undefined {
  const modules = MODULES[folder]
  if (from === to) return undefined
  if (modules === undefined)
    return `src/${folder} has subfolders. Add them to MODULES in scripts/layers.ts`
  for (const module of [from, to])
    if (rowIndex(modules, module) < 0)
      return `src/${folder}/${module} is not in any layer. Add it to MODULES in scripts/layers.ts`
  return rowIndex(modules, to) > rowIndex(modules, from)
    ? undefined
    : 'a module may only import from lower modules in its folder'
}

/** Returns a path's top-level folder ('' for a shared contract) and its module ('.' if none). */
function layerLocation(path: string): { readonly folder: string; readonly module: string } {
  const [folder = '', module = '.'] = path.split('/').slice(1, -1)
  return CONTRACT_FOLDERS.includes(folder) ? { folder: '', module: '.' } : { folder, module }
}

function rowIndex(rows: readonly (readonly string[])[], name: string): number {
  return rows.findIndex((row) => row.includes(name))
}

/**
 * Returns the rows that the table in docs/internals/architecture.md must have: one per layer, each
 * followed by the rows of its modules.
 */
export function expectedLayerTable(): string[] {
  return LAYERS.flatMap((layer) => [
    layer.map((folder) => `src/${folder}/`).join(' '),
    ...layer.flatMap((folder) =>
      (MODULES[folder] ?? []).map(
        (row) =>
          `  ${row
            .filter((module) => module !== '.')
            .map((module) => `${module}/`)
            .join(' ')}`,
      ),
    ),
  ]).filter((line) => line.trim() !== '')
}

/** Returns the rows that the table in packages/README.md must have. */
export function expectedClientTable(): string[] {
  return CLIENT_LAYERS.map((row) => row.map((folder) => join('src', folder, '/')).join(' '))
}

/** Returns the rows of the table under a "Layers" heading, without their descriptions. */
export function parseLayerTable(markdown: string): string[] {
  const block = /^## Layers.*\n[\s\S]*?^```\n([\s\S]*?)^```/m.exec(markdown)?.[1] ?? ''
  return block.split('\n').flatMap((line) => {
    const names = /^(\s*(?:[\w/]+\/ ?)+)/.exec(line)?.[1]?.trimEnd()
    return names === undefined ? [] : [names]
  })
}
