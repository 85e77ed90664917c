/** Who looks at which cluster, and what of it that user may see. */

import { type Client, connect, QuorateError } from '@quorate/client'
import { Authenticate, Range, RoleGet, UserGet } from '@quorate/client/rpc'
import { type Raw, toRaw } from './keys/raw.ts'
import { hasReason } from './reason.ts'

/** Keys from one up to another, which is not one of them; null: all from there on. */
export interface Span {
  readonly from: Raw
  readonly to: Raw | null
}

export interface Session {
  readonly client: Client
  /** Calls that one member is to answer; null: the nearest. Whoever asks for it closes it. */
  readonly member: (name: string | null) => Client
  /**
   * Asks for what Quorate has beside etcd's API, by a path below the cluster's own. Throws the
   * refusal.
   */
  readonly ask: (path: string, init?: RequestInit) => Promise<Response>
  /** How such a request says who asks; undefined: the cluster asks nobody who they are. */
  readonly authorization: string | undefined
  /** Null: the cluster asks nobody who they are. */
  readonly user: string | null
  readonly isRoot: boolean
  /** The keys that the user may read, in their order. */
  readonly readable: readonly Span[]
  /** Resolves when the login has ended and somebody has to log in again. */
  readonly ended: Promise<void>
}

/** The page lies at `…/ui` of the cluster that it shows. */
const url = location.href.replace(/\/ui\/?(?:[?#].*)?$/, '')
/** Where the clusters of this deployment are. */
export const deploymentURL = url.replace(/\/clusters\/[^/]+$/, '')
export const clusterName = /\/clusters\/([^/]+)/.exec(url)?.[1] ?? 'default'
/** In this tab alone, until it is closed. The password is kept nowhere. */
const STORED = `quorate ${url}`
const EVERYTHING: Span = { from: '', to: null }

/** Whether somebody has to log in, or to do it again. */
function needsLogin(error: unknown): boolean {
  return (
    error instanceof QuorateError &&
    (error.code === 'UNAUTHENTICATED' ||
      hasReason(error, 'invalidAuthToken', 'userEmpty', 'authOldRevision'))
  )
}

/** The session of whoever has logged in here, or of everybody. Null: somebody has to log in. */
export async function resume(): Promise<Session | null> {
  const stored = sessionStorage.getItem(STORED)
  const { user, token } = stored === null ? {} : JSON.parse(stored)
  return open(user, token)
}

/** Throws where name or password are wrong. */
export async function logIn(name: string, password: string): Promise<Session | null> {
  const client = connect({ url, session: false })
  const { token } = await client.call(Authenticate, { name, password })
  sessionStorage.setItem(STORED, JSON.stringify({ user: name, token }))
  return open(name, token)
}

export function logOut(session: Session | null): void {
  sessionStorage.removeItem(STORED)
  session?.client.close()
}

/** Milliseconds. A login ends when it has not been used for 300 s. */
const USE_EVERY_MS = 100_000

/**
 * Uses the login while the page is in view or somebody writes there, who would lose the text. The
 * read wakes no member. Returns what ends it.
 */
export function keepAlive({ client }: Session): () => void {
  const use = () => {
    const isWriting = document.querySelector('textarea') !== null
    if (!document.hidden || isWriting)
      client.get('\0', { consistency: 'serializable' }).catch(() => {})
  }
  const timer = setInterval(use, USE_EVERY_MS)
  return () => clearInterval(timer)
}

async function open(user?: string, token?: string): Promise<Session | null> {
  const one = connect({ url, session: false, token })
  try {
    await one.call(Range, { key: new Uint8Array(1), limit: 1n, keys_only: true })
  } catch (error) {
    if (needsLogin(error)) return null
    // Who may not read that key is somebody all the same.
    if (!(error instanceof QuorateError && error.code === 'PERMISSION_DENIED')) throw error
  }
  const readable = user === undefined ? null : await readableBy(one, user)
  let end = (): void => {}
  const ended = new Promise<void>((resolve) => {
    end = resolve
  })
  const credentials = () => (token === undefined ? {} : { token: once(token, end) })
  return {
    ended,
    client: connect({ url, session: true, ...credentials() }),
    member: (name) => {
      const own = name === null ? url : `${url}/members/${name}`
      return connect({ url: own, session: false, ...credentials() })
    },
    ask: (path, init) => ask(`${url}${path}`, token, init),
    authorization: token,
    user: user ?? null,
    isRoot: readable === null,
    readable: readable ?? [EVERYTHING],
  }
}

/** Asks a path of the deployment that is none of etcd's API. Throws the refusal. */
export async function ask(
  path: string,
  authorization: string | undefined,
  init: RequestInit = {},
): Promise<Response> {
  const response = await fetch(path, {
    ...init,
    headers: authorization === undefined ? {} : { authorization },
    // Else a refusal would make the browser ask for a password.
    credentials: 'omit',
  })
  if (response.ok) return response
  throw rejectionOf(response.status, await response.text(), response.headers.get('quorate-reason'))
}

/** Returns the error for an HTTP status, a JSON body and a reason. */
export function rejectionOf(status: number, text: string, reason: string | null): QuorateError {
  const code = status === 503 ? 'UNAVAILABLE' : 'UNKNOWN'
  try {
    return new QuorateError(code, JSON.parse(text).message, { reason: reason ?? undefined })
  } catch {
    return new QuorateError(code, `The answer is HTTP ${status}.`)
  }
}

/** A client asks for a second token when the first one has ended, and there is none. */
function once(token: string, onEnd: () => void): () => string {
  let isGiven = false
  return () => {
    if (isGiven) {
      onEnd()
      throw new QuorateError('UNAUTHENTICATED', 'Your login has ended.')
    }
    isGiven = true
    return token
  }
}

/** Null: all, and all else too. */
async function readableBy(client: Client, name: string): Promise<readonly Span[] | null> {
  const { roles } = await client.call(UserGet, { name })
  if (roles.includes('root')) return null
  const responses = await Promise.all(roles.map((role) => client.call(RoleGet, { role })))
  const spans = responses
    .flatMap(({ perm }) => perm)
    .filter(({ permType }) => permType !== 'WRITE')
    .map(({ key, range_end }) => spanOf(toRaw(key), toRaw(range_end)))
  return joined(spans)
}

/** As etcd writes ranges: without an end one key, with a zero byte for an end all from there on. */
export function spanOf(key: Raw, end: Raw): Span {
  if (end === '') return { from: key, to: `${key}\0` }
  return { from: key === '\0' ? '' : key, to: end === '\0' ? null : end }
}

/** The same keys, in order, no two ranges touching. */
function joined(spans: readonly Span[]): readonly Span[] {
  const result: Span[] = []
  for (const span of spans.toSorted((a, b) => (a.from < b.from ? -1 : 1))) {
    const last = result.at(-1)
    if (last === undefined || (last.to !== null && last.to < span.from)) result.push(span)
    else if (last.to !== null && (span.to === null || span.to > last.to))
      result[result.length - 1] = { from: last.from, to: span.to }
  }
  return result
}
