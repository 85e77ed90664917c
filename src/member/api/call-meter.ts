/** Records call metrics and logs slow calls. */

import { hexOf } from '../../base/hex.ts'
import type { Reason } from '../../errors/index.ts'
import { hasFlag } from '../../etcd/methods.ts'
import { SLOW_CALL_MS } from '../../limits.ts'
import type { Clock, Reservation } from '../../ports.ts'
import { quorate } from '../../proto/generated/member.js'
import type { Counters } from '../turn/counters.ts'
import type { Logger } from '../turn/logger.ts'
import type { CallResponse } from '../turn/reply.ts'
import { Waits } from '../turn/waits.ts'

const Method = quorate.member.Method

/** A call, with the state that the member attaches to it while it is being handled. */
export type IncomingCall = quorate.member.ICall & { waits?: Waits; reservation?: Reservation }

/** A call whose timing has started. */
type MeteredCall = quorate.member.ICall & { waits: Waits }

/** Maps the reason of each limit error to its metric label. */
const LIMITS: ReadonlyMap<string, string> = new Map<Reason, string>([
  ['tooManyRequests', 'requests'],
  ['tooManyAttempts', 'attempts'],
  ['noSpace', 'space'],
  ['writeRateLimited', 'writes'],
])

export class CallMeter {
  readonly #counters: Counters
  readonly #clock: Clock
  readonly #logger: Logger

  constructor(counters: Counters, clock: Clock, logger: Logger) {
    this.#counters = counters
    this.#clock = clock
    this.#logger = logger
  }

  onCall(call: IncomingCall): MeteredCall {
    const counts = this.#counters.countCall(
      call.method ?? Method.METHOD_UNSPECIFIED,
      call.body?.length ?? 0,
    )
    // Mutating the call is safe because no other code holds a reference to it.
    call.waits = new Waits(this.#clock.now(), counts)
    return call as MeteredCall
  }

  /** Records a response and adds the call's timings to it. Must be called before it is sent. */
  onResponse(call: MeteredCall, response: CallResponse): void {
    const { waits } = call
    const ms = this.#clock.now() - waits.at
    const code = response.code ?? 0
    waits.counts.onResponse(code, ms)
    this.#counters.sentBytes += response.body?.length ?? 0
    if (code !== 0) {
      const limit = LIMITS.get(response.reason ?? '')
      if (limit !== undefined) this.#counters.countRejection(limit)
    }
    waits.count(this.#counters)
    const method = call.method ?? Method.METHOD_UNSPECIFIED
    if (ms >= SLOW_CALL_MS && !hasFlag(method, 'noSlowLog')) {
      this.#logger.throttled('warn', 'slow call', {
        method: Method[method]?.toLowerCase(),
        ms,
        code,
        ...waits.fields,
        ...correlationFields(call),
      })
    }
    waits.annotate(response)
  }
}

/** Returns the IDs that correlate a call across the logs of the edge and the members. */
function correlationFields({ trace, requestId }: quorate.member.ICall): {
  readonly trace?: string
  readonly request?: string
} {
  const request = requestId && requestId.length > 0 ? hexOf(requestId) : undefined
  return {
    ...(trace || request ? { trace: trace || (request ?? '') } : {}),
    ...(request ? { request } : {}),
  }
}
