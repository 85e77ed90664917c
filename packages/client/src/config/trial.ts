/** Serves a rollout's trial values to some users, and reports a sample of their requests. */
import { waitUntil } from '#wait-until'
import { lacksContexts } from '../base/request-context.ts'
import { after, pause, stopwatch } from '../base/time.ts'
import type { Content } from '../cache/snapshot.ts'
import type { Outcome, Trial } from '../generated/messages.ts'
import { schemaOf, validateField } from './definition.ts'
import { type Report, Reporter, reasonOf, shorten } from './reporter.ts'
import type { ConfigDefinition, ConfigSnapshot, Frozen } from './types.ts'
import { objectOf } from './values.ts'
import type { ConfigTarget } from './writer.ts'

/** A reader ignores a trial that exceeds these bounds. The cluster's limits are within them. */
const MAX_PERCENT = 50
const MAX_CHANGES = 16
const MAX_BYTES = 32 * 1024

/** The part that one request has in a rollout. */
export interface Assignment<Output> {
  readonly snapshot: ConfigSnapshot<Output>
  readonly isTrial: boolean
  /** Reports the outcome of a sampled request. Only the first call counts. */
  readonly end?: (outcome: Outcome) => void
}

/**
 * Without AsyncLocalStorage, `get` returns the stored values even inside `run`. This counts such
 * calls, because a request that may have made one has not tried the change.
 */
const storedReads = /* @__PURE__ */ new WeakMap<ConfigDefinition, number>()

export function countStoredRead(definition: ConfigDefinition): void {
  if (lacksContexts()) storedReads.set(definition, (storedReads.get(definition) ?? 0) + 1)
}

export class Trials {
  readonly #target: ConfigTarget
  #values: TrialValues | undefined

  constructor(target: ConfigTarget) {
    this.#target = target
  }

  /** `stored` has the values of `content`, which must not be stale. */
  async assign<Output>(
    stored: ConfigSnapshot<Output>,
    { cluster, trial }: Content,
    user: string,
    failAfter: number,
    route: string,
  ): Promise<Assignment<Output>> {
    const unchanged = { snapshot: stored, isTrial: false }
    if (!trial || !isValid(trial)) return unchanged
    const reporter = new Reporter(this.#target, cluster)
    const { id, step } = trial
    if (user === '') {
      if (Math.random() * trial.control_one_in < 1) reporter.reportAnonymous(id, step)
      return unchanged
    }

    const { definition } = this.#target
    if (this.#values?.name !== `${cluster}/${id}`)
      this.#values = new TrialValues(`${cluster}/${id}`, definition, trial)
    const values = this.#values
    const hashFor = (purpose: string) => hash(`${purpose}/${id}/${user}`)
    const isAssigned = (100 * hashFor('group')) / 2 ** 32 < trial.percent
    // If the app rejects a trial value, the request gets the stored ones but is reported as failed.
    const rejections = isAssigned ? values.rejections : []
    const isTrial = isAssigned && rejections.length === 0
    const snapshot = isTrial ? values.applyTo(stored) : stored
    const oneIn = isAssigned ? trial.trial_one_in : trial.control_one_in
    const report = { id, step, user: hashFor('user'), trial: isAssigned }
    if (hashFor('sample') * oneIn >= 2 ** 32 || !reporter.admit(id, report.user))
      return { snapshot, isTrial }

    const readsBefore = storedReads.get(definition)
    const end = await observe(reporter, report, failAfter, (outcome) => ({
      outcome: rejections.length > 0 ? 'ERROR' : outcome,
      route: shorten(route),
      fields_read: storedReads.get(definition) === readsBefore ? values.knownFields : 0,
      rejections,
    }))
    return { snapshot, isTrial, end }
  }
}

/**
 * Reports the start of a request, and returns the function that reports its end. Each request sends
 * its own reports, because the isolate may serve no other.
 */
async function observe(
  reporter: Reporter,
  request: Report,
  failAfter: number,
  describe: (outcome: Outcome) => Report,
): Promise<(outcome: Outcome) => void> {
  const started = reporter.send({ ...request, outcome: 'STARTED' })
  // The call needs a few turns of the event loop to leave, which work that spins would not allow.
  await pause(1)
  const age = stopwatch()
  let resolve = (_: Report): void => {}
  const ended = new Promise<Report>((own) => {
    resolve = own
  })
  const end = (outcome: Outcome): void => {
    cancelTimer()
    resolve({ ...request, ...describe(outcome), duration_ms: Math.round(age()) })
  }
  const cancelTimer = after(failAfter, () => end('ERROR'))
  // An end without its start would hide another request that never ends.
  waitUntil(started.then(async (isCounted) => isCounted && reporter.send(await ended)))
  return end
}

/** The changes of one rollout, as far as this app's definition has their fields. */
class TrialValues {
  readonly name: string
  /** Bit n is set if the definition has the field of change n. */
  readonly knownFields: number = 0
  /** What the app's validators reject. */
  readonly rejections: { field: string; reason: string }[] = []
  readonly #changes = new Map<string, unknown>()
  /** The configuration with the changes, for each one without them. */
  readonly #values = new WeakMap<object, object>()

  constructor(name: string, definition: ConfigDefinition, { changes }: Trial) {
    this.name = name
    for (const [i, { field, value }] of changes.entries()) {
      if (!schemaOf(definition, field)) continue
      const json = value.length > 0 ? value : undefined
      this.knownFields |= 1 << i
      const result = validateField(definition, field, json)
      if (result.issues) this.rejections.push({ field, reason: reasonOf(result.issues) })
      else this.#changes.set(field, result.value)
    }
  }

  /** Requires that there are no rejections. */
  applyTo<Output>(stored: ConfigSnapshot<Output>): ConfigSnapshot<Output> {
    const base = stored.value as object
    const value =
      this.#values.get(base) ?? objectOf(new Map([...Object.entries(base), ...this.#changes]))
    this.#values.set(base, value)
    const invalid = stored.invalid.filter(({ field }) => !this.#changes.has(field))
    return { ...stored, value: value as Frozen<Output>, invalid }
  }
}

/** Decoding JSON does not check the types of numbers and strings. */
function isValid({ id, step, percent, trial_one_in, control_one_in, changes }: Trial): boolean {
  const isWithin = (n: number, min: number, max = 2 ** 32 - 1) =>
    Number.isInteger(n) && n >= min && n <= max
  return (
    id > 0n &&
    isWithin(step, 0) &&
    isWithin(percent, 0, MAX_PERCENT) &&
    isWithin(trial_one_in, 1) &&
    isWithin(control_one_in, 1) &&
    isWithin(changes.length, 1, MAX_CHANGES) &&
    changes.every(({ field, value }) => typeof field === 'string' && value) &&
    changes.reduce((bytes, { value }) => bytes + value.length, 0) <= MAX_BYTES
  )
}

/** Maps text evenly to 32 bits, with FNV-1a and the finalizer of MurmurHash3. */
function hash(text: string): number {
  let h = 0x811c9dc5
  for (let i = 0; i < text.length; i++) h = Math.imul(h ^ text.charCodeAt(i), 0x01000193)
  h = Math.imul(h ^ (h >>> 16), 0x85ebca6b)
  h = Math.imul(h ^ (h >>> 13), 0xc2b2ae35)
  return (h ^ (h >>> 16)) >>> 0
}
