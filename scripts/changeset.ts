/**
 * `npm run changeset -- …`: runs changesets, including for the root package. Changesets only sees
 * workspaces, but npm warns on every install if the root is a workspace. This script therefore
 * lists the root as a workspace only while changesets runs.
 */
import { spawnSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'

const [globs, withRoot] = ['"workspaces": [', '"workspaces": [\n    ".",']
change(globs, withRoot)
const { status } = spawnSync('changeset', process.argv.slice(2), { stdio: 'inherit' })
change(withRoot, globs)
process.exit(status ?? 1)

function change(from: string, to: string): void {
  writeFileSync('package.json', readFileSync('package.json', 'utf8').replace(from, to))
}
