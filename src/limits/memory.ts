/** The memory of one isolate. docs/internals/memory.md explains how it adds up. */
import { KiB, MiB } from './units.ts'

/**
 * The budget for all memory in an isolate that grows with input, across the edge and its members.
 * Set `QUORATE_MEMORY_BUDGET_BYTES` to override it. If exceeded: stalled readers are evicted, and
 * calls wait or fail with `tooManyRequests`. Test: `test/limits/limits.test.ts`
 */
export const MEMORY_BUDGET_BYTES = 80 * MiB

/**
 * The default memory budget of `npm start` and `quorate etcd`. They are not limited to 128 MB, and
 * `npm start` runs three members in one isolate.
 */
export const SELF_HOSTED_MEMORY_BUDGET_BYTES = 256 * MiB

/** The smallest valid `QUORATE_MEMORY_BUDGET_BYTES`. It is large enough for a restore. */
export const MIN_MEMORY_BUDGET_BYTES = 56 * MiB

/** The memory charged for a pending call in addition to its request. */
export const CALL_OVERHEAD_BYTES = 8 * KiB

/** The memory charged for an idle member. */
export const MEMBER_OVERHEAD_BYTES = 256 * KiB

/**
 * The number of copies of a large response that memory is reserved for. One copy is for
 * the member. The other two are for the edge, so that an edge in the same isolate always has enough
 * memory to fetch the response.
 */
export const RESPONSE_COPIES = 3
