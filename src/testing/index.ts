/**
 * Quorate for the tests of apps: the Worker as it is, and commands that make and harm its clusters.
 * `@quorate/client/testing` runs it, and gives the commands.
 */
import { WorkerEntrypoint } from 'cloudflare:workers'
import {
  type BindingCallOptions,
  type BindingProps,
  type BindingResponse,
  callByBinding,
  scopeOfBinding,
  sessionByBinding,
} from '../worker/binding/binding.ts'
import { type Env, edge, ports } from '../worker/edge.ts'
import { checkHostAccess } from '../worker/http/gate.ts'
import { errorResponse } from '../worker/http/response.ts'
import { type CallResponse, type Command, Commands } from './commands.ts'

import { reaching } from './faults.ts'

export { QuorateMember } from './member.ts'

// What members tell of themselves would drown what an app's tests say. Warnings and errors stay.
console.debug = console.info = console.log = () => {}

/** The clusters that bindings reach, by the names in their props: each test has a new one. */
const current = new Map<string, string>()

/** As in a deployment, but one binding reaches one cluster after the other. */
export class QuorateBinding extends WorkerEntrypoint<Env, BindingProps> {
  call(
    method: number,
    request: Uint8Array,
    options?: BindingCallOptions,
  ): Promise<BindingResponse> {
    return callByBinding(this.#binding, method, request, options)
  }

  scope(): string | null {
    return scopeOfBinding(this.#binding)
  }

  override fetch({ cf }: Request): Promise<Response> {
    return sessionByBinding(this.#binding, cf)
  }

  /** Carries out a command for the cluster that this binding reaches. */
  async testing(command: Command): Promise<CallResponse> {
    const response = await new Commands(this.env, this.ctx).run(this.#cluster, command)
    if (command.do === 'make' && response.cluster !== undefined) {
      current.set(this.#named, response.cluster)
    }
    return response
  }

  get #named(): string {
    return this.ctx.props.cluster ?? 'default'
  }

  get #cluster(): string {
    return current.get(this.#named) ?? this.#named
  }

  get #binding() {
    const props = { ...this.ctx.props, cluster: this.#cluster }
    return { ports, env: reaching(this.env), ctx: this.ctx, props }
  }
}

export default {
  async fetch(request, env, ctx) {
    const { host, pathname, searchParams } = new URL(request.url)
    if (pathname !== '/testing' || request.method === 'OPTIONS')
      return edge.fetch(request, reaching(env), ctx)
    // Commands act as the owner, so only this machine may send them, whatever the variables allow.
    const rejection = checkHostAccess(
      { method: request.method, headers: request.headers, request },
      host,
      {},
    )
    if (rejection !== null) return errorResponse(rejection)
    const command = (await request.json()) as Command
    const cluster = searchParams.get('cluster') ?? ''
    const response = await new Commands(env, ctx).run(cluster, command)
    // A test may run in what behaves as a page does, happy-dom say.
    return Response.json(response, { headers: { 'access-control-allow-origin': '*' } })
  },
} satisfies ExportedHandler<Env>
