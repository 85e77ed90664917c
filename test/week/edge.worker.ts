/** Quorate's Worker, for the app's process. Its members are those of a cluster in strict mode. */
import { edgeEnv } from '../../packages/server/src/cluster/separate.worker.ts'
import worker, { QuorateBinding as Binding, type Env } from '../../src/worker/index.ts'

export { QuorateMember } from '../../src/worker/index.ts'

export class QuorateBinding extends Binding {
  constructor(ctx: ExecutionContext, env: Env) {
    super(ctx, edgeEnv(env))
  }
}

export default {
  fetch: (request, env, ctx) => worker.fetch(request, edgeEnv(env), ctx),
} satisfies ExportedHandler<Env>
