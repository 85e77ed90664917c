/** A deployment that forwards each request to the kind of binding that its `Via` header names. */
import worker, { type Env } from '../../../src/worker/index.ts'

export { QuorateBinding, QuorateMember } from '../../../src/worker/index.ts'

export default {
  fetch(
    request: Request,
    env: Env & Record<'prefixed' | 'whole', Fetcher>,
    ctx: ExecutionContext,
  ): Promise<Response> {
    const via = request.headers.get('via') as 'prefixed' | 'whole' | null
    return via === null ? worker.fetch(request, env, ctx) : env[via].fetch(request)
  },
}
