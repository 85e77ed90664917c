/** Serves `/metrics` from the member in the path, or else from the nearest member. */

import { Method } from '../context/contract.ts'
import type { RequestContext } from '../http/request-context.ts'
import { httpErrorResponse, textResponse } from '../http/response.ts'
import { callTarget, edgeCall, responseError } from '../service/members.ts'

export async function metrics<E>(context: RequestContext<E>): Promise<Response> {
  const call = edgeCall(Method.METRICS)
  const response = await callTarget(context, call)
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
