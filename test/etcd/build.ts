/**
 * Builds etcd's programs from the published Go modules, and stores them in the user's cache
 * directory.
 */
import { execFileSync, spawnSync } from 'node:child_process'
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { homedir, tmpdir } from 'node:os'
import { dirname, join } from 'node:path'

export const VERSION = 'v3.7.3'

export function cacheDir(): string {
  return join(process.env.XDG_CACHE_HOME ?? join(homedir(), '.cache'), `quorate-etcd-${VERSION}`)
}

const ETCD_MAIN = `package main

import (
	"os"

	"go.etcd.io/etcd/server/v3/etcdmain"
)

func main() { etcdmain.Main(os.Args) }
`

/**
 * Returns the path of one of etcd's programs. The `ETCD` environment variable may point to the etcd
 * binary or its directory. If the program is missing, this function builds it, and throws if Go is
 * not installed.
 */
export function etcdProgram(name: 'etcd' | 'etcdctl' | 'etcdutl'): string {
  const configured = process.env.ETCD
  if (configured) {
    const etcd = statSync(configured).isDirectory() ? join(configured, 'etcd') : configured
    const file = name === 'etcd' ? etcd : join(dirname(etcd), name)
    if (name === 'etcd' || existsSync(file)) return file
  }
  return name === 'etcd'
    ? build(name, 'go.etcd.io/etcd/server/v3', ETCD_MAIN)
    : build(name, `go.etcd.io/etcd/${name}/v3`)
}

/**
 * Builds a Go program unless it is cached, and returns its path. If the package is a library,
 * `main` is the source of a main package that calls it.
 */
export function build(name: string, goPackage: string, main: string | null = null): string {
  const dir = cacheDir()
  const file = join(dir, name)
  if (existsSync(file)) return file
  if (spawnSync('go', ['version']).status !== 0)
    throw new Error(`cannot build ${name} without Go. Install it from https://go.dev/dl/`)
  process.stderr.write(`building ${name} ${VERSION} ...\n`)
  mkdirSync(dir, { recursive: true })
  const source = mkdtempSync(join(tmpdir(), 'quorate-etcd-build-'))
  writeFileSync(join(source, 'go.mod'), `module build/${name}\ngo 1.26\n`)
  if (main !== null) writeFileSync(join(source, 'main.go'), main)
  const go = (...args: string[]) =>
    execFileSync('go', args, { cwd: source, stdio: ['ignore', 'ignore', 'inherit'] })
  go('get', `${goPackage}@${VERSION}`)
  if (main !== null) go('mod', 'tidy')
  // Build to a temporary file, because another test process may be building the same program.
  const partial = `${file}.${process.pid}`
  go('build', '-o', partial, main === null ? goPackage : '.')
  renameSync(partial, file)
  rmSync(source, { recursive: true, force: true })
  return file
}

if (import.meta.main) for (const name of ['etcd', 'etcdctl', 'etcdutl'] as const) etcdProgram(name)
