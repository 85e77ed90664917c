import { Errors } from '../../errors/index.ts'
import { RESERVATION_TOUCH_MS, RESPONSE_WAIT_MS } from '../../limits.ts'
import type { AccountBudget } from './long-response.ts'

/**
 * Reserves a fixed amount for a long operation, such as a backup, and returns the function that
 * releases it. `margin` more bytes must fit, for the responses that the operation will wait for.
 * Throws an EtcdError if the memory does not become available in time.
 */
export async function holdMemory(
  { memory, account }: AccountBudget,
  bytes: number,
  margin = 0,
): Promise<() => void> {
  const reservation = memory.open(account)
  if (!(await reservation.waitResize(bytes + margin, Date.now() + RESPONSE_WAIT_MS)))
    throw Errors.tooManyRequests()
  reservation.resize(bytes)
  const touching = setInterval(() => reservation.touch(), RESERVATION_TOUCH_MS)
  return () => {
    clearInterval(touching)
    reservation.release()
  }
}
