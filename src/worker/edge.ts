/** Connects the edge to the members. */

import { scheduledBackups } from './admin/backups.ts'
import { App, type EdgeContext } from './app.ts'
import type { EdgePorts } from './context/context.ts'
import type { MemberClient, Target } from './context/contract.ts'
import type { Pages } from './http/pages.ts'
import type { EdgeEnv } from './routes.ts'
import type { MembersEnv } from './routing/caller.ts'
import { clusterClient } from './routing/cluster-client.ts'
import { createCluster, initialMemberClient } from './routing/cluster-creation.ts'
import { forgetLocation } from './routing/cluster-locations.ts'
import { openMemberWatch } from './routing/watch-client.ts'

export type Env = MembersEnv & EdgeEnv

/** The edge's connections to members, implemented in routing/. */
export const ports: EdgePorts<Env> = {
  client: clusterClient,
  watch: openMemberWatch,
  create: createCluster,
  initialMember: initialMemberClient,
  forget: (cluster) => forgetLocation(cluster, null),
}

/** Creates the handlers that the platform calls. They serve `pages` in addition to the API. */
export function createEdge(pages?: Pages) {
  const app = new App<Env>(ports, pages)
  return {
    fetch: (request: Request, env: Env, ctx?: EdgeContext) => app.fetch(request, env, ctx),
    scheduled(controller, env, ctx) {
      const caller = {
        env,
        waitUntil: (promise: Promise<unknown>) => ctx.waitUntil(promise),
        cf: undefined,
        autoCreate: false,
      }
      const clientFor = (target: Target): MemberClient => clusterClient(target, caller)
      return scheduledBackups(env, clientFor, new Date(controller.scheduledTime))
    },
  } satisfies ExportedHandler<Env>
}

/** The edge without the dashboard. */
export const edge = createEdge()
