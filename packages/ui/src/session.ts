/** The dashboard's session: the cluster, the user, and the keys that the user may read. */

import { type CallOptions, type Client, QuorateError } from '@quorate/client'
import { type Cluster, connectPassive, connectSession } from '@quorate/client/internal'
import { Authenticate, RoleGet, Status, UserChangePassword, UserGet } from '@quorate/client/rpc'
import { type Raw, type Span, toRaw } from './keys/raw.ts'
import { idleSince } from './parts/idle.ts'
import { hasReason } from './reason.ts'

export interface Session {
  readonly client: Client
  /** Returns a client for one member. The caller must close it. */
  readonly member: (name: string) => Client
  /**
   * Calls one of Quorate's own endpoints. `path` is relative to the cluster's URL. Throws on an
   * error status.
   */
  readonly request: (path: string, init?: RequestInit) => Promise<Response>
  /** The Authorization header for such requests. Undefined unless a password was used. */
  readonly authorization: string | undefined
  /** Null if authentication is disabled. */
  readonly user: string | null
  readonly isRoot: boolean
  /** Whether the deployment requires authentication. */
  readonly isProtected: boolean
  /** The key ranges that the user may read, sorted. */
  readonly readable: readonly Span[]
  /** The key ranges that the user may write, sorted. */
  readonly writable: readonly Span[]
  /** Resolves when the login expires. */
  readonly ended: Promise<void>
}

/** The cluster's base URL. This page is served at `<base>/ui`. */
export const clusterURL = location.href.replace(/\/ui\/?(?:[?#].*)?$/, '')
/** Matches the part of the URL that selects a cluster and a member. */
const TARGET = /(?:\/clusters\/([^/]+))?(?:\/members\/[^/]+)?$/
/** The base URL of the deployment. */
export const deploymentURL = clusterURL.replace(TARGET, '')
/** The deployment's address without the scheme. */
export const deploymentName = deploymentURL.replace(/^\w+:\/\//, '')
export const clusterName = TARGET.exec(clusterURL)?.[1] ?? 'default'
/** The sessionStorage key for the token. The password is never stored. */
const STORAGE_KEY = `quorate ${clusterURL}`
const EVERYTHING: Span = { from: '', to: null }

/** Reports whether an error means that the user must log in. */
function needsLogin(error: unknown): boolean {
  return (
    error instanceof QuorateError &&
    (error.code === 'UNAUTHENTICATED' ||
      hasReason(error, 'invalidAuthToken', 'userEmpty', 'authOldRevision'))
  )
}

/** The person who is signed in with Cloudflare Access, or null. `resume` sets it. */
export let accessUser: string | null = null
let isProtected = false
/** The deployment's name, or else its address. It is untrusted text. `resume` sets it. */
export let environment = deploymentName

/** `named` is the Worker's QUORATE_ENVIRONMENT, which `wrangler dev` passes on as well. */
function environmentOf(named: string | null): string {
  const isLoopback = /^(localhost|127\.0\.0\.1|\[::1\])$/.test(location.hostname)
  if (isLoopback && !isProtected) return 'local'
  return named === null ? deploymentName : decodeURIComponent(named)
}

/**
 * Resumes the stored login, or else opens a session as `accessUser` or without a user. Returns null
 * if a login is required.
 */
export async function resume(): Promise<Session | null> {
  const { headers } = await fetchOrThrow(`${clusterURL}/version`, undefined)
  accessUser = headers.get('quorate-access-user')
  isProtected = headers.has('quorate-auth-required')
  environment = environmentOf(headers.get('quorate-environment'))
  const stored: Login = JSON.parse(sessionStorage.getItem(STORAGE_KEY) ?? '{}')
  const isCurrent = stored.token !== undefined || stored.user === accessUser
  return open(isCurrent ? stored : { user: accessUser ?? undefined })
}

/** Throws if the username or password is incorrect. */
export async function logIn(name: string, password: string): Promise<Session | null> {
  const client = connectPassive({ url: clusterURL })
  const { token } = await client.call(Authenticate, { name, password })
  return open({ user: name, token })
}

export function logOut(session: Session | null): void {
  sessionStorage.removeItem(STORAGE_KEY)
  session?.client.close()
}

/** The change invalidates all of the user's tokens, so the caller must log in again. */
export async function changePassword(
  { authorization: token, user }: Session,
  current: string,
  password: string,
): Promise<void> {
  const request = { name: user ?? '', password, quorate_current_password: current }
  await connectPassive({ url: clusterURL, token }).call(UserChangePassword, request)
}

/** The keep-alive interval. A token expires after 300 s without use. */
const KEEP_ALIVE_MS = 100_000
/** How long an idle page keeps its token, so that it can resume without a login. */
const IDLE_LOGIN_MS = 3_600_000

/**
 * Keeps the token alive while the page is visible or an editor is open, because a logout would
 * discard the editor's text. It refreshes the token with a call that does not wake any member.
 * Returns a function that stops the refreshing.
 */
export function keepAlive({ client }: Session): () => void {
  const use = () => {
    if (idleSince !== null && Date.now() - idleSince > IDLE_LOGIN_MS) return
    const isWriting = document.querySelector('.editor, .save-bar') !== null
    // The shell's polls report an outage, and an expired token ends the session.
    if (!document.hidden || isWriting) client.call(Status, {}).catch(() => {})
  }
  const timer = setInterval(use, KEEP_ALIVE_MS)
  return () => clearInterval(timer)
}

interface Login {
  readonly user?: string | undefined
  readonly token?: string
  /** The user's permissions when the page was last loaded. */
  readonly ranges?: Awaited<ReturnType<typeof permittedRanges>>
}

/** How long to wait for the user's current permissions before using the stored ones. */
const PERMISSIONS_TIMEOUT_MS = 3000

/**
 * Reading permissions needs a quorum, so during an outage this returns the stored ones. They only
 * decide what the dashboard shows. The cluster still checks every request.
 */
async function currentRanges(client: Client, user: string, stored: Login['ranges']) {
  if (stored === undefined) return permittedRanges(client, user, {})
  return permittedRanges(client, user, { timeout: PERMISSIONS_TIMEOUT_MS }).catch(() => stored)
}

async function open({ user, token, ranges: stored }: Login): Promise<Session | null> {
  const probe = connectPassive({ url: clusterURL, token })
  try {
    // Any user may read the status. It needs no quorum, so the dashboard opens during an outage.
    await probe.call(Status, {})
  } catch (error) {
    if (!needsLogin(error)) throw error
    logOut(null)
    return null
  }
  const ranges = user === undefined ? null : await currentRanges(probe, user, stored)
  if (user !== undefined)
    sessionStorage.setItem(STORAGE_KEY, JSON.stringify({ user, token, ranges }))
  let end = (): void => {}
  const ended = new Promise<void>((resolve) => {
    end = resolve
  })
  const credentials = () => (token === undefined ? {} : { token: once(token, end) })
  return {
    ended,
    client: connectSession({ url: clusterURL, ...credentials() }),
    member: (name) => connectPassive({ url: `${clusterURL}/members/${name}`, ...credentials() }),
    request: (path, init) => fetchOrThrow(`${clusterURL}${path}`, token, init),
    authorization: token,
    user: user ?? null,
    isRoot: ranges === null,
    isProtected,
    readable: ranges?.readable ?? [EVERYTHING],
    writable: ranges?.writable ?? [EVERYTHING],
  }
}

/** Calls one of Quorate's own HTTP endpoints. Throws a QuorateError on an error status. */
async function fetchOrThrow(
  path: string,
  authorization: string | undefined,
  init: RequestInit = {},
): Promise<Response> {
  const response = await fetch(path, {
    ...init,
    // Without the first header, a 401 would make the browser show its own password prompt.
    headers: {
      'x-requested-with': 'XMLHttpRequest',
      ...(authorization && { authorization }),
      ...init.headers,
    },
  })
  if (response.ok) return response
  throw httpError(response.status, await response.text(), response.headers.get('quorate-reason'))
}

/** Lists the deployment's clusters. This requires the default cluster's root, or the password. */
export async function listClusters(authorization: string | undefined): Promise<readonly Cluster[]> {
  return (await (await fetchOrThrow(`${deploymentURL}/clusters`, authorization)).json()).clusters
}

/** Returns the error for an HTTP status, a JSON body and a reason. */
function httpError(status: number, text: string, reason: string | null): QuorateError {
  const code = status === 503 ? 'UNAVAILABLE' : 'UNKNOWN'
  try {
    return new QuorateError(code, JSON.parse(text).message, { reason: reason ?? undefined })
  } catch {
    return new QuorateError(code, `The request failed with HTTP ${status}.`)
  }
}

/**
 * Returns a token provider that supplies the token only once. The client calls it again only when
 * the token has expired, so a second call ends the session.
 */
function once(token: string, onEnd: () => void): () => string {
  let isUsed = false
  return () => {
    if (isUsed) {
      onEnd()
      throw new QuorateError('UNAUTHENTICATED', 'Your session has expired.')
    }
    isUsed = true
    return token
  }
}

/** Returns the ranges that a user may read and write, or null if the user has the root role. */
async function permittedRanges(client: Client, name: string, options: CallOptions) {
  const { roles } = await client.call(UserGet, { name }, options)
  if (roles.includes('root')) return null
  const responses = await Promise.all(roles.map((role) => client.call(RoleGet, { role }, options)))
  const without = (excluded: 'READ' | 'WRITE') =>
    mergeSpans(
      responses
        .flatMap(({ perm }) => perm)
        .filter(({ permType }) => permType !== excluded)
        .map(({ key, range_end }) => spanOf(toRaw(key), toRaw(range_end))),
    )
  return { readable: without('WRITE'), writable: without('READ') }
}

/**
 * Converts an etcd range. An empty end means a single key, and a zero byte means no upper bound.
 */
export function spanOf(key: Raw, end: Raw): Span {
  if (end === '') return { from: key, to: `${key}\0` }
  return { from: key === '\0' ? '' : key, to: end === '\0' ? null : end }
}

/** Sorts ranges and merges those that overlap or touch. */
function mergeSpans(spans: readonly Span[]): readonly Span[] {
  const result: Span[] = []
  for (const span of spans.toSorted((a, b) => (a.from < b.from ? -1 : 1))) {
    const last = result.at(-1)
    if (last === undefined || (last.to !== null && last.to < span.from)) result.push(span)
    else if (last.to !== null && (span.to === null || span.to > last.to))
      result[result.length - 1] = { from: last.from, to: span.to }
  }
  return result
}
