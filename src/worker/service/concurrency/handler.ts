/** The logic that all unary lock and election RPCs share. */

import { toEtcdError } from '../../logging/log.ts'
import type { UnaryResponse } from '../responses.ts'
import type { RunningCall } from '../running-call.ts'
import { ConcurrencyClient } from './client.ts'

/** Implements one RPC with calls to the cluster. Returns the response in protobuf. */
type Recipe = (client: ConcurrencyClient, request: Uint8Array) => Promise<Uint8Array>

/**
 * Creates a handler from a recipe. If the call fails, or its response is not delivered, the handler
 * removes the caller from the queue that the recipe has joined.
 */
export function withClient(
  recipe: Recipe,
): (request: Uint8Array, call: RunningCall) => Promise<UnaryResponse> {
  return async (request, call) => {
    const { waitUntil, trace } = call.context
    const client = new ConcurrencyClient(call)
    const running = recipe(client, request)
    const settle = (delivered: boolean): void => {
      // Wait for the recipe first. It may still be joining the queue, and its position cannot be
      // released until it is known.
      const settled = running.catch(() => {}).then(() => client.settle(delivered))
      waitUntil(settled.catch((e: unknown) => void toEtcdError(e, trace)))
    }
    try {
      const aborted = new Promise<never>((_, reject) => call.onAbort(reject))
      const message = await Promise.race([running, aborted])
      call.signal.throwIfAborted()
      if (client.needsRelease) return { message, onDelivery: settle }
      settle(true)
      return { message }
    } catch (e) {
      settle(false)
      throw e
    } finally {
      client.close()
    }
  }
}
