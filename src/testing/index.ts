/**
 * The Quorate Worker for application tests. It extends the regular Worker with commands that create
 * clusters and inject faults. `@quorate/client/testing` runs this Worker and sends the commands.
 */
import { WorkerEntrypoint } from 'cloudflare:workers'
import {
  type BindingCallOptions,
  type BindingProps,
  type BindingResponse,
  bindingScope,
  callViaBinding,
} from '../worker/binding/binding.ts'
import { fetchViaBinding } from '../worker/binding-http.ts'
import { type Env, edge, ports } from '../worker/edge.ts'
import { checkHostAccess } from '../worker/http/gate.ts'
import { httpErrorResponse } from '../worker/http/response.ts'
import { type Command, type CommandResponse, Commands } from './commands.ts'

import { withFaults } from './faults.ts'

export { QuorateMember } from './member.ts'

// Member logs would drown out the application's test output. Keep only warnings and errors.
console.debug = console.info = console.log = () => {}

/** Maps the cluster name in a binding's props to the current test's cluster. */
const current = new Map<string, string>()

/** Like the production binding, but it always targets the cluster that it created most recently. */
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

  /** Runs a command on this binding's current cluster. */
  async testing(command: Command): Promise<CommandResponse> {
    const response = await new Commands(this.env, this.ctx).run(this.#cluster, command)
    if (command.do === 'create' && response.cluster !== undefined) {
      current.set(this.#configuredName, response.cluster)
    }
    return response
  }

  get #configuredName(): string {
    return this.ctx.props.cluster ?? 'default'
  }

  get #cluster(): string {
    return current.get(this.#configuredName) ?? this.#configuredName
  }

  get #binding() {
    const props = { ...this.ctx.props, cluster: this.#cluster }
    return { ports, env: withFaults(this.env), ctx: this.ctx, props }
  }
}

export default {
  async fetch(request, env, ctx) {
    const { host, pathname, searchParams } = new URL(request.url)
    if (pathname !== '/testing' || request.method === 'OPTIONS')
      return edge.fetch(request, withFaults(env), ctx)
    // Commands have admin access, so accept them only from this machine, regardless of
    // configuration.
    const rejection = checkHostAccess(
      { method: request.method, headers: request.headers, request },
      host,
      {},
    )
    if (rejection !== null) return httpErrorResponse(rejection)
    const command = (await request.json()) as Command
    const cluster = searchParams.get('cluster') ?? ''
    const response = await new Commands(env, ctx).run(cluster, command)
    // Tests may run in a browser-like environment that enforces CORS, such as happy-dom.
    return Response.json(response, { headers: { 'access-control-allow-origin': '*' } })
  },
} satisfies ExportedHandler<Env>
