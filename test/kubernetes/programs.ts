/** Finds the Kubernetes programs in PATH, or installs them from conda-forge. */
import { execFileSync, spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { homedir } from 'node:os'
import { delimiter, join } from 'node:path'

const VERSION = '1.34.3'
const PROGRAMS = ['kubeadm', 'kube-apiserver', 'kube-controller-manager'] as const

/** Returns the path of a Kubernetes program. */
export type Programs = (name: (typeof PROGRAMS)[number]) => string

export function findPrograms(): Programs {
  const inPath = (name: string) =>
    (process.env.PATH ?? '')
      .split(delimiter)
      .map((dir) => join(dir, name))
      .find(existsSync)
  if (PROGRAMS.every(inPath)) return (name) => name

  const cache = process.env.XDG_CACHE_HOME ?? join(homedir(), '.cache')
  const prefix = join(cache, `quorate-kubernetes-${VERSION}`)
  const cached: Programs = (name) => join(prefix, 'bin', name)
  if (PROGRAMS.every((name) => spawnSync(cached(name), ['--help']).status === 0)) return cached

  if (inPath('micromamba') === undefined)
    throw new Error(
      `${PROGRAMS.filter((name) => !inPath(name)).join(', ')}: not found in PATH. Download ` +
        `Kubernetes ${VERSION} from https://kubernetes.io/releases/download/, or install ` +
        'micromamba so that this test can get it from conda-forge.',
    )
  console.log(`installing Kubernetes ${VERSION} from conda-forge into ${prefix}`)
  const create = ['create', '--quiet', '--yes', '--prefix', prefix]
  const source = ['--override-channels', '--channel', 'conda-forge', `kubernetes-server=${VERSION}`]
  execFileSync('micromamba', [...create, ...source], { stdio: ['ignore', 'ignore', 'inherit'] })
  return cached
}
