/** Creates clients from the global flags. */
import { readFileSync } from 'node:fs'
import type { Client, ConnectOptions } from '@quorate/client'
import { connectPassive, trimApiKey } from '@quorate/client/internal'
import type { Command } from 'commander'
import { CommandError, EXIT, fileError } from './errors.ts'
import { fetchWith, type TLS } from './fetch.ts'
import { type Globals, globalsOf } from './globals.ts'

const MEMBER_IN_LOGIN = /\/members\/[^/]+(?=\/v3\/auth\/authenticate$)/

export const LIST_ENDPOINTS =
  'Run "quorate member list", and add the client URLs that you trust to --endpoints.'

/** Returns a client for a command. The client does not need to be closed. */
export async function connect(
  command: Command,
  overrides?: Partial<ConnectOptions>,
): Promise<Client> {
  const globals = globalsOf(command)
  return clientTo(endpointUrls(globals), globals, overrides)
}

/** Returns a client for specific endpoints. Throws if one of them may not get the credentials. */
export async function clientTo(
  urls: readonly string[],
  globals: Globals,
  overrides: Partial<ConnectOptions> = {},
): Promise<Client> {
  const others = urls.filter((url) => !mayCall(url, globals))
  if (others.length > 0)
    throw new CommandError(
      `your credentials are only for --endpoints, not for ${others.join(', ')}`,
      EXIT.badArguments,
      LIST_ENDPOINTS,
    )
  checkSavedLogin(urls, globals)
  const send = fetchFor(globals)
  // A learner rejects logins, but accepts a token from any member of its cluster.
  const fetch: typeof send = (url, init) => send(url.replace(MEMBER_IN_LOGIN, ''), init)
  return connectPassive({
    urls,
    cluster: globals.clusterName,
    timeout: globals.commandTimeout,
    fetch: globals.explain ? (await import('./explain.ts')).withExplain(fetch) : fetch,
    ...(await resolveCredentials(globals)),
    ...overrides,
  })
}

/**
 * Reports whether a command may call a URL. A command with credentials may call only the endpoints
 * that the user gave, because a server can put any address in its member list.
 */
export function mayCall(url: string, globals: Globals): boolean {
  const { user, apiKey, authJwtToken, serviceToken } = globals
  if ((user ?? apiKey ?? authJwtToken ?? serviceToken) === undefined) return true
  if (!URL.canParse(`${url}/`)) return false
  const { href } = new URL(`${url}/`)
  return endpointUrls(globals).some((own) => href.startsWith(new URL(`${baseUrl(own)}/`).href))
}

/** Returns an endpoint without the member that it selects, and without a trailing slash. */
export function baseUrl(endpoint: string): string {
  return endpoint.replace(/(?<!\/)(\/members\/[^/]+)?\/*$/, '')
}

/** Throws if a saved password would be sent anywhere but its login's own URL. */
export function checkSavedLogin(urls: readonly string[], { savedLogin, password }: Globals): void {
  if (password === undefined || password !== savedLogin?.password) return
  const other = urls.find((url) => !`${url}/`.startsWith(`${savedLogin.url}/`))
  if (other === undefined) return
  const message = `the saved password is only for ${savedLogin.url}, not for ${other}`
  throw new CommandError(message, EXIT.badArguments, 'Use --endpoints and --user instead.')
}

/** Returns the endpoints as URLs. As in etcdctl, the scheme is optional. TLS flags imply https. */
export function endpointUrls(globals: Globals): readonly string[] {
  const { endpoints, cacert, cert, insecureSkipTlsVerify = false, insecureTransport } = globals
  const hasTLS = insecureSkipTlsVerify || insecureTransport === false
  const scheme = cacert === undefined && cert === undefined && !hasTLS ? 'http' : 'https'
  return endpoints.map((endpoint) => {
    const url = /^https?:\/\//.test(endpoint) ? endpoint : `${scheme}://${endpoint}`
    if (URL.canParse(url)) return url
    throw new CommandError(
      `invalid endpoint "${endpoint}"`,
      EXIT.badArguments,
      'Use host:port or a URL, such as 127.0.0.1:2379.',
    )
  })
}

/**
 * Returns a `fetch` that applies the TLS flags, and sends the service token. The token is never
 * sent unencrypted to another machine, and a saved token goes only to its login's URL.
 */
export function fetchFor(globals: Globals): ReturnType<typeof fetchWith> {
  const send = fetchWith(tlsOptions(globals))
  const { serviceToken, savedLogin } = globals
  if (serviceToken === undefined) return send
  const [, id, secret] = /^([\w.-]+):([!-~]+)$/.exec(serviceToken) ?? []
  if (id === undefined || secret === undefined)
    throw new CommandError('expected --service-token <client ID>:<secret>', EXIT.badArguments)
  const token = { 'cf-access-client-id': id, 'cf-access-client-secret': secret }
  return (url, init) => {
    const isPrivate = /^(https:|http:\/\/(127\.0\.0\.1|localhost)(:\d+)?\/)/.test(url)
    const isAllowed =
      serviceToken !== savedLogin?.serviceToken || url.startsWith(`${savedLogin.url}/`)
    return send(
      url,
      isPrivate && isAllowed ? { ...init, headers: { ...init.headers, ...token } } : init,
    )
  }
}

/** Requests `url` for its status and headers. Returns null if there is no response. */
export async function probe(globals: Globals, url: string): Promise<Response | null> {
  const signal = AbortSignal.timeout(globals.commandTimeout)
  const response = await fetchFor(globals)(url, { signal }).catch(() => null)
  await response?.text()
  return response
}

function tlsOptions({ cacert, cert, key, insecureSkipTlsVerify = false }: Globals): TLS {
  const read = (file: string | undefined) => file && readFile(file)
  return {
    ca: read(cacert),
    cert: read(cert),
    key: read(key),
    rejectUnauthorized: !insecureSkipTlsVerify,
  }
}

function readFile(file: string): string {
  try {
    return readFileSync(file, 'utf8')
  } catch (error) {
    throw fileError(file, error, EXIT.badArguments)
  }
}

/** A username and password, an API key, or a token. */
interface Credentials {
  readonly apiKey?: string
  readonly username?: string
  readonly password?: string | undefined
  readonly token?: string
}

const resolved = new WeakMap<Globals, Promise<Credentials>>()

/** Returns the credentials. Prompts for the password at most once for each `globals` object. */
export function resolveCredentials(globals: Globals): Promise<Credentials> {
  const credentials = resolved.get(globals) ?? readCredentials(globals)
  resolved.set(globals, credentials)
  return credentials
}

async function readCredentials(globals: Globals): Promise<Credentials> {
  const { user, password, apiKey, authJwtToken } = globals
  if (authJwtToken !== undefined) return { token: authJwtToken }
  if (user === undefined) return apiKey === undefined ? {} : { apiKey: trimApiKey(apiKey) }
  const [, name = user, inlinePassword] =
    password === undefined ? (/^(.*?):(.*)$/s.exec(user) ?? []) : []
  if (password !== undefined || inlinePassword !== undefined)
    return { username: name, password: password ?? inlinePassword }
  const { promptSecret } = await import('./prompt.ts')
  return { username: name, password: await promptSecret('Password: ') }
}
