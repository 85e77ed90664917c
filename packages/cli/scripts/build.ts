/**
 * Makes `dist/`, which is what is installed: the command line; in `dev/` what `quorate dev` runs,
 * with the Workers in it; in `worker/` what `quorate deploy` deploys.
 */
import { copyFileSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { type BuildOptions, build, transform } from 'esbuild'
import { licenses } from '../../../scripts/licenses.ts'
import { MAX_MEMBERS } from '../../server/src/cluster/options.ts'
import { asWorker, bundle, compatibility } from '../../server/src/runtime/bundle.ts'

const root = fileURLToPath(new URL('../../..', import.meta.url))
const server = join(root, 'packages/server/src')
const dist = fileURLToPath(new URL('../dist', import.meta.url))
const dev = join(dist, 'dev')
const inNode: BuildOptions = {
  bundle: true,
  platform: 'node',
  target: 'node20',
  format: 'esm',
  conditions: ['@quorate/source'],
  // What is written as modules can be bundled; some packages' other form can't.
  mainFields: ['module', 'main'],
  absWorkingDir: root,
  metafile: true,
  // Packages that are CommonJS ask for Node's modules by `require`.
  banner: {
    js: `import { createRequire as requireFrom } from 'node:module'
const require = requireFrom(import.meta.url)`,
  },
}

function bundleOf(...[entry, ...rest]: Parameters<typeof bundle>): readonly [string, string] {
  return [basename(entry, '.ts'), bundle(entry, ...rest)]
}

rmSync(dist, { recursive: true, force: true })
const command = await build({
  ...inNode,
  entryPoints: [fileURLToPath(new URL('../src/main.ts', import.meta.url))],
  splitting: true,
  outdir: dist,
})
const starter = await build({
  ...inNode,
  entryPoints: {
    start: join(server, 'cluster/main.ts'),
    etcd: join(root, 'packages/server/src/member/main.ts'),
  },
  outdir: dev,
  banner: {
    js: `${inNode.banner?.js}
Promise.withResolvers ??= function () {
  const all = {}
  all.promise = new this((resolve, reject) => Object.assign(all, { resolve, reject }))
  return all
}`,
  },
  plugins: [
    {
      name: 'built',
      setup: ({ onResolve }) =>
        onResolve({ filter: /\/runtime\/bundle\.ts$/ }, () => ({
          path: join(server, 'runtime/built.ts'),
        })),
    },
  ],
})
copyFileSync(join(server, 'runtime/guard.sh'), join(dev, 'guard.sh'))
writeFileSync(join(dev, 'compatibility.json'), JSON.stringify(compatibility()))
mkdirSync(join(dev, 'workers'))
const members = Array.from({ length: MAX_MEMBERS }, (_, i) => `m${i + 1}`)
const workers = [
  bundleOf(join(root, 'src/worker/main.ts'), members, true),
  bundleOf(join(server, 'cluster/far.worker.ts'), members, true),
  bundleOf(join(root, 'packages/server/src/member/own.worker.ts'), []),
]
for (const [name, text] of workers) {
  // Names stay as they are, for who reads a stack.
  const small = { minifyWhitespace: true, minifySyntax: true }
  const { code } = await transform(text, small)
  writeFileSync(join(dev, 'workers', `${name}.js`), code)
}

const worker = await build({
  ...asWorker,
  absWorkingDir: root,
  metafile: true,
  entryPoints: { index: 'src/worker/main.ts' },
  outdir: join(dist, 'worker'),
  minifySyntax: true,
  minifyWhitespace: true,
})
const settings = readFileSync(join(root, 'wrangler.toml'), 'utf8')
writeFileSync(
  join(dist, 'worker/wrangler.toml'),
  settings
    .replace(/^main = .*$/m, 'main = "index.js"')
    .replace(/^# The dashboard.*\n\[build\]\n(?:.+\n)+\n/m, ''),
)
const inputs = [command, starter, worker].flatMap(({ metafile }) =>
  Object.keys(metafile?.inputs ?? {}),
)
// The dashboard lies in the Workers as text.
const { devDependencies } = JSON.parse(readFileSync(join(root, 'packages/ui/package.json'), 'utf8'))
const foreign = Object.keys(devDependencies).filter((name) => !name.startsWith('@quorate/'))
const shown = foreign.map((name) => `node_modules/${name}/package.json`)
writeFileSync(join(dist, 'LICENSES.txt'), licenses([...inputs, ...shown]))
