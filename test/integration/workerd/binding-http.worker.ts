/** A deployment that forwards each request to the kind of binding that its `Via` header names. */
import { createQuorate } from '../../../src/worker/embedded.ts'
import type { Env } from '../../../src/worker/index.ts'

export { QuorateBinding, QuorateMember } from '../../../src/worker/embedded.ts'

export default {
  fetch(request: Request, env: Env & Record<'prefixed' | 'whole', Fetcher>): Promise<Response> {
    const quorate = createQuorate(env, { user: 'root', prefix: 'shop/' })
    const via = request.headers.get('via') as 'prefixed' | 'whole' | 'embedded' | null
    if (via === null) return quorate.fetch(request)
    return (via === 'embedded' ? quorate.binding : env[via]).fetch(request)
  },
}
