import { spawnSync } from 'node:child_process'
import { existsSync, statSync } from 'node:fs'
import { join } from 'node:path'

/**
 * Returns the path and version of the etcd binary, or null if ETCD is not set. ETCD may name the
 * binary or its directory.
 */
export function findEtcd(): { readonly binary: string; readonly version: string } | null {
  const path = process.env.ETCD
  if (path === undefined || path === '') return null
  const binary = existsSync(path) && statSync(path).isDirectory() ? join(path, 'etcd') : path
  const version = /etcd Version: (\S+)/.exec(
    spawnSync(binary, ['--version'], { encoding: 'utf8' }).stdout ?? '',
  )?.[1]
  if (version === undefined) throw new Error(`ETCD=${path}: no working etcd binary found`)
  return { binary, version }
}
