/** The failover loop that unary calls and watch streams share. */

import { pause } from '../transport/pause.ts'
import type { Caller } from './caller.ts'
import type { MemberAddress } from './member-addresses.ts'

/** The retry policy for a member that does not respond. */
export interface Retries {
  /** The maximum number of attempts on one member. */
  readonly triesAtOne: number
  /**
   * Returns the delay in milliseconds before retrying a member, which is usually just restarting.
   */
  readonly pauseMs: (losses: number) => number
}

/** Returns 20 ms after the first failure, and four times as long after each further one. */
export function backoffMs(losses: number): number {
  return 20 * 4 ** (losses - 1)
}

/** Limits how long failover continues. */
export interface TryTime {
  /** In milliseconds since the epoch. An attempt may extend it. */
  deadline: number
  readonly caller: Pick<Caller, 'signal'>
}

/** One attempt on one member. */
export interface Try {
  readonly address: MemberAddress
  /** The milliseconds left until the deadline. Always positive. */
  readonly left: number
  /** The number of members queued after this one. */
  readonly waiting: number
  /** The number of earlier attempts that this member did not respond to. */
  readonly losses: number
}

/**
 * Calls `attempt` for each address in order, and returns the first result. `attempt` can instead
 * return:
 *
 * - `'lost'` if the member did not respond. It is retried after all the others.
 * - `'next'` if the member returned an error that another member might not.
 *
 * Returns null if no member gave a result, the deadline passed, or the caller disconnected.
 */
export async function tryInTurn<T extends object>(
  addresses: readonly MemberAddress[],
  { triesAtOne, pauseMs }: Retries,
  time: TryTime,
  attempt: (one: Try) => Promise<T | 'lost' | 'next'>,
): Promise<T | null> {
  const queue = [...addresses]
  // Allocated on the first failure, because most calls have none.
  let lost: Map<MemberAddress, number> | null = null
  let tried = false
  for (let address = queue.shift(); address; address = queue.shift()) {
    const losses = lost?.get(address) ?? 0
    if (losses > 0) await pause(pauseMs(losses))
    const left = time.deadline - Date.now()
    if (left <= 0 || (tried && time.caller.signal?.aborted)) return null
    tried = true
    const result = await attempt({ address, left, waiting: queue.length, losses })
    if (result === 'next') continue
    if (result !== 'lost') return result
    lost ??= new Map()
    lost.set(address, losses + 1)
    if (losses + 1 < triesAtOne) queue.push(address)
  }
  return null
}
