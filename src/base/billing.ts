/** Cloudflare's prices for Durable Objects. See docs/reference/pricing.md. */

export interface Usage {
  readonly requests: number
  readonly awakeSeconds: number
  readonly rowsRead: number
  readonly rowsWritten: number
}

/** Cloudflare bills every Durable Object for 128 MB of memory. */
export const GB = 0.128

/** The number of WebSocket messages that are billed as one request. */
export const MESSAGES_PER_REQUEST = 20

/** Prices in dollars per million units, for usage beyond what the paid plan includes. */
export const PRICES = { requests: 0.15, gbSeconds: 12.5, rowsRead: 0.001, rowsWritten: 1 } as const

export function costInDollars({ requests, awakeSeconds, rowsRead, rowsWritten }: Usage): number {
  return (
    (requests * PRICES.requests +
      awakeSeconds * GB * PRICES.gbSeconds +
      rowsRead * PRICES.rowsRead +
      rowsWritten * PRICES.rowsWritten) /
    1e6
  )
}

/** Builds a `Usage` by computing each of its fields. */
export function mapUsage(of: (key: keyof Usage) => number): Usage {
  return {
    requests: of('requests'),
    awakeSeconds: of('awakeSeconds'),
    rowsRead: of('rowsRead'),
    rowsWritten: of('rowsWritten'),
  }
}
