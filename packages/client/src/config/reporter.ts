/**
 * Sends a reader's reports. Their limits apply to the whole isolate, because an app may create a
 * client for each request.
 */
import { waitUntil } from '#wait-until'
import { toBytes, toText } from '../base/keys.ts'
import { stopwatch } from '../base/time.ts'
import type { Input } from '../base/wire.ts'
import { resettable } from '../cache/reset.ts'
import type { Rejection, ReportRolloutRequest } from '../generated/messages.ts'
import { ReportRollout } from '../generated/rpcs.ts'
import type { ConfigIssue } from './types.ts'
import type { ConfigTarget } from './writer.ts'

/** How long an isolate samples no requests after a report has failed, in milliseconds. */
const PAUSE_MS = 5000
/**
 * An isolate reports this many requests of one user in as many seconds. A limit for each second
 * would always hide the requests that follow a page load.
 */
const USER_BURST = 5
/** Both reports of a request must fit into the 30 seconds that `waitUntil` allows. */
const TIMEOUT_MS = 9000
const MAX_REJECTIONS = 16
const MAX_TEXT_CHARS = 200
const MAX_REMEMBERED = 1000

export type Report = Omit<Input<ReportRolloutRequest>, 'prefix'>

/** When each of the most recent keys was added. */
class Recent {
  readonly #ages = resettable(() => new Map<string, () => number>())

  has(key: string, withinMs = Number.POSITIVE_INFINITY): boolean {
    return (this.#ages().get(key)?.() ?? withinMs) < withinMs
  }

  /** Returns false instead if it already has the key. */
  add(key: string, withinMs?: number): boolean {
    if (this.has(key, withinMs)) return false
    this.#ages().delete(key)
    const [oldest = ''] = this.#ages().keys()
    if (this.#ages().size >= MAX_REMEMBERED) this.#ages().delete(oldest)
    this.#ages().set(key, stopwatch())
    return true
  }
}

const failedReports = /* @__PURE__ */ new Recent()
const sampledUsers = /* @__PURE__ */ new Recent()
const rejectedValues = /* @__PURE__ */ new Recent()

/** The reports about one configuration in one cluster. */
export class Reporter {
  readonly #target: ConfigTarget
  readonly #cluster: bigint

  constructor(target: ConfigTarget, cluster: bigint) {
    this.#target = target
    this.#cluster = cluster
  }

  /** Returns whether to report a request of a user who is in the sample. */
  admit(id: bigint, user: number): boolean {
    if (failedReports.has(this.#keyOf(id), PAUSE_MS)) return false
    for (let slot = 0; slot < USER_BURST; slot++)
      if (sampledUsers.add(this.#keyOf(id, `${user}/${slot}`), 1000 * USER_BURST)) return true
    return false
  }

  /** Reports that requests have no user ID, once for each step. */
  reportAnonymous(id: bigint, step: number): void {
    if (sampledUsers.add(this.#keyOf(id, `anonymous/${step}`)))
      void this.send({ id, step, outcome: 'ANONYMOUS' })
  }

  /** Reports stored values that the app's validators reject, unless this isolate already has. */
  reject(rejected: readonly Rejection[]): void {
    const prefix = toText(this.#target.space.key(''))
    const rejections = rejected
      .filter(({ mod_revision }) => mod_revision > 0n)
      .slice(0, MAX_REJECTIONS)
      .filter(({ field, mod_revision }) =>
        rejectedValues.add(this.#keyOf(mod_revision, prefix + field)),
      )
    if (rejections.length > 0) void this.send({ rejections })
  }

  /** Resolves to whether the cluster has received the report. It never rejects. */
  send(report: Report): Promise<boolean> {
    const { caller, space } = this.#target
    const key = this.#keyOf(report.id ?? 0n)
    const request = { ...report, prefix: space.key('') }
    const sending = caller
      .call(ReportRollout, request, { timeout: TIMEOUT_MS, isRefresh: true })
      .then(
        () => true,
        () => {
          failedReports.add(key, PAUSE_MS)
          return false
        },
      )
    waitUntil(sending)
    return sending
  }

  #keyOf(id: bigint | number, name = ''): string {
    return `${this.#cluster}/${id}/${name}`
  }
}

/** Describes the first issue for a report. */
export function reasonOf([{ path = [], message = '' } = {}]: readonly Partial<ConfigIssue>[]) {
  return shorten(path.length > 1 ? `${path.slice(1).join('.')}: ${message}` : String(message))
}

/** Cuts a text for a report. Encoding replaces half of a surrogate pair, which is invalid. */
export function shorten(text: string): string {
  return toText(toBytes(text.slice(0, MAX_TEXT_CHARS)))
}
