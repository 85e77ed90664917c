/** `/metrics` of the member that the caller names, or of the nearest. */

import { PROPOSAL_TIMEOUT_MS } from '../../limits.ts'
import { Method } from '../context/contract.ts'
import { errorAnswer, textAnswer } from '../http/answer.ts'
import type { RequestContext } from '../http/request-context.ts'
import { callMember, errorOf } from '../service/members.ts'

export async function metrics<E>(context: RequestContext<E>): Promise<Response> {
  const call = {
    method: Method.METRICS,
    body: new Uint8Array(0),
    timeoutMs: PROPOSAL_TIMEOUT_MS,
    minRevision: 0,
  }
  const answer = await callMember(context.ports.client(context.target, context), call, false)
  const error = errorOf(answer)
  if (error !== null) return errorAnswer(error)
  const own = new TextDecoder().decode(answer.body ?? new Uint8Array(0))
  return textAnswer(own + (await processMetrics(context.env as ProcessEnv)))
}

interface ProcessEnv {
  /** Serves the `process_*` metrics under `npm start` and `quorate etcd`. Absent on Cloudflare. */
  readonly PROCESS_METRICS?: { fetch(url: string): Promise<Response> }
}

async function processMetrics({ PROCESS_METRICS: starter }: ProcessEnv): Promise<string> {
  try {
    return (await (await starter?.fetch('http://starter/'))?.text()) ?? ''
  } catch {
    // The member's metrics are still worth returning.
    return ''
  }
}
