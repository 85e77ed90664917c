/**
 * Limits how often an isolate resends calls to members that did not respond. Each cluster has its
 * own token bucket: a retry takes one token, and a response returns a fraction of one.
 *
 * Unlike in gRPC's retry throttling, an empty bucket stops retries only after a grace period. A
 * deploy fails any number of concurrent calls at once, and all of them must be able to retry.
 */
import { TokenBucket } from '../../base/token-bucket.ts'
import { RETRY_BUDGET, RETRY_GRACE_MS, RETRY_REFILL } from '../../limits.ts'
import { remember } from './remember.ts'

/** A bucket is full again if no call has needed a retry for this many milliseconds. */
const FORGET_MS = 10_000

class Bucket extends TokenBucket {
  /** When a retry first found no token, or null if that has not happened since it was full. */
  emptySince: number | null = null
}

/** The buckets that are not full, by cluster key. */
const buckets = new Map<string, Bucket>()

/** Charges a retry to the cluster's budget. Returns false if the retry must not be sent. */
export function tryRetry(clusterKey: string): boolean {
  const now = Date.now()
  let bucket = buckets.get(clusterKey)
  if (bucket === undefined || Math.abs(now - bucket.refilledAt) > FORGET_MS) {
    bucket = new Bucket(RETRY_BUDGET, 0, now)
    remember(buckets, clusterKey, bucket)
  }
  if (bucket.refill(now).tryTake()) return true
  bucket.emptySince ??= now
  return now - bucket.emptySince < RETRY_GRACE_MS
}

/** Refills the cluster's budget after one of its members has responded to a call. */
export function refillRetries(clusterKey: string): void {
  const bucket = buckets.get(clusterKey)
  if (bucket === undefined) return
  bucket.refund(RETRY_REFILL)
  if (bucket.tokens >= RETRY_BUDGET) buckets.delete(clusterKey)
}
