/** Serves `/metrics` from the member in the path, or else from the nearest member. */

import { PROPOSAL_TIMEOUT_MS } from '../../limits.ts'
import { Method } from '../context/contract.ts'
import type { RequestContext } from '../http/request-context.ts'
import { httpErrorResponse, textResponse } from '../http/response.ts'
import { callMember, responseError } from '../service/members.ts'

export async function metrics<E>(context: RequestContext<E>): Promise<Response> {
  const call = {
    method: Method.METRICS,
    body: new Uint8Array(0),
    timeoutMs: PROPOSAL_TIMEOUT_MS,
    minRevision: 0,
  }
  const response = await callMember(context.ports.client(context.target, context), call, false)
  const error = responseError(response)
  if (error !== null) return httpErrorResponse(error)
  const memberMetrics = new TextDecoder().decode(response.body ?? new Uint8Array(0))
  return textResponse(memberMetrics + (await processMetrics(context.env as ProcessEnv)))
}

interface ProcessEnv {
  /** Serves the `process_*` metrics under `npm start` and `quorate etcd`. Absent on Cloudflare. */
  readonly PROCESS_METRICS?: { fetch(url: string): Promise<Response> }
}

async function processMetrics({ PROCESS_METRICS: launcher }: ProcessEnv): Promise<string> {
  try {
    return (await (await launcher?.fetch('http://starter/'))?.text()) ?? ''
  } catch {
    // The member's metrics are still worth returning.
    return ''
  }
}
