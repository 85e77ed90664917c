/**
 * What `quorate` gives to an app that has Quorate in its own Worker. The sources need a compiler
 * that is set as theirs is; this needs none. `npm run types` compares the two.
 */
import { DurableObject, WorkerEntrypoint } from 'cloudflare:workers'

/** A member of a cluster. Export it, and bind it as `MEMBERS`. */
export class QuorateMember extends DurableObject {}

/** For bindings of other Workers. Export it if there are any. */
export class QuorateBinding extends WorkerEntrypoint {}

export interface QuorateEnv {
  readonly MEMBERS: DurableObjectNamespace<QuorateMember>
}

export interface QuorateOptions {
  /** Where the app's router has `fetch`: `/quorate`. Without it at the root. */
  readonly path?: string | undefined
  /** A user of the cluster, as whom the app calls. Where there is a password it needs one. */
  readonly user?: string | undefined
  /** One of the clusters: `default`. */
  readonly cluster?: string | undefined
  /** The app reaches only keys that begin with it. If present, it must not be empty. */
  readonly prefix?: string
}

export interface Quorate {
  /** `connect` of @quorate/client takes it: no request leaves the Worker but for the members. */
  readonly binding: EmbeddedBinding
  /** Serves etcd's API to others. Who gets in is said as for a deployment of Quorate alone. */
  readonly fetch: (request: Request) => Promise<Response>
}

export interface EmbeddedBinding {
  call(method: number, request: Uint8Array, options?: object): Promise<unknown>
  scope(): Promise<string | null>
  fetch(url: string, init?: object): Promise<Response>
}

/**
 * The cluster of this Worker. Nothing is sent, so it may stand at the top of a module. Throws a
 * TypeError if `env` has no `MEMBERS` or an option is invalid.
 */
export function createQuorate(env: QuorateEnv, options?: QuorateOptions): Quorate
