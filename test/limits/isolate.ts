/** Constants shared by the worst-case memory calculation and the load test. */

/** Cloudflare's memory limit for one isolate. */
export const ISOLATE_BYTES = 128_000_000

/**
 * The live heap of an idle isolate: the code and the runtime.
 * test/integration/workerd/memory-load.test.ts checks that it is no larger.
 */
export const BASELINE_BYTES = 12 * 2 ** 20
