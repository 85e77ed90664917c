/** Creates a client from its options. */

import {
  BYTES,
  check,
  DURATION,
  FUNCTION,
  invalid,
  is,
  isPlain,
  listOf,
  matching,
  object,
  optional,
  STRING,
  trimApiKey,
  trimToken,
} from './base/check.ts'
import { type Bytes, KeySpace, toBytes } from './base/keys.ts'
import { Client } from './client.ts'
import {
  BindingTransport,
  bindingRule,
  isBinding,
  resolveBinding,
  scopeOfBinding,
} from './transport/binding.ts'
import { Caller, type Credentials, type Scope } from './transport/caller.ts'
import { HTTPTransport } from './transport/http.ts'
import type { SessionTransport } from './transport/session-transport.ts'
import type { Platform } from './transport/streams.ts'
import type { Binding, RequestLocation, Transport } from './transport/transport.ts'

/** Options for `connect` with a URL. */
export interface ConnectOptions extends Credentials, Platform {
  /** The cluster's HTTP or HTTPS URL. Pass either `url` or `urls`. */
  readonly url?: string | undefined
  /**
   * Several endpoints of the same cluster. If one fails, the client switches to the next and keeps
   * using it.
   */
  readonly urls?: readonly string[] | undefined
  /** The name of a cluster in a Quorate deployment. Omit it to use the default cluster. */
  readonly cluster?: string | undefined
  /**
   * A prefix that the client adds to every key it sends and strips from every key it returns.
   * Passing `undefined` explicitly throws a TypeError, so that a missing setting cannot
   * accidentally expose all keys.
   */
  readonly prefix?: Bytes
  /** The default deadline for a call, including retries, in milliseconds. Default: 15,000. */
  readonly timeout?: number | undefined
  /**
   * How long a connection may be silent before the client pings the server, in milliseconds.
   * If no reply arrives within a third of this time, the client reconnects. Default: 30,000.
   */
  readonly heartbeat?: number | undefined
}

/** Options for `connect` with a binding. The binding determines the cluster and the identity. */
export interface BindingOptions extends Pick<ConnectOptions, 'prefix' | 'timeout' | 'heartbeat'> {
  /** Calls the member nearest to this location, instead of the one nearest to the Worker. */
  readonly near?: RequestLocation | undefined
}

const CLIENT = {
  prefix: BYTES,
  timeout: DURATION,
  heartbeat: is('milliseconds > 0', (value) => typeof value === 'number' && value > 0),
}
/** Also accepts a plain path, which a web page can use to call its own origin. */
const ENDPOINT = matching('an http(s) URL without credentials', /^(https?:\/\/[^/@][^@]*$|\/)/i)
const CONNECT_OPTIONS = object(
  {
    url: ENDPOINT,
    urls: listOf(ENDPOINT),
    cluster: matching('a name of a-z, 0-9 and -', /^[a-z0-9-]{1,63}$/),
    apiKey: STRING,
    username: STRING,
    password: (value, path) => typeof value === 'string' || invalid(`${path} must be a string`),
    token: is('a string or function', (value) => /string|function/.test(typeof value)),
    fetch: FUNCTION,
    WebSocket: FUNCTION,
    ...CLIENT,
  },
  'prefix',
)
const BINDING_OPTIONS = optional(
  object({ ...CLIENT, near: is('request.cf', (cf) => cf && typeof cf === 'object') }, 'prefix'),
)
const BINDING = bindingRule('{ url } or a binding declared in the Wrangler configuration')

/**
 * Creates a client for the cluster at `url`, or for the cluster behind a service binding. It does
 * no I/O until the first call, so you can create it at module scope, even in a Worker. Throws a
 * `TypeError` if an option is invalid or unknown.
 *
 * If your framework has no bindings at module scope, pass a function, as in
 * `connect(() => env.QUORATE)`. The client calls it for each call. It must always return a binding
 * to the same cluster with the same props, because all requests share the client's caches.
 *
 * ```ts
 * const q = connect({ url: 'http://127.0.0.1:2379' })
 * await q.put('flags/dark', 'true')
 * ```
 */
export function connect(options: ConnectOptions): Client
export function connect(binding: Binding | (() => Binding), options?: BindingOptions): Client
export function connect(...args: ConnectArguments): Client {
  return createClient(Caller, args)
}

type ConnectArguments = [ConnectOptions | Binding | (() => Binding), (BindingOptions | undefined)?]

/**
 * Checks the arguments of `connect`, and creates a client that calls through `CallerClass`. With
 * `SessionClass`, it opens a session to each URL.
 */
export function createClient(
  CallerClass: typeof Caller,
  args: ConnectArguments,
  SessionClass?: typeof SessionTransport,
): Client {
  const [target, bindingOptions = {}] = args
  const isBound = usesBinding(target)
  if (isBound) check('connect', args, { binding: () => {}, options: BINDING_OPTIONS })
  else check('connect', args, { options: CONNECT_OPTIONS })
  const options: ConnectOptions = isBound ? bindingOptions : trimCredentials(target)
  const { prefix = '', timeout = 15_000, heartbeat = 30_000 } = options
  const transports = isBound
    ? [new BindingTransport(() => resolveBinding(target), heartbeat, bindingOptions.near)]
    : createTransports(target, heartbeat, SessionClass)
  const scope = isBound ? async () => scopeOfBinding(resolveBinding(target)) : scopeOf(options)
  return new Client(
    new CallerClass(transports, options, timeout, scope),
    new KeySpace(toBytes(prefix)),
  )
}

/** Reports whether `target` is a binding or a function. Throws if it is not options either. */
function usesBinding(target: unknown): target is Binding | (() => Binding) {
  if (isPlain(target)) return isBinding(target)
  if (typeof target !== 'function') BINDING(target, 'connect: the first argument')
  return true
}

function trimCredentials({ apiKey, token, ...options }: ConnectOptions): ConnectOptions {
  return {
    ...options,
    apiKey: apiKey === undefined ? apiKey : trimApiKey(apiKey),
    token: typeof token === 'string' ? trimToken(token) : token,
  }
}

function scopeOf(options: ConnectOptions): Scope {
  const { url, urls, cluster, apiKey, username, password, token = apiKey, fetch } = options
  // A custom `fetch` or a token function could call any cluster as any user.
  const isKnown = fetch === undefined && typeof token !== 'function'
  const scope = isKnown ? JSON.stringify([url, urls, cluster, username, password, token]) : null
  return () => Promise.resolve(scope)
}

function createTransports(
  options: ConnectOptions,
  heartbeat: number,
  SessionClass: typeof SessionTransport | undefined,
): Transport[] {
  const { url, urls = url === undefined ? [] : [url], cluster } = options
  if (urls.length === 0 || (url && options.urls)) invalid('connect: pass either url or urls')
  const { apiKey, username, password, token } = options
  if (apiKey !== undefined && (username ?? token) !== undefined)
    invalid('connect: pass apiKey without username or token')
  if (username === undefined ? password !== undefined : token !== undefined)
    invalid('connect: pass either username and password, or token')
  return urls.map((endpoint) => {
    const http = new HTTPTransport(endpoint, cluster, options, heartbeat)
    return SessionClass ? new SessionClass(http, options, heartbeat) : http
  })
}
