/** Result codes of applied log entries. These numbers are stored, so never reuse one. */
import { authResultToError } from '../../auth/index.ts'
import { Errors, type EtcdError } from '../../errors/index.ts'

export const Result = {
  Ok: 0,
  KeyNotFound: 1,
  LeaseNotFound: 2,
  LeaseExists: 3,
  LeaseTTLTooLarge: 4,
  Compacted: 5,
  FutureRevision: 6,
  RollbackTooLarge: 7,
  RollbackConflict: 8,
  CounterOutOfBounds: 9,
  CounterOverflow: 10,
  NotAnInteger: 11,
  NoSpace: 20,
  Corrupt: 21,
  // 100 to 199 are reserved for auth (src/auth/results.ts).
  /** This code and all higher codes are defined by the caller and passed to `Batch.skip`. */
  CallerDefined: 1000,
} as const
export type Result = (typeof Result)[keyof typeof Result]

/** Returns the error for a stored result code, or null for `Ok` and for caller-defined codes. */
export function resultToError(result: number): EtcdError | null {
  switch (result) {
    case Result.KeyNotFound:
      return Errors.keyNotFound()
    case Result.LeaseNotFound:
      return Errors.leaseNotFound()
    case Result.LeaseExists:
      return Errors.leaseExists()
    case Result.LeaseTTLTooLarge:
      return Errors.leaseTTLTooLarge()
    case Result.Compacted:
      return Errors.compacted()
    case Result.FutureRevision:
      return Errors.futureRevision()
    case Result.RollbackTooLarge:
      return Errors.rollbackTooLarge()
    case Result.RollbackConflict:
      return Errors.rollbackConflict()
    case Result.CounterOutOfBounds:
      return Errors.counterOutOfBounds()
    case Result.CounterOverflow:
      return Errors.counterOverflow()
    case Result.NotAnInteger:
      return Errors.notAnInteger()
    case Result.NoSpace:
      return Errors.noSpace()
    case Result.Corrupt:
      return Errors.corrupt()
    default:
      return authResultToError(result)
  }
}
