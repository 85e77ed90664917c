/**
 * The `quorate` module, which embeds a cluster in an app's own Worker. The app exports
 * QuorateMember and binds it as MEMBERS. Configuration comes from the app's variables, which are
 * the same as in Quorate's wrangler.toml.
 */
import { waitUntil } from 'cloudflare:workers'
import type { EdgeContext } from './app.ts'
import {
  type BindingCallOptions,
  type BindingProps,
  type BindingResponse,
  bindingScope,
  callViaBinding,
} from './binding/binding.ts'
import { validateProps } from './binding/props.ts'
import { fetchViaBinding } from './binding-http.ts'
import { createEdge, type Env, edge, ports } from './edge.ts'
import type { Pages } from './http/pages.ts'

export { QuorateBinding, QuorateMember } from './index.ts'

/**
 * The user, cluster and key prefix of the app's own calls, as in the `props` of a service binding.
 */
export interface QuorateOptions extends BindingProps {
  /** The path at which the app mounts `fetch`, such as `/quorate`. Defaults to the root. */
  readonly path?: string | undefined
  /** The export of `quorate/dashboard`. If it is set, `fetch` serves it at `<path>/ui`. */
  readonly dashboard?: Pages | undefined
}

export interface Quorate {
  /** Pass this to `connect` from @quorate/client. Calls go straight to the members. */
  readonly binding: EmbeddedBinding
  /** Serves etcd's HTTP API. Access control is the same as for a standalone deployment. */
  readonly fetch: (request: Request, ctx?: object) => Promise<Response>
}

export interface EmbeddedBinding {
  call(method: number, request: Uint8Array, options?: BindingCallOptions): Promise<BindingResponse>
  scope(): Promise<string | null>
  fetch(input: string | URL | Request, init?: RequestInit): Promise<Response>
}

const ctx = { waitUntil }

const isPath = (path: unknown): boolean =>
  path === undefined || (typeof path === 'string' && /^(\/[^/?#\s]+)*$/.test(path))

const isDashboard = (pages: unknown): boolean =>
  pages === undefined ||
  (Object.hasOwn(pages ?? {}, '/ui') &&
    Object.values(pages as Pages).every(
      (page) => typeof page?.type === 'string' && typeof page.body === 'string',
    ))

const RULES = {
  path: ['like "/quorate", with no trailing slash', isPath],
  dashboard: ['the `dashboard` export of "quorate/dashboard"', isDashboard],
} as const

/** An app may call `createQuorate` for every request, so each router is built only once. */
const edges = new WeakMap<Pages, typeof edge>()

function edgeWith(dashboard: Pages | undefined): typeof edge {
  if (dashboard === undefined) return edge
  const created = edges.get(dashboard) ?? createEdge(dashboard)
  edges.set(dashboard, created)
  return created
}

/**
 * Returns a handle to the cluster embedded in this Worker. It performs no I/O, so it is safe to
 * call at the top level of a module. Throws a TypeError if `env` has no `MEMBERS` or an option is
 * invalid.
 */
export function createQuorate(env: Env, options: QuorateOptions = {}): Quorate {
  const problem =
    typeof env?.MEMBERS?.idFromName === 'function'
      ? validateProps(options, RULES)
      : 'env.MEMBERS is missing. Bind the Durable Object class QuorateMember as MEMBERS'
  if (problem !== null) throw new TypeError(`createQuorate: ${problem}`)
  const { path = '', dashboard, ...props } = options
  const binding = { ports, env, ctx, props }
  return {
    binding: {
      call: (method, request, options) => callViaBinding(binding, method, request, options),
      scope: () => Promise.resolve(bindingScope(binding)),
      fetch: async (input, init) => fetchViaBinding(binding, new Request(input, init)),
    },
    fetch: async (request, { access }: Pick<EdgeContext, 'access'> = {}) => {
      const url = new URL(request.url)
      const inner = stripMount(url.pathname, path)
      if (inner === null) return new Response('404 page not found\n', { status: 404 })
      url.pathname = inner
      const unmounted = path === '' ? request : new Request(url, request)
      const response = await edgeWith(dashboard).fetch(unmounted, env, { ...ctx, access })
      return rewriteRedirect(response, url, path)
    },
  }
}

/** Strips the mount point from a path. Returns null if the path is outside of it. */
function stripMount(path: string, mount: string): string | null {
  if (path === mount) return '/'
  return path.startsWith(`${mount}/`) ? path.slice(mount.length) : null
}

/** Adds the mount point to the location of a same-origin redirect. */
function rewriteRedirect(response: Response, { href, origin }: URL, path: string): Response {
  const location = response.headers.get('location')
  if (location === null || path === '') return response
  const to = new URL(location, href)
  if (to.origin === origin) to.pathname = path + to.pathname
  const headers = new Headers(response.headers)
  headers.set('location', to.href)
  return new Response(null, { status: response.status, headers })
}
