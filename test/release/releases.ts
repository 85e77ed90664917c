/** The recorded releases in `recorded/<version>/`, and access to their source code. */
import { execFileSync, spawnSync } from 'node:child_process'
import { globSync, lstatSync, mkdirSync, readdirSync, readFileSync, symlinkSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { MAX_MEMBERS } from '../../packages/server/src/cluster/options.ts'
import { freePorts } from '../harness/ports.ts'
import { launch, root, type StartedProcess } from '../harness/processes.ts'

export interface Release {
  readonly version: string
  /** The full hash. A tag would not do, because not every clone has the tags. */
  readonly commit: string
  /** The highest cluster format that the release supports. */
  readonly format: number
}

const RECORDED = join(root, 'test/release/recorded')

/** Returns the paths of a release's recording. */
export function filesOf(version: string): Record<'release' | 'data' | 'contents', string> {
  return {
    release: join(RECORDED, version, 'release.json'),
    data: join(RECORDED, version, 'data.tar.gz'),
    contents: join(RECORDED, version, 'contents.json'),
  }
}

/** Returns the recorded releases, newest first. */
export function recordedReleases(): Release[] {
  return globSync('*/release.json', { cwd: RECORDED })
    .map((file): Release => JSON.parse(readFileSync(join(RECORDED, file), 'utf8')))
    .sort((a, b) => b.version.localeCompare(a.version, 'en', { numeric: true }))
}

/**
 * Extracts a commit into `dir`. Its imports resolve to its own workspace packages, and to the
 * third-party packages that are installed now.
 */
export function extractCommit(commit: string, dir: string): void {
  // A commit that is not an ancestor may exist here, but would be missing from other clones.
  const { status } = spawnSync('git', ['merge-base', '--is-ancestor', commit, 'HEAD'], {
    cwd: root,
  })
  if (status !== 0)
    throw new Error(
      `the release commit ${commit} is not in the history of HEAD. This test needs git and a full clone. In a shallow clone, run "git fetch --unshallow".`,
    )
  mkdirSync(join(dir, 'node_modules'), { recursive: true })
  const archive = execFileSync('git', ['archive', commit], { cwd: root, maxBuffer: Infinity })
  execFileSync('tar', ['-xf', '-', '-C', dir], { input: archive })

  const link = (target: string, name: string): void => {
    const path = join(dir, 'node_modules', name)
    mkdirSync(dirname(path), { recursive: true })
    symlinkSync(target, path)
  }
  for (const name of readdirSync(join(root, 'node_modules'))) {
    const installed = join(root, 'node_modules', name)
    // npm installs a workspace package as a link.
    if (name !== '@quorate' && !lstatSync(installed).isSymbolicLink()) link(installed, name)
  }
  for (const manifest of globSync(join(dir, 'packages/*/package.json')))
    link(dirname(manifest), JSON.parse(readFileSync(manifest, 'utf8')).name)
}

/** Runs the `npm start` of the commit in `sourceDir`. Leadership moves only on request. */
export async function startCommit(
  sourceDir: string,
  dataDir: string,
  ...flags: string[]
): Promise<StartedProcess> {
  // A developer's own settings must not end up in a recording or change the test.
  for (const name of Object.keys(process.env))
    if (/^(QUORATE_|RTT$)/.test(name)) delete process.env[name]
  const [port] = await freePorts(MAX_MEMBERS + 2)
  const server = launch(process.execPath, [
    ...['--conditions=@quorate/source', join(sourceDir, 'packages/server/src/main.ts'), 'cluster'],
    ...['--port', String(port), '--data-dir', dataDir, '--leaders', 'off', ...flags],
  ])
  process.once('exit', () => server.child.kill())
  return server
}
