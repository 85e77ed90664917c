/** The edge over its ways to members. */

import { createApp, type EdgeEnv } from './app.ts'
import type { EdgePorts, MemberClient, RequestContext, Target } from './context/contract.ts'
import { networkOfCaller } from './http/caller.ts'
import type { Pages } from './http/pages.ts'
import { scheduledBackups } from './owner/backups.ts'
import type { Caller, MembersEnv } from './routing/caller.ts'
import { clusterClient } from './routing/cluster-client.ts'
import { createCluster, founderClient } from './routing/cluster-creation.ts'
import { forgetLocation } from './routing/cluster-locations.ts'
import { membersWatch } from './routing/watch-client.ts'

export type Env = MembersEnv & EdgeEnv

/**
 * A request that makes calls. What the platform has of it is read where it is asked for: each look
 * costs as much as a good part of a call.
 */
class RequestCaller implements Caller {
  readonly #context: RequestContext<Env>

  constructor(context: RequestContext<Env>) {
    this.#context = context
  }

  get env() {
    return this.#context.env
  }

  get cf() {
    return this.#context.request.cf
  }

  get loopback() {
    return this.#context.founds
  }

  get isStranger() {
    return this.#context.closed
  }

  get trace() {
    return this.#context.trace
  }

  get network() {
    return networkOfCaller(this.#context.request)
  }

  /** Nobody leaves a call of a session: the session does, with all its calls. */
  get signal() {
    return this.#context.session === undefined ? this.#context.request.signal : undefined
  }

  get timers() {
    return this.#context.session?.timers
  }

  waitUntil(promise: Promise<unknown>): void {
    this.#context.ctx?.waitUntil(promise)
  }

  onList(): void {
    this.#context.session?.onList()
  }
}

export const ports: EdgePorts<Env> = {
  client: (target, context) => clusterClient(target, new RequestCaller(context)),
  watch: (target, context, call) => membersWatch(target, new RequestCaller(context), call),
  create: (record, context, restored) =>
    createCluster(record, new RequestCaller(context), restored),
  founder: (record, context) => founderClient(record, new RequestCaller(context)),
  forget: (cluster) => forgetLocation(cluster, null),
}

/** Creates the handlers that the platform calls. They serve `pages` beside the API. */
export function createEdge(pages?: Pages) {
  return {
    fetch: createApp<Env>(ports, pages).fetch,
    scheduled(controller, env, ctx) {
      const caller = {
        env,
        waitUntil: (promise: Promise<unknown>) => ctx.waitUntil(promise),
        cf: undefined,
        loopback: false,
      }
      const clientOf = (target: Target): MemberClient => clusterClient(target, caller)
      return scheduledBackups(env, clientOf, new Date(controller.scheduledTime))
    },
  } satisfies ExportedHandler<Env>
}

/** The edge without the dashboard. */
export const edge = createEdge()
