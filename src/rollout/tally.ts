/** The counts of one step of a rollout. */
import { textOf } from '../base/bytes.ts'
import { MAX_ROLLOUT_ROUTES } from '../limits.ts'
import { mean } from './statistics.ts'
import type { Figures, GroupFigures, Report } from './types.ts'
import { type Samples, UserTable } from './users.ts'

/** Change it with the layout. After an upgrade or a rollback, the member then counts from zero. */
const FORMAT = 4
const REJECTION_BYTES = 200
/** Routes whose names start with the same bytes are counted as one. */
const ROUTE_NAME_BYTES = 80
/** All tables must fit into MAX_TALLY_BYTES, and leave some of it for the objects around them. */
const LARGE_TABLE_BYTES = 24 * 1024
const SMALL_TABLE_BYTES = 3.5 * 1024
/** A user's further requests are ignored, so that no counter overflows. */
const MAX_REQUESTS = 100_000
/** How long a request counts toward the current rate: the time constant of its decay. */
const RATE_MS = 30_000

/** The numbers at the start of the buffer. */
const HEAD = {
  checksum: 0,
  untriedFields: 1,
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
const ROUTES_BYTES = MAX_ROLLOUT_ROUTES * (ROUTE_NAME_BYTES + SMALL_TABLE_BYTES)
const BYTES =
  HEAD_BYTES + REJECTION_BYTES + 2 * LARGE_TABLE_BYTES + SMALL_TABLE_BYTES + ROUTES_BYTES

/** A user's counters in the table of traffic. */
const [STARTED, ENDED] = [0, 1]
/** A user's counters in a table of outcomes. */
const [REQUESTS, ERRORS, CLIENT_ERRORS, REDIRECTS, SLOWNESS] = [0, 1, 2, 3, 4]

/** Longer durations count as this long, in milliseconds. */
const MAX_DURATION_MS = 30_000
const REQUESTS_RANGE = Math.log(MAX_REQUESTS)

/**
 * The measure `quietness` falls with the logarithm of a user's requests. Returns how much it rises
 * if the user sends `factor` times fewer.
 */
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
  requests: (row: Uint32Array, at: number) => get(row, at + REQUESTS),
  errors: (row: Uint32Array, at: number) => get(row, at + ERRORS) / get(row, at + REQUESTS),
  clientErrors: (row: Uint32Array, at: number) =>
    get(row, at + CLIENT_ERRORS) / get(row, at + REQUESTS),
  redirects: (row: Uint32Array, at: number) => get(row, at + REDIRECTS) / get(row, at + REQUESTS),
  // Failures are not timed. They are often fast, which would make a repair look slow.
  slowness: (row: Uint32Array, at: number) =>
    get(row, at + SLOWNESS) /
    (MAX_DURATION_MS *
      (get(row, at + REQUESTS) - get(row, at + ERRORS) - get(row, at + CLIENT_ERRORS))),
}

export type Traffic = Readonly<Record<keyof typeof TRAFFIC, Samples>>
export type Outcomes = Readonly<Record<keyof typeof OUTCOMES, Samples>>

type OutcomeTable = UserTable<keyof Outcomes>

/** All its state is in one buffer of a fixed size, which the member stores as it is. */
export class Tally {
  readonly #bytes: Uint8Array
  /** A bit for each changed field. */
  readonly #changedFields: number
  readonly #head: Float64Array
  readonly #rejection: Uint8Array
  readonly #traffic: UserTable<keyof Traffic>
  readonly #outcomes: OutcomeTable
  readonly #allOutcomes: OutcomeTable
  /** In the order of their first reports. The unused ones have no name. */
  readonly #routes: { name: string; readonly stored: Uint8Array; readonly table: OutcomeTable }[]

  /** It starts empty if the `encoded` counts are damaged, or have another release's layout. */
  constructor(fieldCount: number, encoded?: Uint8Array) {
    this.#changedFields = 2 ** fieldCount - 1
    this.#bytes = new Uint8Array(BYTES)
    this.#head = new Float64Array(this.#bytes.buffer, 0, HEAD_BYTES / 8)
    if (encoded?.length === BYTES) {
      this.#bytes.set(encoded)
      if (this.#get(HEAD.checksum) !== this.#checksum()) this.#bytes.fill(0)
    }
    let end = HEAD_BYTES
    const take = (bytes: number): Uint8Array => {
      end += bytes
      return this.#bytes.subarray(end - bytes, end)
    }
    const outcomeTable = (bytes: number) => new UserTable(take(bytes), 5, OUTCOMES)
    this.#rejection = take(REJECTION_BYTES)
    this.#traffic = new UserTable(take(LARGE_TABLE_BYTES), 2, TRAFFIC)
    this.#outcomes = outcomeTable(LARGE_TABLE_BYTES)
    this.#allOutcomes = outcomeTable(SMALL_TABLE_BYTES)
    this.#routes = Array.from({ length: MAX_ROLLOUT_ROUTES }, () => {
      const stored = take(ROUTE_NAME_BYTES)
      return { name: readText(stored), stored, table: outcomeTable(SMALL_TABLE_BYTES) }
    })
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

  /** A bit for each changed field that some request could not try. */
  get untriedFields(): number {
    return this.#get(HEAD.untriedFields)
  }

  /** The first rejection of a trial value, and whether a second user's request had one too. */
  get rejection(): { readonly text: string; readonly isConfirmed: boolean } | undefined {
    const users = this.#get(HEAD.rejectedUsers)
    return users > 0 ? { text: readText(this.#rejection), isConfirmed: users > 1 } : undefined
  }

  get traffic(): Traffic {
    return this.#traffic.samples()
  }

  /** The requests that could try the whole change. Only they can get it promoted. */
  get outcomes(): Outcomes {
    return this.#outcomes.samples()
  }

  /** The same requests, for each route that has a table. */
  get routes(): { readonly name: string; readonly outcomes: Outcomes }[] {
    return this.#routes.flatMap(({ name, table }) =>
      name ? { name, outcomes: table.samples() } : [],
    )
  }

  /** Also includes the requests that could try only a part of the change, which can do harm too. */
  get allOutcomes(): Outcomes {
    return this.#allOutcomes.samples()
  }

  get figures(): Figures {
    const { errors, clientErrors, redirects, slowness } = this.outcomes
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
    this.#count(this.#allOutcomes, user, report)
    const untried = this.#changedFields & ~report.fields
    this.#head[HEAD.untriedFields] = this.untriedFields | untried
    if (untried !== 0) return
    this.#count(this.#outcomes, user, report)
    const table = report.route && this.#tableOf(report.route)
    if (table) this.#count(table, user, report)
  }

  /** Returns a route's table, or undefined if other routes have taken them all. */
  #tableOf(reported: string): OutcomeTable | undefined {
    const known = this.#routes.find(({ name }) => name === reported)
    if (known) return known.table
    const name = readText(writeText(new Uint8Array(ROUTE_NAME_BYTES), reported))
    const route = this.#routes.find((other) => other.name === name || other.name === '')
    if (route === undefined) return undefined
    route.name = name
    writeText(route.stored, name)
    return route.table
  }

  #start(isTrial: boolean, now: number): void {
    this.#increment(isTrial ? HEAD.trialRequests : HEAD.controlRequests)
    if (isTrial) return
    this.#head[HEAD.recentRequests] = this.#recentRequests(now) + 1
    this.#head[HEAD.controlAt] = now
  }

  #count(table: OutcomeTable, user: number, { isTrial, outcome, durationMs }: Report): void {
    const at = table.find(user, isTrial)
    if (at < 0 || get(table.rows, at + REQUESTS) >= MAX_REQUESTS) return
    const { rows } = table
    rows[at + REQUESTS] = get(rows, at + REQUESTS) + 1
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
    writeText(this.#rejection, text)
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

/** Stores as much of a reported text as fits. Terminals show it, so it must be printable. */
function writeText(memory: Uint8Array, text: string): Uint8Array {
  new TextEncoder().encodeInto(text.slice(0, memory.length).replace(/\p{C}/gu, ' '), memory)
  return memory
}

function readText(memory: Uint8Array): string {
  return textOf(memory).replaceAll('\0', '')
}
