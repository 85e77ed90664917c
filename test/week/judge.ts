/** The record of a week, and the rules for the app's responses. Times are in milliseconds. */
import type { Page } from './app.ts'

/** How long a majority must have answered refreshes in time before no page may be stale. */
export const HEALTHY_MS = 10_000

export const VISITORS = ['busy', 'quiet', 'new'] as const
export type Visitor = (typeof VISITORS)[number]

export interface Span {
  readonly start: number
  end: number
}

export interface Visit extends Span {
  readonly visitor: Visitor
  readonly isolate: string
  /** The page, or a description of the failure. */
  readonly result: Page | string
}

/** A value that pages may show from `start`. From `settled`, they may show no earlier one. */
export interface Change {
  readonly value: Page[keyof Page]
  readonly start: number
  settled: number
}

export class History {
  readonly visits: Visit[] = []
  /** The intended changes of each part of the page, in order. Typos and attacks are not changes. */
  readonly changes: Record<keyof Page, Change[]> = { checkout: [], discount: [], currency: [] }
  /** For each member, the periods in which it answered every probe in time. */
  readonly answered = new Map<string, Span[]>()

  /** Reports whether a majority answered in time during the visit, and for 10 seconds before. */
  isHealthy(visit: Span): boolean {
    const covers = ({ start, end }: Span) => start <= visit.start - HEALTHY_MS && end >= visit.end
    const members = [...this.answered.values()]
    return members.filter((spans) => spans.some(covers)).length > members.length / 2
  }

  /** Returns the values that the visit may see, or undefined if it may see any. */
  allowed(visit: Span, part: keyof Page): Change['value'][] | undefined {
    const changes = this.changes[part]
    const last = changes.findLastIndex(({ settled }) => settled < visit.start)
    if (last < 0 || !this.isHealthy(visit)) return undefined
    const since = changes.slice(last).filter(({ start }) => start < visit.end)
    return [...new Set(since.map(({ value }) => value))]
  }

  /** Returns the pages since `start` that had to show this position of the kill switch. */
  judged(checkout: boolean, start = 0): Visit[] {
    return this.visits.filter(
      (visit) =>
        visit.start >= start &&
        typeof visit.result !== 'string' &&
        this.allowed(visit, 'checkout')?.join() === String(checkout),
    )
  }

  /** Returns the visits that break a rule, each with the reason. */
  violations(): { readonly visit: Visit; readonly reason: string }[] {
    return this.visits.flatMap((visit) => {
      const { result } = visit
      if (typeof result !== 'string') return this.#wrongParts(visit, result)
      return { visit, reason: `failed: ${result}` }
    })
  }

  #wrongParts(visit: Visit, page: Page) {
    return (['checkout', 'discount', 'currency'] as const).flatMap((part) => {
      const allowed = this.allowed(visit, part)
      if (allowed === undefined || allowed.includes(page[part])) return []
      return { visit, reason: `saw ${part}=${page[part]} instead of ${allowed.join(' or ')}` }
    })
  }
}
