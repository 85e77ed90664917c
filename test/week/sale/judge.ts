/** The rules for what the sale's visitors see. Times are in milliseconds. */
import { type Hall, WRANGLER } from '../../harness/tickets.ts'
import type { Span } from '../judge.ts'
import type { Line } from '../run.ts'

export const { SEATS, TICKETS } = WRANGLER.vars
/** Shorter than the example's setting, so that many reservations end during faults. */
export const HOLD_MS = 10_000
/** A majority counts as available while linearizable reads finish at most this far apart. */
const IN_TIME_MS = 2000
/** The documented 5 seconds, plus the time to commit the expiry. */
const MAX_LATE_MS = 5000 + IN_TIME_MS
/** Allows for the difference between this process's monotonic clock and the members' clocks. */
const MAX_EARLY_MS = 250

export type Rule =
  | 'sold twice'
  | 'lost sale'
  | 'wrong stock'
  | 'early expiry'
  | 'late expiry'
  | 'stale page'

/** It spans all of the buyer's attempts, so its TTL has started within the span. */
export interface Reservation extends Span {
  readonly seat: number
  readonly buyer: string
}

export function soldSeats({ seats }: Hall): number[] {
  return seats.flatMap((state, i) => (state === 'sold' || state === 'bought' ? [i + 1] : []))
}

export class Judge {
  readonly violations: (Line & { readonly rule: Rule })[] = []
  /** The confirmed sales, by seat. */
  readonly sales = new Map<number, { readonly buyer: string; readonly at: number }>()
  /** The last confirmed reservation of each seat. */
  readonly reservations = new Map<number, Reservation>()
  /** The earliest sign of an expiry, and the latest of a reservation, after their due times. */
  readonly ends = { earliest: Infinity, latest: 0 }
  readonly #now: () => number

  constructor(now: () => number) {
    this.#now = now
  }

  report(rule: Rule, text: string): void {
    this.violations.push({ rule, at: this.#now(), text: `${rule}: ${text}` })
  }

  reserved(reservation: Reservation): void {
    const other = this.reservations.get(reservation.seat)
    // Responses can overtake each other, but one of the two must have ended.
    if (other) this.ended(other.start < reservation.start ? other : reservation)
    this.reservations.set(reservation.seat, reservation)
  }

  ended({ seat, buyer, start }: Reservation): void {
    const age = Math.round(this.#now() - start)
    this.ends.earliest = Math.min(this.ends.earliest, age - HOLD_MS)
    if (age < HOLD_MS - MAX_EARLY_MS)
      this.report('early expiry', `${buyer} lost seat ${seat} within ${age} ms`)
  }

  /** Judges the consecutive reads that have shown the reservation so far. */
  stillReserved({ seat, buyer, end }: Reservation, reads: readonly Span[]): void {
    const since = reads.findLast(
      (read, i) => read.end - (reads[i - 1]?.end ?? -Infinity) > IN_TIME_MS,
    )
    const last = reads.at(-1)
    if (!since || !last) return
    const late = Math.round(last.start - Math.max(end + HOLD_MS, since.end))
    this.ends.latest = Math.max(this.ends.latest, late)
    if (late > MAX_LATE_MS)
      this.report('late expiry', `${buyer} kept seat ${seat} for ${late} ms more, with a majority`)
  }

  bought({ seat, buyer }: Reservation): void {
    const first = this.sales.get(seat)?.buyer
    if (first === undefined) this.sales.set(seat, { buyer, at: this.#now() })
    else if (first !== buyer) this.report('sold twice', `seat ${seat} to ${first} and ${buyer}`)
  }

  /** Judges a hall from a request that started at `start`. */
  saw(who: string, hall: Hall, start: number): void {
    const sold = soldSeats(hall)
    if (hall.left < 0 || hall.left + sold.length !== TICKETS)
      this.report('wrong stock', `${who} saw ${sold.length} sold and ${hall.left} left`)
    const confirmed = [...this.sales].filter(([, { at }]) => at < start).map(([seat]) => seat)
    this.keeps(`the hall of ${who}`, confirmed, sold)
  }

  keeps(what: string, before: readonly number[], after: readonly number[]): void {
    const lost = before.find((seat) => !after.includes(seat))
    if (lost) this.report('lost sale', `seat ${lost} is missing from ${what}`)
  }

  /** Every buyer has a definite response by now, and one was "Sold out". */
  closed(): void {
    if (this.sales.size !== TICKETS)
      this.report('wrong stock', `sold out after ${this.sales.size} confirmed sales`)
  }
}
