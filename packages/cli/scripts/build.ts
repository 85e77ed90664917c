/**
 * Builds `dist/`, the installable package: the CLI bundled with @quorate/server, the Workers that
 * the server runs (`workers/`), and the Worker that `quorate deploy` uploads (`worker/`).
 */
import { copyFileSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { build, transform } from 'esbuild'
import { licenses } from '../../../scripts/licenses.ts'
import { MAX_MEMBERS } from '../../server/src/cluster/options.ts'
import { bundle, compatibility, WORKER_BUILD_OPTIONS } from '../../server/src/runtime/bundle.ts'
import { addTemplate, COMMAND_BUILD_OPTIONS, root } from './bundle.ts'

const server = join(root, 'packages/server/src')
const dist = fileURLToPath(new URL('../dist', import.meta.url))

function bundleWorker(...[entry, ...rest]: Parameters<typeof bundle>): readonly [string, string] {
  return [basename(entry, '.ts'), bundle(entry, ...rest)]
}

rmSync(dist, { recursive: true, force: true })
const command = await build({
  ...COMMAND_BUILD_OPTIONS,
  entryPoints: [fileURLToPath(new URL('../src/main.ts', import.meta.url))],
  outdir: dist,
  splitting: true,
  plugins: [
    {
      name: 'prebuilt-workers',
      setup: ({ onResolve }) =>
        onResolve({ filter: /\/runtime\/bundle\.ts$/ }, () => ({
          path: join(server, 'runtime/built.ts'),
        })),
    },
  ],
})
copyFileSync(join(server, 'runtime/guard.sh'), join(dist, 'guard.sh'))
addTemplate(dist)
writeFileSync(join(dist, 'compatibility.json'), JSON.stringify(compatibility()))
mkdirSync(join(dist, 'workers'))
const members = Array.from({ length: MAX_MEMBERS }, (_, i) => `m${i + 1}`)
const workers = [
  bundleWorker(join(root, 'src/worker/main.ts'), members, true),
  bundleWorker(join(server, 'cluster/latency.worker.ts'), members, true),
  bundleWorker(join(server, 'member/member.worker.ts'), []),
]
for (const [name, text] of workers) {
  // Identifiers are not minified, to keep stack traces readable.
  const minify = { minifyWhitespace: true, minifySyntax: true }
  const { code } = await transform(text, minify)
  writeFileSync(join(dist, 'workers', `${name}.js`), code)
}

const worker = await build({
  ...WORKER_BUILD_OPTIONS,
  absWorkingDir: root,
  metafile: true,
  entryPoints: { index: 'src/worker/main.ts' },
  outdir: join(dist, 'worker'),
  // Wrangler finds the dashboard's text next to the script, and uploads it as a module.
  loader: { '.txt': 'copy' },
  minifySyntax: true,
  minifyWhitespace: true,
})
const settings = readFileSync(join(root, 'wrangler.toml'), 'utf8')
writeFileSync(
  join(dist, 'worker/wrangler.toml'),
  settings
    // Bundling the file again would undo its minification, and make it slower to load.
    .replace(/^main = .*$/m, 'main = "index.js"\nno_bundle = true')
    .replace(/^# The dashboard.*\n\[build\]\n(?:.+\n)+\n/m, ''),
)
const inputs = [command, worker].flatMap(({ metafile }) => Object.keys(metafile?.inputs ?? {}))
// The dashboard is embedded in the Workers as text, so its dependencies are not among the inputs.
const { devDependencies } = JSON.parse(readFileSync(join(root, 'packages/ui/package.json'), 'utf8'))
const thirdParty = Object.keys(devDependencies).filter((name) => !name.startsWith('@quorate/'))
const dashboardInputs = [
  ...thirdParty.map((name) => `node_modules/${name}/package.json`),
  'packages/ui/vendor/lucide/package.json',
]
writeFileSync(join(dist, 'LICENSES.txt'), licenses([...inputs, ...dashboardInputs]))
