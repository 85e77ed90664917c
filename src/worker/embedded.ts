/**
 * Quorate inside an app's own Worker: what `import … from 'quorate'` gives. The app exports
 * QuorateMember and binds it as MEMBERS; its variables configure Quorate as those of wrangler.toml
 * do.
 */
import { waitUntil } from 'cloudflare:workers'
import {
  type BindingCallOptions,
  type BindingProps,
  type BindingResponse,
  callByBinding,
  scopeOfBinding,
  sessionByBinding,
} from './binding/binding.ts'
import { problemOfProps } from './binding/props.ts'
import { type Env, edge, ports } from './edge.ts'

export { QuorateBinding, QuorateMember } from './index.ts'

/** For whom the app itself calls, as in the `props` of a service binding. */
export interface QuorateOptions extends BindingProps {
  /** Where the app's router has `fetch`: `/quorate`. Without it at the root. */
  readonly path?: string | undefined
}

export interface Quorate {
  /** `connect` of @quorate/client takes it: no request leaves the Worker but for the members. */
  readonly binding: EmbeddedBinding
  /** Serves etcd's API to others. Who gets in is said as for a deployment of Quorate alone. */
  readonly fetch: (request: Request) => Promise<Response>
}

export interface EmbeddedBinding {
  call(method: number, request: Uint8Array, options?: BindingCallOptions): Promise<BindingResponse>
  scope(): Promise<string | null>
  fetch(url: string, init?: { readonly cf?: object | undefined }): Promise<Response>
}

const ctx = { waitUntil }

const isPath = (path: unknown): boolean =>
  path === undefined || (typeof path === 'string' && /^(\/[^/?#\s]+)*$/.test(path))

/**
 * The cluster of this Worker. Nothing is sent, so it may stand at the top of a module. Throws a
 * TypeError if `env` has no `MEMBERS` or an option is invalid.
 */
export function createQuorate(env: Env, options: QuorateOptions = {}): Quorate {
  const problem =
    typeof env?.MEMBERS?.idFromName === 'function'
      ? problemOfProps(options, { path: ['like "/quorate", with no trailing slash', isPath] })
      : 'env.MEMBERS is missing. Bind the Durable Object class QuorateMember as MEMBERS'
  if (problem !== null) throw new TypeError(`createQuorate: ${problem}`)
  const { path = '', ...props } = options
  const binding = { ports, env, ctx, props }
  return {
    binding: {
      call: (method, request, options) => callByBinding(binding, method, request, options),
      scope: () => Promise.resolve(scopeOfBinding(binding)),
      fetch: (_, init) => sessionByBinding(binding, init?.cf),
    },
    fetch: async (request) => {
      const url = new URL(request.url)
      const inner = innerPath(url.pathname, path)
      if (inner === null) return new Response('404 page not found\n', { status: 404 })
      url.pathname = inner
      const response = await edge.fetch(path === '' ? request : new Request(url, request), env, ctx)
      return outward(response, url, path)
    },
  }
}

/** The path without that of the router; null: it lies elsewhere. */
function innerPath(path: string, mount: string): string | null {
  if (path === mount) return '/'
  return path.startsWith(`${mount}/`) ? path.slice(mount.length) : null
}

/** A redirect leads to where the caller finds the same. */
function outward(response: Response, { href, origin }: URL, path: string): Response {
  const location = response.headers.get('location')
  if (location === null || path === '') return response
  const to = new URL(location, href)
  if (to.origin === origin) to.pathname = path + to.pathname
  const headers = new Headers(response.headers)
  headers.set('location', to.href)
  return new Response(null, { status: response.status, headers })
}
