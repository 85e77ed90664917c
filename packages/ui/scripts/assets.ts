/**
 * Builds the dashboard into `dist/assets.js`, a module that a Worker can bundle. The files' contents
 * are in `dist/assets.txt`. Wrangler uploads that as a text module, so a new isolate does not have to
 * parse it. Other builds inline it.
 */
import { globSync, mkdirSync, readFileSync, renameSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { buildSync } from 'esbuild'
import { licenses } from '../../../scripts/licenses.ts'

const root = fileURLToPath(new URL('../../..', import.meta.url))
const packageDir = join(root, 'packages/ui')
const LOGO = 'docs/logo.svg'
const OPENAPI = 'docs/openapi.json'

export interface Asset {
  readonly type: string
  readonly body: string
}

const TYPES = { js: 'text/javascript; charset=utf-8', css: 'text/css; charset=utf-8' } as const

function bundle() {
  return buildSync({
    absWorkingDir: root,
    entryPoints: { app: 'packages/ui/src/main.tsx', style: 'packages/ui/src/style.css' },
    // The name includes a content hash, so browsers can cache the file forever.
    entryNames: '[name]-[hash]',
    chunkNames: 'chunk-[hash]',
    // Each `import()` becomes a file that loads on demand.
    splitting: true,
    outdir: 'dist',
    write: false,
    metafile: true,
    bundle: true,
    minify: true,
    format: 'esm',
    target: 'es2022',
    conditions: ['@quorate/source'],
    jsx: 'automatic',
    jsxImportSource: 'preact',
    legalComments: 'none',
    logLevel: 'error',
  })
}

/** Returns the assets by path: the dashboard at `/ui`, its files, and `/openapi.json`. */
function createAssets(): Record<string, Asset> {
  const { outputFiles, metafile } = bundle()
  const assets: Record<string, Asset> = {}
  let page = readFileSync(join(packageDir, 'src/index.html'), 'utf8')
  for (const { path, text } of outputFiles) {
    const name = path.slice(path.lastIndexOf('/') + 1)
    const [, stem, extension] = /^(\w+)-.*\.(js|css)$/.exec(name) ?? []
    if (extension === undefined) throw new Error(`esbuild produced an unexpected file: ${name}`)
    assets[`/ui/${name}`] = { type: TYPES[extension as keyof typeof TYPES], body: text }
    page = page.replace(`ui/${stem}.${extension}`, `ui/${name}`)
  }
  const icon = `data:image/svg+xml,${encodeURIComponent(readFileSync(join(root, LOGO), 'utf8'))}`
  assets['/ui'] = { type: 'text/html; charset=utf-8', body: page.replace('data:,', icon) }
  const legal = licenses(Object.keys(metafile.inputs))
  assets['/ui/licenses.txt'] = { type: 'text/plain; charset=utf-8', body: legal }
  const openapi = JSON.stringify(JSON.parse(readFileSync(join(root, OPENAPI), 'utf8')))
  assets['/openapi.json'] = { type: 'application/json', body: openapi }
  return assets
}

const built = join(packageDir, 'dist/assets.js')
/** The build inputs that are checked for changes. */
const SOURCES = [
  'packages/{ui,client}/{src,scripts,vendor}/**',
  'src/schema/**',
  OPENAPI,
  LOGO,
  'node_modules/.package-lock.json',
]

/** Rebuilds the assets if any input has changed. */
export function updateAssets(): void {
  const timeOf = (path: string) => statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0
  const since = timeOf(built)
  const sources = globSync(SOURCES, { cwd: root })
  if (sources.some((path) => timeOf(join(root, path)) >= since)) buildAssets()
}

/** Writes the module and its text, and returns the assets. */
export function buildAssets(): Record<string, Asset> {
  const assets = createAssets()
  let text = ''
  const entries = Object.entries(assets).map(([path, { type, body }]) => {
    const slice = `text.slice(${text.length}, ${text.length + body.length})`
    text += body
    return `  ${JSON.stringify(path)}: { type: ${JSON.stringify(type)}, body: ${slice} },\n`
  })
  mkdirSync(join(packageDir, 'dist'), { recursive: true })
  writeAtomically(join(packageDir, 'dist/assets.txt'), text)
  writeAtomically(
    built,
    `import text from './assets.txt'\nexport const assets = {\n${entries.join('')}}\n`,
  )
  return assets
}

/** Another build may be running, or using the output. */
function writeAtomically(path: string, contents: string): void {
  const partial = `${path}.${process.pid}`
  writeFileSync(partial, contents)
  renameSync(partial, path)
}
