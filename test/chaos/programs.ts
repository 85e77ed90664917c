/** The programs that the chaos test runs: a production build of Quorate, etcd and the checker. */
import { execFileSync, spawnSync } from 'node:child_process'
import { cpSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { type Program, urlAt } from './cluster.ts'

const root = fileURLToPath(new URL('../..', import.meta.url))

/** Returns the path of the CLI that {@link buildQuorate} installs in `dir`. */
export function cliIn(dir: string): string {
  return join(dir, 'dist/main.js')
}

/**
 * Builds the CLI and installs it in `dir`. The built CLI starts much faster than running from
 * source.
 */
export function buildQuorate(dir: string, hasShim: boolean): Program {
  execFileSync('npm', ['run', '-s', 'build', '-w', '@quorate/cli'], { cwd: root })
  // Use a copy, so that a concurrent build cannot delete the files during the run.
  cpSync(join(root, 'packages/cli/dist'), join(dir, 'dist'), { recursive: true })
  cpSync(join(root, 'packages/cli/package.json'), join(dir, 'package.json'))
  symlinkSync(join(root, 'node_modules'), join(dir, 'node_modules'))
  const command = [process.execPath, cliIn(dir), 'etcd']
  const restore = (file: string) => ['--initial-snapshot', file]
  if (hasShim) buildShim(dir)
  return { name: 'quorate', command, hasShim, restore }
}

export function findEtcd(binDir: string): Program {
  const restore: Program['restore'] = (file, { name, peer }, dataRoot) => {
    const cluster = ['--name', name, '--initial-cluster', `${name}=${urlAt(peer)}`]
    const advertised = ['--initial-advertise-peer-urls', urlAt(peer)]
    const flags = ['--data-dir', join(dataRoot, name), ...cluster, ...advertised]
    execFileSync(join(binDir, 'etcdutl'), ['snapshot', 'restore', file, ...flags], {
      stdio: 'ignore',
    })
    return []
  }
  return { name: 'etcd', command: [join(binDir, 'etcd')], hasShim: false, restore }
}

/** Builds the linearizability checker, a Go program that uses Porcupine, and returns its path. */
export function buildChecker(dir: string): string {
  const file = join(dir, 'check')
  try {
    execFileSync('go', ['build', '-o', file, '.'], { cwd: join(root, 'test/chaos/check') })
  } catch (error) {
    const isMissing = (error as NodeJS.ErrnoException).code === 'ENOENT'
    throw isMissing ? new Error('Go is needed to build the linearizability checker') : error
  }
  return file
}

/** Compiles shim.c and makes workerd preload it. */
function buildShim(dir: string): void {
  const guard = join(dir, 'dist/guard.sh')
  const file = join(dir, 'shim.so')
  const source = join(root, 'test/chaos/shim.c')
  const { error, status } = spawnSync('cc', ['-shared', '-fPIC', '-O2', '-o', file, source])
  if (error !== undefined || status !== 0)
    throw new Error('npm run chaos needs a C compiler (cc) to fake clock jumps and full disks')
  const [first = '', ...rest] = readFileSync(guard, 'utf8').split('\n')
  const load = `export LD_PRELOAD=${file} SHIM="$(dirname "$PWD").shim"`
  writeFileSync(guard, [first, load, ...rest].join('\n'))
}
