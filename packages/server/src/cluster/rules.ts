/** The platform rules that `--strict` enforces. The starter and the Worker share this module. */

/** Cloudflare's limits and delays, as one workerd process applies them. */
export interface Rules {
  /** How long a write takes to become durable. An object's output is held until then. */
  readonly commitMs: number
  /** How long an object takes to start. */
  readonly coldStartMs: number
  /** How late an alarm fires. */
  readonly alarmDelayMs: number
  /** The requests per second that one object accepts. Further requests fail with `overloaded`. */
  readonly requestsPerSecond: number
  /** The calls to objects that one request to the edge may make. */
  readonly subrequests: number
  /** The size beyond which an object's database cannot grow. SQLite then throws SQLITE_FULL. */
  readonly databaseBytes: number
  /** The total size of the values bound to one statement, which stands in for the row size. */
  readonly rowBytes: number
  /** The live memory above which an isolate is replaced. */
  readonly memoryBytes: number
}

/**
 * The limits are from Cloudflare's documentation. The delays are estimates, because Cloudflare
 * publishes none.
 */
export const PRODUCTION_RULES: Rules = {
  commitMs: 12,
  coldStartMs: 300,
  alarmDelayMs: 100,
  requestsPerSecond: 1000,
  subrequests: 1000,
  databaseBytes: 10e9,
  rowBytes: 2e6,
  memoryBytes: 128 * 2 ** 20,
}

/** The faults that the starter sends to one process. */
export interface ProcessFaults {
  /** Increases with each change, so that a delayed message cannot undo a newer one. */
  readonly version: number
  /** The processes that are partitioned from all others. */
  readonly partitioned: readonly string[]
  /** Applied only in strict mode. */
  readonly rules: Rules
}
