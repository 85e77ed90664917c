/** A client for Quorate's admin API (`/clusters/<name>/…`), which etcd does not have. */

import { createInterface } from 'node:readline'
import { Readable } from 'node:stream'
import type { Cluster } from '@quorate/client/internal'
import type { Command } from 'commander'
import { checkSavedLogin, endpointUrls, fetchFor, resolveCredentials } from './connect.ts'
import { CommandError, EXIT } from './errors.ts'
import { type Globals, globalsOf } from './globals.ts'
import type { ListedApiKey } from './output/api-keys.ts'
import { printWarnings } from './placement.ts'
import { progress } from './progress.ts'
import type { Reason } from './reason.ts'

export interface ClusterList {
  readonly clusters: readonly Cluster[]
}

export interface BackupResult {
  readonly key: string
  readonly created: boolean
  readonly revision: string
  readonly removed: readonly string[]
}

export interface BackupList {
  readonly backups: readonly string[]
  readonly admin_backups?: readonly string[]
}

export interface Upload {
  readonly length: number
  readonly stream: Readable
}

type OnLine = (line: Readonly<Record<string, string | undefined>>) => void

export interface AdminRequestOptions {
  readonly method?: 'GET' | 'POST' | 'DELETE'
  readonly body?: Upload | object | undefined
  /** Authenticate as a cluster user with a token, instead of as the deployment's admin. */
  readonly useToken?: boolean
  /** Return the response as text instead of parsing it as JSON. */
  readonly isText?: boolean
  /** Called for each line of a streamed response. The last line is the result. */
  readonly onLine?: OnLine
  /** The request timeout in milliseconds. The default of 0 means no timeout. */
  readonly timeout?: number
  /** Cancels the request. */
  readonly signal?: AbortSignal
}

/** An error from the admin API, with its HTTP status and its reason. */
export class AdminError extends CommandError {
  readonly status: number
  readonly reason: Reason | null

  constructor(message: string, status: number, reason: string | null) {
    super(message, EXIT.error, adviceFor(reason as Reason | null))
    this.status = status
    this.reason = reason as Reason | null
  }
}

/**
 * Calls the admin API (as `--user root`, with the root password) and returns the parsed response.
 */
export async function adminRequest<T = unknown>(
  globals: Globals,
  path: string,
  {
    method = 'POST',
    body,
    useToken = false,
    isText = false,
    onLine,
    timeout = 0,
    signal,
  }: AdminRequestOptions = {},
): Promise<T> {
  const [url = ''] = endpointUrls(globals)
  checkSavedLogin([url], globals)
  const authorization = await authorizationHeader(globals, useToken)
  const upload = body !== undefined && 'stream' in body ? body : undefined
  const response = await fetchFor(globals)(`${url}${path}`, {
    method,
    headers: {
      ...(authorization !== undefined && { authorization }),
      ...(upload !== undefined && { 'content-length': String(upload.length) }),
    },
    ...(body !== undefined && { body: (upload?.stream as never) ?? JSON.stringify(body) }),
    signal: withTimeout(signal, timeout),
  }).catch(({ code, message, cause }: NodeJS.ErrnoException) => {
    if (code === 'ABORT_ERR' && cause instanceof Error) throw new CommandError(cause.message)
    const advice = 'Check that the cluster is running and that --endpoints is correct.'
    throw new CommandError(message, EXIT.error, code === 'ECONNREFUSED' ? advice : undefined)
  })
  if (response.ok && onLine !== undefined) return (await readLastLine(response, onLine)) as T
  const text = await response.text()
  if (response.ok) return (isText ? text : parseResponse(text, url)) as T
  const message = errorMessage(text)
  if (response.status === 404 && message === undefined)
    throw new CommandError(`${url} is not a Quorate deployment: it has no admin API`)
  const { status, headers } = response
  throw new AdminError(message ?? `HTTP ${status}`, status, headers.get('quorate-reason'))
}

/** Returns a signal that aborts with `signal`, or after `timeout` milliseconds unless that is 0. */
function withTimeout(signal: AbortSignal | undefined, timeout: number): AbortSignal {
  const controller = new AbortController()
  // Node can garbage-collect an `AbortSignal.timeout` that only `AbortSignal.any` refers to.
  const onTimeout = () => controller.abort(new Error(`no response within ${timeout / 1000} s`))
  if (timeout > 0) setTimeout(onTimeout, timeout).unref()
  return signal === undefined ? controller.signal : AbortSignal.any([signal, controller.signal])
}

function parseResponse(text: string, url: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    throw new CommandError(`The response from ${url} is not JSON. Check --endpoints.`)
  }
}

async function readLastLine({ body }: Response, onLine: OnLine): Promise<unknown> {
  let last: { readonly error?: { message: string; http_code: number; reason: string } } = {}
  for await (const line of createInterface({ input: Readable.from(body ?? []) })) {
    last = JSON.parse(line)
    onLine(last as Parameters<OnLine>[0])
  }
  const { error } = last
  // The HTTP status was sent with the first line, so a later error arrives in the body.
  if (error !== undefined) throw new AdminError(error.message, error.http_code, error.reason)
  return last
}

export interface Restored {
  readonly cluster: string
  readonly revision: string
  readonly api_keys?: readonly ListedApiKey[]
  readonly warnings?: readonly string[]
}

/** Restores a backup into the cluster named by `--cluster-name`, and shows progress. */
export async function requestRestore(command: Command, options: object, body?: Upload) {
  // Options that are not set are left out, and lists are joined with commas.
  const query = new URLSearchParams(Object.entries(options).filter(([, value]) => value))
  const globals = globalsOf(command)
  const path = `${clusterPath(globals.clusterName)}/restore?progress=true&${query}`
  const onLine: OnLine = ({ restored, size }) => {
    if (restored !== undefined) progress(Number(restored), Number(size))
  }
  const response = await adminRequest<Restored>(globals, path, { body, onLine }).finally(() =>
    progress(0, 0),
  )
  printWarnings(response)
  return response
}

export function clusterPath(name = 'default'): string {
  return `/clusters/${encodeURIComponent(name)}`
}

async function authorizationHeader(globals: Globals, useToken: boolean) {
  const { username, password, apiKey, token = apiKey } = await resolveCredentials(globals)
  if (token !== undefined || username === undefined) return token
  if (!useToken) return `Basic ${Buffer.from(`${username}:${password}`).toString('base64')}`
  const login = fetchFor(globals)
  const [url = ''] = endpointUrls(globals)
  const response = await login(`${url}${clusterPath(globals.clusterName)}/v3/auth/authenticate`, {
    method: 'POST',
    body: JSON.stringify({ name: username, password }),
  })
  const text = await response.text()
  if (!response.ok) throw new CommandError(errorMessage(text) ?? `HTTP ${response.status}`)
  return (JSON.parse(text) as { readonly token: string }).token
}

function errorMessage(text: string): string | undefined {
  try {
    return (JSON.parse(text) as { readonly message?: string }).message
  } catch {
    return undefined
  }
}

function adviceFor(reason: Reason | null): string | undefined {
  if (reason === 'clusterNotCreated')
    return 'The default cluster stores the list of clusters. Create it first: quorate clusters create default'
  return reason === 'ownerRequired'
    ? "Authenticate with --user root and the deployment's QUORATE_ROOT_PASSWORD."
    : undefined
}
