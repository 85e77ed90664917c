/** Packs and publishes the public packages, for `npm run release` and its test. */
import { spawnSync } from 'node:child_process'
import { hash } from 'node:crypto'
import { globSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'

export interface Tarball {
  readonly name: string
  readonly version: string
  readonly file: string
}

const root = fileURLToPath(new URL('..', import.meta.url))
/** A new app installs these, so they must be published before create-quorate. */
const FIRST = ['packages/client', '.']

/**
 * Builds every public package into `destination`, and returns them in the order of publication.
 * Provenance requires a manifest to name its repository, which comes from GitHub's variables.
 */
export function packAll(destination: string, env: NodeJS.ProcessEnv): Tarball[] {
  const { GITHUB_SERVER_URL = 'https://github.com', GITHUB_REPOSITORY } = env
  if (!/^[\w.-]+\/[\w.-]+$/.test(GITHUB_REPOSITORY ?? ''))
    throw new Error('set GITHUB_REPOSITORY to the owner/name of the repository on GitHub')
  const url = `git+${GITHUB_SERVER_URL}/${GITHUB_REPOSITORY}.git`
  const workspaces = globSync('packages/*/package.json', { cwd: root }).map(dirname).sort()

  return [...new Set([...FIRST, ...workspaces])].flatMap((directory) => {
    const cwd = join(root, directory)
    const path = join(cwd, 'package.json')
    const original = readFileSync(path, 'utf8')
    const manifest = JSON.parse(original)
    if (manifest.private) return []
    const { name, version } = manifest
    const repository = { type: 'git', url, ...(directory !== '.' && { directory }) }
    // tsc does not remove the output of deleted sources.
    rmSync(join(cwd, 'dist'), { recursive: true, force: true })
    // With a listener, Ctrl-C ends only npm, and the manifest is restored.
    const ignore = () => {}
    process.on('SIGINT', ignore)
    try {
      writeFileSync(path, `${JSON.stringify({ ...manifest, repository }, null, 2)}\n`)
      const args = ['--ignore-scripts=false', '--dry-run=false', '--pack-destination', destination]
      npm(['pack', ...args], { ...env, QUORATE_RELEASE: '1' }, cwd)
    } finally {
      writeFileSync(path, original)
      process.off('SIGINT', ignore)
    }
    const file = join(destination, `${name.replace('@', '').replace('/', '-')}-${version}.tgz`)
    return { name, version, file }
  })
}

/**
 * Publishes the tarballs to npm's configured registry. It skips those that are already there, so an
 * interrupted release can be repeated. If a version exists with other contents, someone else may own
 * the name, so it publishes nothing.
 */
export function publishAll(tarballs: readonly Tarball[], env: NodeJS.ProcessEnv): void {
  const missing = tarballs.filter(({ name, version, file }) => {
    const published = publishedIntegrity(`${name}@${version}`, env)
    if (published === undefined) return true
    if (published !== `sha512-${hash('sha512', readFileSync(file), 'base64')}`)
      throw new Error(`${name}@${version} is already published, with other contents`)
    console.log(`${name}@${version} is already published`)
    return false
  })
  for (const { file } of missing) npm(['publish', file, '--access', 'public'], env)
}

function publishedIntegrity(spec: string, env: NodeJS.ProcessEnv): string | undefined {
  const args = ['view', spec, 'dist.integrity', '--json', '--prefer-online', '--loglevel=error']
  const { stdout, stderr } = spawnSync('npm', args, { cwd: root, env, encoding: 'utf8' })
  const result = JSON.parse(stdout || 'null')
  if (result?.error?.code === 'E404') return undefined
  const [integrity] = [result].flat()
  if (typeof integrity !== 'string') throw new Error(`cannot look up ${spec}: ${stderr}`)
  return integrity
}

/** Runs npm in the terminal, where it may ask for a one-time password. */
function npm(args: readonly string[], env: NodeJS.ProcessEnv, cwd = root): void {
  const { status } = spawnSync('npm', [...args, '--loglevel=warn'], { cwd, env, stdio: 'inherit' })
  if (status !== 0) throw new Error(`npm ${args[0]} failed. See its output above`)
}
