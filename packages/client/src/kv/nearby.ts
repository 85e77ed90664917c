/** Reads from the nearest member without a quorum, unless that member is behind or fails. */

import { isLoadShedding, toError } from '../base/errors.ts'
import { createDeadline, stopwatch } from '../base/time.ts'
import type { Input, Rpc } from '../base/wire.ts'
import type { ResponseHeader } from '../generated/messages.ts'
import { Txn } from '../generated/rpcs.ts'
import type { Caller, Context } from '../transport/caller.ts'

const { writes: _, ...readOnly } = Txn
/** A transaction that only reads. It is always safe to retry, and has no unknown outcome. */
export const ReadTxn: typeof Txn = readOnly

/** A point in a cluster's history. `cluster` is 0n before the client's first response. */
export interface Point {
  readonly cluster: bigint
  readonly revision: bigint
}

interface WithHeader {
  readonly header?: ResponseHeader
}

export function pointOf({ header }: WithHeader): Point {
  return { cluster: header?.cluster_id ?? 0n, revision: header?.revision ?? 0n }
}

/** A healthy member catches up within one round trip between regions, which is well below this. */
const PATIENCE_MS = 1000

/**
 * Reads at or after a point in history. If the nearest member cannot serve that within `patienceMs`
 * or half the timeout, the read is linearizable instead. That result can be from before the point,
 * but only if the cluster was restored. With a patience of 0, the read is always linearizable.
 */
export async function readNearby<Request, Response extends WithHeader>(
  caller: Caller,
  rpc: Rpc<Request, Response>,
  request: (serializable: boolean) => Input<Request>,
  { cluster, revision }: Point,
  options: Context & { readonly patienceMs?: number | undefined },
): Promise<{ readonly response: Response; readonly isLinearizable: boolean }> {
  const { patienceMs = PATIENCE_MS, timeout = caller.timeout, ...context } = options
  const age = stopwatch()
  if (patienceMs > 0) {
    const { signal, release } = createDeadline(patienceMs, context.signal)
    try {
      const nearby = { ...context, signal, timeout: timeout / 2, minRevision: revision }
      const response = await caller.call(rpc, request(true), nearby)
      // etcd ignores the minimum revision, and the revisions of another cluster are unrelated.
      const served = pointOf(response)
      if (served.revision >= revision && (cluster === 0n || served.cluster === cluster))
        return { response, isLinearizable: false }
    } catch (thrown) {
      // Even a rejection may be out of date, because the member's permissions can lag too.
      const error = toError(thrown)
      if (context.signal?.aborted || isLoadShedding(error) || error.reason === 'authFailed')
        throw error
    } finally {
      release()
    }
  }
  const response = await caller.call(rpc, request(false), { ...context, timeout: timeout - age() })
  return { response, isLinearizable: true }
}
