import { Errors } from '../../errors.ts'
import { RESERVATION_TOUCH_MS, RESPONSE_WAIT_MS } from '../../limits.ts'
import type { Account } from './long-response.ts'

/**
 * Reserves a fixed amount for a long operation, such as a backup, and returns the function that
 * releases it. Throws an EtcdError if the memory does not become available in time.
 */
export async function holdMemory({ memory, owner }: Account, bytes: number): Promise<() => void> {
  const reservation = memory.open(owner)
  if (!(await reservation.waitResize(bytes, Date.now() + RESPONSE_WAIT_MS)))
    throw Errors.tooManyRequests()
  const touching = setInterval(() => reservation.touch(), RESERVATION_TOUCH_MS)
  return () => {
    clearInterval(touching)
    reservation.release()
  }
}
