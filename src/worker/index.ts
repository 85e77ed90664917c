/**
 * The Worker's exports: the edge, the entrypoint for service bindings, and the members' Durable
 * Object class.
 */
import { WorkerEntrypoint } from 'cloudflare:workers'
import {
  type BindingCallOptions,
  type BindingProps,
  type BindingResponse,
  bindingScope,
  callViaBinding,
} from './binding/binding.ts'
import { fetchViaBinding } from './binding-http.ts'
import { type Env, edge, ports } from './edge.ts'

export { QuorateMember } from '../durable/index.ts'
export type { Env } from './edge.ts'

/**
 * The entrypoint for service bindings. Bind it as env.QUORATE and pass that to `connect` from
 * @quorate/client, or call the HTTP API with its `fetch`.
 */
export class QuorateBinding extends WorkerEntrypoint<Env, BindingProps> {
  call(
    method: number,
    request: Uint8Array,
    options?: BindingCallOptions,
  ): Promise<BindingResponse> {
    return callViaBinding(this.#binding, method, request, options)
  }

  scope(): string | null {
    return bindingScope(this.#binding)
  }

  override fetch(request: Request): Promise<Response> {
    return fetchViaBinding(this.#binding, request)
  }

  get #binding() {
    return { ports, env: this.env, ctx: this.ctx, props: this.ctx.props }
  }
}

/** The edge without the dashboard, for tests. main.ts exports the one that is deployed. */
export default edge
