/** Quorate's Worker in one region. Its members are those of a cluster in strict mode. */
import { delayedMembers } from '../../../packages/server/src/cluster/delayed-members.worker.ts'
import worker from '../../../packages/server/src/cluster/latency.worker.ts'
import { edgeEnv } from '../../../packages/server/src/cluster/separate.worker.ts'
import { QuorateBinding as Binding } from '../../../src/worker/index.ts'
import { emulatedTraceUrl } from '../../../src/worker/routing/own-location.ts'

export { QuorateMember } from '../../../src/worker/index.ts'

type Env = Parameters<typeof worker.fetch>[1]

/** The deployed binding. As on Cloudflare, it has to look up its own data center. */
export class QuorateBinding extends Binding {
  constructor(ctx: ExecutionContext, env: Env) {
    const distances = JSON.parse(env.QUORATE_RTT)
    const MEMBERS = delayedMembers(edgeEnv(env).MEMBERS, distances)
    super(ctx, { ...env, MEMBERS, QUORATE_TRACE_URL: emulatedTraceUrl(distances.caller) })
  }
}

export default {
  fetch: (request, env, ctx) => worker.fetch(request, edgeEnv(env), ctx),
} satisfies ExportedHandler<Env>
