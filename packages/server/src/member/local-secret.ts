/**
 * A random secret stored in the user's home directory. It is used when a root password is set but
 * no peer authentication is configured. Members that run as the same user on one machine then use
 * it to authenticate each other.
 *
 * The root password alone is not safe to use as the key, because a hostile server could use the TLS
 * handshake to test password guesses offline.
 */
import { randomBytes } from 'node:crypto'
import { existsSync, linkSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { MIN_SECRET_CHARS } from '../../../../src/limits.ts'
import { makeDir } from '../runtime/data-dir.ts'

/** Returns the secret, and creates it on first use. Throws if it is unavailable or not private. */
export function localSecret(env: Readonly<Record<string, string | undefined>>): string {
  const base = env.XDG_STATE_HOME || join(homedir(), '.local/state')
  const file = join(makeDir(base, 'quorate'), 'peer-secret')
  if (!existsSync(file)) create(file)
  const { uid, mode } = statSync(file)
  if (uid !== process.getuid?.() || (mode & 0o077) !== 0)
    throw new Error(`${file} must belong to this user and have mode 600`)
  const secret = readFileSync(file, 'utf8').trim()
  if (secret.length < MIN_SECRET_CHARS)
    throw new Error(`${file} has fewer than ${MIN_SECRET_CHARS} characters`)
  return secret
}

/**
 * Creates the secret file. Several members may start at the same time, and the first to finish
 * writing its file wins.
 */
function create(file: string): void {
  const temporary = `${file}.${randomBytes(8).toString('hex')}`
  try {
    const options = { mode: 0o600, flag: 'wx', flush: true }
    writeFileSync(temporary, randomBytes(32).toString('hex'), options)
    linkSync(temporary, file)
  } catch (error) {
    if (!existsSync(file)) throw error
  } finally {
    rmSync(temporary, { force: true })
  }
}
