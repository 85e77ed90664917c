/** One call of `config.run`: the values that its request sees, and how its work ends. */
import { compareBytes } from '../base/keys.ts'
import { openContexts, type RequestContext, runInContext } from '../base/request-context.ts'
import { stopwatch } from '../base/time.ts'
import { mayWrite } from '../cache/own-writes.ts'
import type { Outcome } from '../generated/messages.ts'
import type { Assignment } from './trial.ts'
import type { ConfigSnapshot, ConfigTrial, ConfigWork } from './types.ts'
import type { ConfigTarget } from './writer.ts'

export interface RunRequest {
  readonly target: ConfigTarget
  /** The ID of the cluster that the values came from. Undefined for the fallback. */
  readonly cluster: bigint | undefined
  /** Empty if the request has no user ID. */
  readonly user: string
  readonly failAfter: number
}

export class Run<Output> implements RequestContext {
  readonly snapshot: ConfigSnapshot<Output>
  readonly #request: RunRequest
  readonly #trial: ConfigTrial
  readonly #end: Assignment<Output>['end']
  readonly #age = stopwatch()
  #isClosed = false
  #hasFailed = false

  constructor(request: RunRequest, { snapshot, isTrial, end }: Assignment<Output>) {
    const fail = (): void => {
      this.#hasFailed = true
    }
    this.snapshot = snapshot
    this.#request = request
    this.#trial = { isTrial, fail }
    this.#end = end
  }

  /**
   * Returns the innermost run around the caller that has the same definition and keys, unless that
   * run is for another `user`. Another client must have read the keys itself, which shows its
   * `cluster` and its permission.
   */
  static around<Output>(target: ConfigTarget, user: string, cluster?: bigint) {
    const run = openContexts().find((run): run is Run<Output> => {
      if (!(run instanceof Run)) return false
      const outer = run.#request
      return (
        outer.target.definition === target.definition &&
        (outer.target.caller === target.caller || (!!cluster && outer.cluster === cluster)) &&
        compareBytes(outer.target.space.key(''), target.space.key('')) === 0
      )
    })
    return run && (user === '' || user === run.#request.user) ? run : undefined
  }

  get isOpen(): boolean {
    return !this.#isClosed && this.#age() < this.#request.failAfter
  }

  /** A request must see its own write, so its later reads are current. */
  onWrite(request: object): void {
    this.#isClosed ||= mayWrite(request, this.#request.target.space.range({ prefix: '' }))
  }

  /** Calls the work for which this run was created. */
  start<T>(work: ConfigWork<Output, T>): Promise<T> {
    return runInContext(this, () =>
      this.#call(work, (outcome) => {
        this.#isClosed = true
        this.#end?.(this.#hasFailed ? 'ERROR' : outcome)
      }),
    )
  }

  /** Calls the work of a nested run. Its failure counts even if the outer work hides it. */
  join<T>(work: ConfigWork<Output, T>): Promise<T> {
    return this.#call(work, (outcome) => {
      this.#hasFailed ||= outcome === 'ERROR'
    })
  }

  async #call<T>(work: ConfigWork<Output, T>, onEnd: (outcome: Outcome) => void): Promise<T> {
    let outcome: Outcome = 'ERROR'
    try {
      const result = await work(this.snapshot.value, this.#trial)
      outcome = result instanceof Response ? outcomeOf(result.status) : 'OK'
      return result
    } catch (thrown) {
      outcome = outcomeOf(statusOf(thrown) ?? 500)
      throw thrown
    } finally {
      onEnd(outcome)
    }
  }
}

function outcomeOf(status: number): Outcome {
  if (status >= 400) return status >= 500 ? 'ERROR' : 'CLIENT_ERROR'
  return status >= 300 && status !== 304 ? 'REDIRECT' : 'OK'
}

/** Returns the status of a response that a framework throws, such as a redirect. */
function statusOf(thrown: unknown): number | undefined {
  const { status, getResponse, digest } = Object(thrown)
  // Next.js ends the digest of its redirects and HTTP errors with the status.
  const next = typeof digest === 'string' && /^NEXT_.*;(\d{3});?$/.exec(digest)
  if (next) return Number(next[1])
  // An Error's status may be an upstream API's, unless it is Hono's HTTPException.
  const isResponse = !(thrown instanceof Error) || getResponse
  return isResponse && typeof status === 'number' && status >= 200 ? status : undefined
}
