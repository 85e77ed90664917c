/**
 * The public API of `quorate`, for applications that embed Quorate in their own Worker. Unlike the
 * sources, these declarations do not require any particular compiler options. `npm test -- types`
 * checks that they match the sources.
 */
import { DurableObject, WorkerEntrypoint } from 'cloudflare:workers'

/**
 * The Durable Object class of a cluster member. Export it from your Worker and bind it as
 * `MEMBERS`.
 */
export class QuorateMember extends DurableObject {}

/** The entrypoint for service bindings. Export it if other Workers bind to this one. */
export class QuorateBinding extends WorkerEntrypoint {}

export interface QuorateEnv {
  readonly MEMBERS: DurableObjectNamespace<QuorateMember>
}

/** The type of `dashboard` from `quorate/dashboard`: static files by path. */
export type Dashboard = Readonly<Record<string, { readonly type: string; readonly body: string }>>

export interface QuorateOptions {
  /** The path where your router mounts `fetch`, such as `/quorate`. Defaults to the root. */
  readonly path?: string | undefined
  /** Pass `dashboard` from `quorate/dashboard` to make `fetch` serve it at `<path>/ui`. */
  readonly dashboard?: Dashboard | undefined
  /** The cluster user that `binding` acts as. Required if the deployment has a password. */
  readonly user?: string | undefined
  /** The name of the cluster. Defaults to `default`. */
  readonly cluster?: string | undefined
  /** Restricts the application to keys with this prefix. If set, it must not be empty. */
  readonly prefix?: string
  /** Lets `binding` only read and watch, whatever the user's permissions. */
  readonly readOnly?: boolean
}

export interface Quorate {
  /**
   * Pass this to `connect` from `@quorate/client`. Requests go directly from your Worker to the
   * members.
   */
  readonly binding: EmbeddedBinding
  /**
   * Serves etcd's API to external clients. Access is configured the same way as in a standalone
   * deployment. Pass the request's `ctx` to let people sign in with Cloudflare Access.
   */
  readonly fetch: (request: Request, ctx?: object) => Promise<Response>
}

export interface EmbeddedBinding {
  call(method: number, request: Uint8Array, options?: object): Promise<unknown>
  scope(): Promise<string | null>
  /** Calls the HTTP API with the binding's user, cluster and prefix. */
  fetch(input: string | URL | Request, init?: RequestInit): Promise<Response>
}

/**
 * Returns a handle to the cluster embedded in this Worker. It sends no requests, so it is safe to
 * call at module scope.
 *
 * @throws TypeError if `env` has no `MEMBERS` binding or an option is invalid.
 */
export function createQuorate(env: QuorateEnv, options?: QuorateOptions): Quorate
