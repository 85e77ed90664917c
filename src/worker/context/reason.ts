/** Errors in a member's response. */
import { Code, EtcdError, type Reason, reasonNamed } from '../../errors.ts'
import type { Answer } from './contract.ts'

/** Returns the reason of a member's error, or null if the response has none. */
export function reasonOf({ reason }: Answer): Reason | null {
  return reasonNamed(reason)
}

/** Returns the error that a member's response carries. */
export function errorOfRefusal(answer: Answer): EtcdError {
  return new EtcdError(
    (answer.code ?? Code.Unknown) as Code,
    answer.message ?? '',
    reasonOf(answer),
  )
}
