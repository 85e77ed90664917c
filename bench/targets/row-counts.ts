/** One member's row counts, as reported by counting.worker.ts. */
export interface RowCounts {
  readonly member: string
  /** A random ID that changes when the object restarts. The counts cover only this incarnation. */
  readonly incarnation: string
  readonly read: number
  readonly written: number
}
