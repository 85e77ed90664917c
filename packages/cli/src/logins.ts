/**
 * Saved logins, in the user's configuration folder, with one file per project and environment. A
 * login stores a password rather than a token, because tokens expire after five idle minutes and
 * the admin API does not accept them.
 */
import { createHash, randomUUID } from 'node:crypto'
import * as fs from 'node:fs'
import { homedir } from 'node:os'
import { isAbsolute, join } from 'node:path'
import { CommandError, EXIT, fileError } from './errors.ts'

/** Identifies a login. Another project cannot claim it, because the key includes the folder. */
export interface LoginKey {
  /** The name that `--env` selects, such as `production`. */
  readonly env: string
  /** The project's folder. Undefined outside a project. */
  readonly folder?: string | undefined
  /** The name of the app's Worker, which tells apart projects that have used the same folder. */
  readonly app?: string | undefined
}

export interface Login extends LoginKey {
  readonly url: string
  /** The name of the Worker that serves `url`, if it is known. */
  readonly service?: string | undefined
  /** Overrides the cluster that the app's binding names. */
  readonly clusterName?: string | undefined
  readonly user?: string | undefined
  readonly password?: string | undefined
  readonly serviceToken?: string | undefined
}

function directory(): string {
  const { XDG_CONFIG_HOME: base = '' } = process.env
  return join(isAbsolute(base) ? base : join(homedir(), '.config'), 'quorate', 'logins')
}

export function loginPath({ env, folder, app }: LoginKey): string {
  const hash = createHash('sha256').update(JSON.stringify([env, folder, app]))
  return join(directory(), `${hash.digest('hex').slice(0, 32)}.json`)
}

export function readLogin(key: LoginKey): Login | undefined {
  const path = loginPath(key)
  if (!fs.existsSync(path)) return undefined
  const login = parseFile(path)
  if (login !== undefined) return login
  const advice = 'Delete it, and then log in again.'
  throw new CommandError(`${path} is not a valid login`, EXIT.error, advice)
}

/** Returns the valid logins of all projects, ordered by folder and environment. */
export function allLogins(): Login[] {
  const files = fs.existsSync(directory()) ? fs.readdirSync(directory()) : []
  return files
    .filter((file) => file.endsWith('.json'))
    .flatMap((file) => parseFile(join(directory(), file)) ?? [])
    .sort((a, b) => (a.folder ?? '').localeCompare(b.folder ?? '') || a.env.localeCompare(b.env))
}

function parseFile(path: string): Login | undefined {
  try {
    const login = JSON.parse(fs.readFileSync(path, 'utf8'))
    const isValid = Object.values(login ?? {}).every((value) => typeof value === 'string')
    if (isValid && login?.env && /^https?:\/\//.test(login.url) && URL.canParse(login.url))
      return login
  } catch (error) {
    // The message of a SyntaxError can quote the password.
    if (!(error instanceof SyntaxError)) throw fileError(path, error)
  }
  return undefined
}

/** Writes a login atomically, to a file that only its owner can read. */
export function saveLogin(login: Login): void {
  const path = loginPath(login)
  const partial = `${path}.${randomUUID()}`
  try {
    fs.mkdirSync(directory(), { recursive: true, mode: 0o700 })
    fs.writeFileSync(partial, `${JSON.stringify(login)}\n`, { mode: 0o600, flag: 'wx' })
    fs.renameSync(partial, path)
  } catch (error) {
    if (fs.existsSync(partial)) fs.rmSync(partial)
    throw fileError(path, error)
  }
}

export function removeLogin(key: LoginKey): void {
  fs.rmSync(loginPath(key))
}
