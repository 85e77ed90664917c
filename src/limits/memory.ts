/** The memory of one isolate. docs/internals/memory.md explains how it adds up. */
import { KiB, MiB } from './units.ts'

/**
 * Bytes: everything in one isolate that grows with input, at the edge and in all its members,
 * unless `QUORATE_MEMORY_BUDGET_BYTES` sets another size.
 * Beyond it: stalled readers are evicted, and callers wait or get 503, 14 `quorate: too many
 * requests`.
 * Test: `test/limits/limits.test.ts`
 */
export const MEMORY_BUDGET_BYTES = 80 * MiB

/**
 * Bytes: the default budget of `npm start` and `quorate etcd`. They have no limit of 128 MB, and
 * `npm start` runs three members in one isolate.
 */
export const SELF_HOSTED_MEMORY_BUDGET_BYTES = 256 * MiB

/** Bytes: the smallest valid `QUORATE_MEMORY_BUDGET_BYTES`. A restore must fit into it. */
export const MIN_MEMORY_BUDGET_BYTES = 48 * MiB

/** Bytes: what a waiting call is charged in addition to its request. */
export const CALL_OVERHEAD_BYTES = 8 * KiB

/** Bytes: what an idle member is charged. */
export const MEMBER_OVERHEAD_BYTES = 256 * KiB

/**
 * Copies: of a large response that are reserved while it is built. The member keeps one. The edge
 * needs the other two, so an edge in the same isolate can always fetch the response.
 */
export const RESPONSE_COPIES = 3
