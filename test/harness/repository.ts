/** A private copy of the repository, for tests that build packages or run wrangler in it. */
import { execFileSync } from 'node:child_process'
import { cpSync, mkdtempSync, readdirSync, realpathSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { afterAll } from 'vitest'
import { root } from './processes.ts'

const GENERATED = /^(node_modules|dist|\.git|\.quorate|\.wrangler)$/

/**
 * Copies the repository without its build output, and returns the copy's path. Call it at the top
 * level of a test file. The copy is removed after that file's tests.
 */
export function copyOfRepository(): string {
  const copy = realpathSync(mkdtempSync(join(tmpdir(), 'quorate-copy-')))
  afterAll(() => rmSync(copy, { recursive: true, force: true }))
  const filter = (path: string) => path === root || !GENERATED.test(basename(path))
  cpSync(root, copy, { recursive: true, filter })
  const [from, to] = [join(root, 'node_modules'), join(copy, 'node_modules')]
  // The workspace packages are relative links, so they resolve inside the copy.
  cpSync(join(from, '@quorate'), join(to, '@quorate'), { recursive: true, verbatimSymlinks: true })
  // Entries such as .vite and .mf are caches that tools write to.
  for (const name of readdirSync(from))
    if (name === '.bin' || !/^(\.|@quorate$)/.test(name))
      symlinkSync(join(from, name), join(to, name))
  return copy
}

/** Runs `npm run build` in a directory of such a copy. */
export function npmBuild(directory: string): void {
  execFileSync('npm', ['run', '-s', 'build'], { cwd: directory })
}
