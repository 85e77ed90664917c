/** Writes the files of a new app. */
import { cpSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import repository from '../../../../package.json' with { type: 'json' }
import { applyAll } from '../init/edit.ts'
import { planSetup } from '../init/setup.ts'
import { findConfig } from '../project/config.ts'
import { TEMPLATE } from './packages.ts'

/** Copies the template into `app`, and sets it up as `init` does. */
export function copyTemplate(app: string, manager: string): void {
  cpSync(TEMPLATE, app, { recursive: true })
  // npm leaves a .gitignore out of a package.
  renameSync(join(app, 'gitignore'), join(app, '.gitignore'))
  for (const file of ['README.md', 'wrangler.jsonc']) {
    const named = readFileSync(join(app, file), 'utf8').replace('my-app', basename(app))
    writeFileSync(join(app, file), named.replaceAll('npm run', `${manager} run`))
  }
  applyAll(planSetup(findConfig(app), [], {}).edits)
}

/** Writes package.json, with the versions that Quorate itself is tested with. */
export function writeManifest(
  app: string,
  manager: string,
  own: Readonly<Record<string, string>>,
  needsNode: boolean,
): void {
  const pinned = (...names: (keyof typeof repository.devDependencies)[]) =>
    Object.fromEntries(names.map((name) => [name, repository.devDependencies[name]]))
  // Each package manager has its own list of the dependencies that may run install scripts.
  const { allowScripts } = repository
  const trusted = Object.keys(allowScripts)
  if (manager === 'pnpm') {
    const lines = trusted.map((name) => `  ${name}: true\n`)
    writeFileSync(join(app, 'pnpm-workspace.yaml'), `allowBuilds:\n${lines.join('')}`)
  }
  const manifest = {
    name: basename(app),
    private: true,
    type: 'module',
    scripts: {
      test: 'tsc && vitest run',
    },
    dependencies: { ...own, ...pinned('hono', 'zod') },
    // The local cluster and the tests use Wrangler's workerd.
    devDependencies: {
      ...pinned('@cloudflare/workers-types', 'typescript', 'vitest', 'wrangler'),
      ...(needsNode && pinned('node')),
    },
    allowScripts,
    ...(manager === 'bun' && { trustedDependencies: trusted }),
  }
  writeFileSync(join(app, 'package.json'), `${JSON.stringify(manifest, null, 2)}\n`)
}
