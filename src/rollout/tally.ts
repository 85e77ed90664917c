/** The counts of one step of a rollout. */
import { invariant } from '../base/invariant.ts'
import { MAX_TALLY_BYTES } from '../limits.ts'
import { mean } from './statistics.ts'
import type { Figures, GroupFigures, Report } from './types.ts'
import { type Samples, UserTable } from './users.ts'

/** Change it with the layout, so that a new release drops the counts of an old one. */
const FORMAT = 3
const REJECTION_BYTES = 200
/** The size of a table, unless there are too many fields. It has 1,000 or 600 rows. */
const TABLE_BYTES = 24 * 1024
/** The memory left for the objects that point into the buffer. */
const OVERHEAD_BYTES = 16 * 1024
/** A user's further requests are ignored, so that no counter overflows. */
const MAX_REQUESTS = 100_000
/** How long a request counts toward the current rate: the time constant of its decay. */
const RATE_MS = 30_000

/** The numbers at the start of the buffer. */
const HEAD = {
  checksum: 0,
  fields: 1,
  firstAt: 2,
  controlAt: 3,
  recentRequests: 4,
  trialRequests: 5,
  controlRequests: 6,
  anonymous: 7,
  denied: 8,
  rejectedUsers: 9,
  rejectedUser: 10,
  reports: 11,
}
const HEAD_BYTES = 8 * Object.keys(HEAD).length

/** The counters of a user's requests, whatever they read. */
const [STARTED, ENDED] = [0, 1]
/** The counters of a user's requests that read a field. */
const [READS, ERRORS, CLIENT_ERRORS, REDIRECTS, SLOWNESS] = [0, 1, 2, 3, 4]

/** Longer durations count as this long, in milliseconds. */
const MAX_DURATION_MS = 30_000
const REQUESTS_RANGE = Math.log(MAX_REQUESTS)

/** Returns the rise in the measure `quietness` if users send `factor` times fewer requests. */
export const quieterBy = (factor: number): number => Math.log(factor) / REQUESTS_RANGE
/** The measure `slowness` is a mean duration, as a share of the longest. */
export const slownessOf = (ms: number): number => ms / MAX_DURATION_MS
export const millisecondsOf = (slowness: number): number => Math.round(slowness * MAX_DURATION_MS)

const get = (row: Uint32Array, at: number): number => row[at] ?? 0
const requestsOf = (row: Uint32Array, at: number): number =>
  Math.max(get(row, at + STARTED), get(row, at + ENDED))

/** Except for `requests`, each measure is from 0 to 1, and higher is worse. */
const TRAFFIC = {
  requests: requestsOf,
  unfinished: (row: Uint32Array, at: number) => 1 - get(row, at + ENDED) / requestsOf(row, at),
  quietness: (row: Uint32Array, at: number) => 1 - quieterBy(requestsOf(row, at)),
}
const OUTCOMES = {
  requests: (row: Uint32Array, at: number) => get(row, at + READS),
  errors: (row: Uint32Array, at: number) => get(row, at + ERRORS) / get(row, at + READS),
  clientErrors: (row: Uint32Array, at: number) =>
    get(row, at + CLIENT_ERRORS) / get(row, at + READS),
  redirects: (row: Uint32Array, at: number) => get(row, at + REDIRECTS) / get(row, at + READS),
  // Failures are not timed. They are often fast, which would make a repair look slow.
  slowness: (row: Uint32Array, at: number) =>
    get(row, at + SLOWNESS) /
    (MAX_DURATION_MS *
      (get(row, at + READS) - get(row, at + ERRORS) - get(row, at + CLIENT_ERRORS))),
}

export type Traffic = Readonly<Record<keyof typeof TRAFFIC, Samples>>
export type Outcomes = Readonly<Record<keyof typeof OUTCOMES, Samples>>

/** All its state is in one buffer, whose size depends only on the number of fields. */
export class Tally {
  readonly #bytes: Uint8Array
  readonly #head: Float64Array
  readonly #rejection: Uint8Array
  readonly #traffic: UserTable<keyof Traffic>
  /** One table for each field. If there are several, a last one is for any of them. */
  readonly #outcomes: readonly UserTable<keyof Outcomes>[]

  constructor(fieldCount: number) {
    const tables = fieldCount > 1 ? fieldCount + 1 : 1
    const trafficAt = HEAD_BYTES + REJECTION_BYTES
    const outcomesAt = trafficAt + TABLE_BYTES
    const available = MAX_TALLY_BYTES - OVERHEAD_BYTES - outcomesAt
    const size = Math.min(TABLE_BYTES, 8 * Math.floor(available / tables / 8))
    this.#bytes = new Uint8Array(outcomesAt + tables * size)
    this.#head = new Float64Array(this.#bytes.buffer, 0, HEAD_BYTES / 8)
    this.#head[HEAD.fields] = fieldCount
    this.#rejection = this.#bytes.subarray(HEAD_BYTES, trafficAt)
    this.#traffic = new UserTable(this.#bytes.subarray(trafficAt, outcomesAt), 2, TRAFFIC)
    this.#outcomes = Array.from({ length: tables }, (_, i) => {
      const at = outcomesAt + i * size
      return new UserTable(this.#bytes.subarray(at, at + size), 5, OUTCOMES)
    })
  }

  /** Returns an empty tally if the bytes are damaged, or are for another number of fields. */
  static decode(bytes: Uint8Array, fieldCount: number): Tally {
    const tally = new Tally(fieldCount)
    if (bytes.length !== tally.#bytes.length) return tally
    tally.#bytes.set(bytes)
    const isIntact =
      tally.#get(HEAD.checksum) === tally.#checksum() && tally.#get(HEAD.fields) === fieldCount
    return isIntact ? tally : new Tally(fieldCount)
  }

  encode(): Uint8Array {
    this.#head[HEAD.checksum] = this.#checksum()
    return this.#bytes.slice()
  }

  get isEmpty(): boolean {
    return this.#get(HEAD.reports) + this.anonymous + this.denied === 0
  }

  /** When the first report about a user arrived. */
  get firstAt(): number | undefined {
    return this.#get(HEAD.reports) > 0 ? this.#get(HEAD.firstAt) : undefined
  }

  /** When the last request of the control group was reported. */
  get controlAt(): number {
    return this.#get(HEAD.controlAt)
  }

  /** The time from the first report to the last request of the control group. */
  get spanMs(): number {
    return Math.max(0, this.controlAt - this.#get(HEAD.firstAt))
  }

  /** The requests that have started, including those of users who no longer count. */
  get requests(): { readonly trial: number; readonly control: number } {
    return { trial: this.#get(HEAD.trialRequests), control: this.#get(HEAD.controlRequests) }
  }

  get anonymous(): number {
    return this.#get(HEAD.anonymous)
  }

  get denied(): number {
    return this.#get(HEAD.denied)
  }

  /** The first rejection of the candidate, and whether a second user's request had one too. */
  get rejection(): { readonly text: string; readonly isConfirmed: boolean } | undefined {
    const users = this.#get(HEAD.rejectedUsers)
    if (users === 0) return undefined
    const text = new TextDecoder().decode(this.#rejection).replaceAll('\0', '')
    return { text, isConfirmed: users > 1 }
  }

  get traffic(): Traffic {
    return this.#traffic.samples()
  }

  /** Returns the outcomes of the requests that read a field, by default any changed one. */
  outcomes(field = this.#outcomes.length - 1): Outcomes {
    const table = this.#outcomes[field]
    invariant(table !== undefined, 'the tally has a table for each field')
    return table.samples()
  }

  get figures(): Figures {
    const { errors, clientErrors, redirects, slowness } = this.outcomes()
    const of = (group: keyof Figures): GroupFigures => ({
      users: errors[group].users,
      errorPpm: Math.round(1e6 * mean(errors[group])),
      clientErrorPpm: Math.round(1e6 * mean(clientErrors[group])),
      redirectPpm: Math.round(1e6 * mean(redirects[group])),
      latencyMs: millisecondsOf(mean(slowness[group])),
    })
    return { trial: of('trial'), control: of('control') }
  }

  /** Returns the control group's recent requests per second, as far as they are reported. */
  controlRate(now: number): number {
    const ms = Math.max(1000, now - (this.firstAt ?? now))
    return (1000 * this.#recentRequests(now)) / (RATE_MS * -Math.expm1(-ms / RATE_MS))
  }

  add(report: Report, now: number): void {
    const { outcome, isTrial, rejection } = report
    if (outcome === 'anonymous' || outcome === 'denied') {
      this.#increment(HEAD[outcome])
      return
    }
    const user = report.user >>> 0
    if (this.#increment(HEAD.reports) === 1) this.#head[HEAD.firstAt] = now
    if (rejection !== undefined) this.#reject(user, rejection)
    if (outcome === 'started') this.#start(isTrial, now)
    const { rows } = this.#traffic
    const at = this.#traffic.find(user, isTrial)
    const counter = at + (outcome === 'started' ? STARTED : ENDED)
    if (at >= 0 && get(rows, counter) < MAX_REQUESTS) rows[counter] = get(rows, counter) + 1
    if (outcome === 'started') return
    const fields = this.#get(HEAD.fields)
    let hasRead = false
    for (let field = 0; field < fields; field++) {
      if ((report.fieldsRead & (1 << field)) === 0) continue
      this.#count(field, user, report)
      hasRead = true
    }
    if (hasRead && fields > 1) this.#count(fields, user, report)
  }

  #start(isTrial: boolean, now: number): void {
    this.#increment(isTrial ? HEAD.trialRequests : HEAD.controlRequests)
    if (isTrial) return
    this.#head[HEAD.recentRequests] = this.#recentRequests(now) + 1
    this.#head[HEAD.controlAt] = now
  }

  #count(index: number, user: number, { isTrial, outcome, durationMs }: Report): void {
    const table = this.#outcomes[index]
    const at = table?.find(user, isTrial) ?? -1
    if (!table || at < 0 || get(table.rows, at + READS) >= MAX_REQUESTS) return
    const { rows } = table
    rows[at + READS] = get(rows, at + READS) + 1
    if (outcome === 'error') rows[at + ERRORS] = get(rows, at + ERRORS) + 1
    else if (outcome === 'clientError') rows[at + CLIENT_ERRORS] = get(rows, at + CLIENT_ERRORS) + 1
    else {
      if (outcome === 'redirect') rows[at + REDIRECTS] = get(rows, at + REDIRECTS) + 1
      const ms = durationMs > 0 ? Math.min(MAX_DURATION_MS, Math.round(durationMs)) : 0
      rows[at + SLOWNESS] = get(rows, at + SLOWNESS) + ms
    }
  }

  #reject(user: number, text: string): void {
    if (this.#get(HEAD.rejectedUsers) > 0) {
      if (user !== this.#get(HEAD.rejectedUser)) this.#head[HEAD.rejectedUsers] = 2
      return
    }
    this.#head[HEAD.rejectedUsers] = 1
    this.#head[HEAD.rejectedUser] = user
    // The text ends up in terminals, so it must have no control characters.
    const printable = text.slice(0, REJECTION_BYTES).replace(/\p{C}/gu, ' ')
    new TextEncoder().encodeInto(printable, this.#rejection)
  }

  #recentRequests(now: number): number {
    return this.#get(HEAD.recentRequests) * Math.exp(-Math.max(0, now - this.controlAt) / RATE_MS)
  }

  #get(index: number): number {
    return this.#head[index] ?? 0
  }

  #increment(index: number): number {
    const value = this.#get(index) + 1
    this.#head[index] = value
    return value
  }

  /** FNV-1a, by words, of everything after the checksum itself. */
  #checksum(): number {
    let hash = FORMAT
    for (const word of new Uint32Array(this.#bytes.buffer, 8))
      hash = Math.imul(hash ^ word, 0x01000193)
    return hash
  }
}
