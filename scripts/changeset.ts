/**
 * `npm run changeset -- …`: runs changesets, including for the root package. Changesets only sees
 * workspaces, but npm warns on every install if the root is a workspace. This script therefore
 * lists the root as a workspace only while changesets runs. After `version`, it updates the other
 * files that contain the version.
 */
import { execSync, spawnSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'

/** Downloaded on first use, because most clones never need it. */
const CHANGESETS = '@changesets/cli@3.2.0'

const [globs, withRoot] = ['"workspaces": [', '"workspaces": [\n    ".",']
change('package.json', globs, withRoot)
const { status } = spawnSync('npx', ['--yes', CHANGESETS, ...process.argv.slice(2)], {
  stdio: 'inherit',
})
change('package.json', withRoot, globs)
if (status === 0 && process.argv[2] === 'version') {
  const { version } = JSON.parse(readFileSync('package.json', 'utf8'))
  change('src/version.ts', /(?<=QUORATE_VERSION = ').*(?=')/, version)
  // npm 10 would damage the lock file (see .npmrc).
  for (const command of [
    'npx --yes npm@11.19.1 install --save --package-lock-only',
    'npm run -s generate',
  ])
    execSync(command, { stdio: 'inherit' })
}
process.exit(status ?? 1)

function change(file: string, from: string | RegExp, to: string): void {
  writeFileSync(file, readFileSync(file, 'utf8').replace(from, to))
}
