/** One rollout on virtual time: the real tally and verdict, and a model of everything else. */
import { FairRateLimit } from '../../../src/base/fair-rate-limit.ts'
import { DEFAULT_CACHE_LIFETIME_MS, MAX_REPORTS_PER_SECOND } from '../../../src/limits.ts'
import {
  DEFAULTS,
  decide,
  FIRST_SETTING,
  type Plan,
  type Position,
  type Report,
  Tally,
} from '../../../src/rollout/index.ts'
import { Prng } from '../../../test/harness/prng.ts'
import type { Change } from './scenarios.ts'

/** The time for a report to reach the member, for its response, and for a decision to commit. */
const TRIP_MS = 100
/** How long an isolate stops reporting after the member has shed a report. */
const PAUSE_MS = 5000
/** An isolate samples this many requests of one user in as many seconds. */
const USER_BURST = 5
/** The member decides at most this often. */
const LOOK_MS = 250
/** To save CPU time, the model also waits until a step has grown older by this share. */
const LOOK_GROWTH = 0.05

export interface Traffic {
  readonly perSecond: number
  /** With `visits`, each user sends about six requests, ten seconds apart, and never returns. */
  readonly users: number | 'visits'
  readonly isolates: number
  /** Above 1, some users are more active. With 2, a quarter of them send half of the requests. */
  readonly skew?: number
  /** The share of all requests that user 0 sends in addition. */
  readonly crawler?: number
}

export interface Run {
  readonly isPromoted: boolean
  readonly reason: string
  readonly seconds: number
  readonly steps: number
  readonly harmed: number
  /** The time from the first harmed request until no reader has the change. */
  readonly goneSeconds: number
  /** The most reports that readers sent in one second. */
  readonly peakReports: number
}

interface Step extends Position {
  /** The share of users in the trial. */
  readonly share: number
}

interface Message extends Report {
  readonly at: number
  readonly step: Step
  readonly isolate: number
}

/** The member that counts and decides. */
class Member {
  readonly steps: Step[] = []
  step: Step
  end: { readonly at: number; readonly isPromoted: boolean; readonly reason: string } | undefined
  /** When it decides next, because of an alarm or a report. */
  lookAt = 0
  readonly #plan: Plan
  readonly #limit: FairRateLimit
  #tally: Tally
  #lookedAt = 0
  #now = 0

  constructor(plan: Plan) {
    this.#plan = plan
    this.#tally = new Tally(plan.fields.length)
    this.#limit = new FairRateLimit({ now: () => this.#now }, MAX_REPORTS_PER_SECOND)
    this.step = { ...FIRST_SETTING, share: 0, stepStartedAt: 0 }
    this.steps.push(this.step)
  }

  /** Returns false if it sheds the report. */
  receive(message: Message): boolean {
    const { at } = message
    this.#now = at
    if (!this.#limit.tryTake('app')) return false
    if (this.end || message.step !== this.step) return true
    this.#tally.add(message, at)
    const pause = Math.max(LOOK_MS, LOOK_GROWTH * (at - this.step.stepStartedAt))
    this.lookAt = Math.min(this.lookAt, Math.max(at, this.#lookedAt + pause))
    return true
  }

  look(): void {
    const now = this.lookAt
    const decision = decide(this.#plan, this.step, this.#tally, now)
    const at = now + TRIP_MS
    this.#lookedAt = now
    if (decision.kind === 'wait') {
      if (decision.until <= now)
        throw new Error(`the verdict waits for the past: ${decision.reason}`)
      this.lookAt = decision.until
    } else if (decision.kind === 'step') {
      const { stage } = decision.setting
      const share = (this.#plan.stages[stage - 1] ?? 0) / 100
      this.step = { ...decision.setting, share, stepStartedAt: at }
      this.steps.push(this.step)
      this.#tally = new Tally(this.#plan.fields.length)
      this.lookAt = at
    } else {
      this.end = { at, isPromoted: decision.kind === 'promote', reason: decision.reason }
      this.lookAt = Infinity
    }
  }
}

/** Returns a number in [0, 1) that depends only on its arguments. */
export function hash(user: number, salt: number): number {
  let x = Math.imul(user ^ salt, 0x9e3779b1)
  x = Math.imul(x ^ (x >>> 16), 0x21f0aaad)
  x = Math.imul(x ^ (x >>> 15), 0x735a2d97)
  return ((x ^ (x >>> 15)) >>> 0) / 2 ** 32
}

/** Yields the time and the user of each request, without end. */
function* arrivals(traffic: Traffic, random: Prng): Generator<readonly [number, number]> {
  const { perSecond, users, skew = 1, crawler = 0 } = traffic
  let now = 0
  while (users !== 'visits') {
    now += random.exponential(1000 / perSecond)
    const draw = skew === 1 ? random.float() : random.float() ** skew
    yield [now, crawler > 0 && random.chance(crawler) ? 0 : Math.floor(draw * users)]
  }
  const visitors: number[] = []
  for (let nextId = random.int(2 ** 30); ; ) {
    const [starts, clicks] = [perSecond / 6, visitors.length / 10]
    now += random.exponential(1000 / (starts + clicks))
    const isNew = random.float() * (starts + clicks) < starts
    const i = isNew ? visitors.push(nextId++) - 1 : random.int(visitors.length)
    yield [now, visitors[i] as number]
    if (random.chance(1 / 6)) visitors.splice(i, 1)
  }
}

export function simulate({ serve }: Change, traffic: Traffic, seed: number): Run {
  const { stages, bakeMs, minUsers, durationMs: deadline } = DEFAULTS
  const plan = { fields: ['mode'], stages, bakeMs, minUsers, deadline, ignore: [] }
  const { isolates } = traffic
  const random = new Prng(BigInt(seed), 'rollout')
  const [groupSalt, sampleSalt, idSalt] = [random.u32(), random.u32(), random.u32()]
  const member = new Member(plan)
  const phases = Float64Array.from({ length: isolates }, () => random.float())
  const pausedUntil = new Float64Array(isolates)
  /** When each isolate last sampled each of the first users. The others rarely return that soon. */
  const sampledAt = new Map<number, number[]>()
  /** The reports in flight, in the order of their arrival. */
  const queue: Message[] = []
  let [harmed, firstHarmAt, second, reports, peakReports] = [0, Number.NaN, 0, 0, 0]

  function send(message: Message): void {
    let i = queue.length
    for (; i > 0 && (queue[i - 1] as Message).at > message.at; i--)
      queue[i] = queue[i - 1] as Message
    queue[i] = message
  }

  function deliver(message: Message): void {
    const { at, isolate } = message
    if (Math.floor(at / 1000) > second) [second, reports] = [Math.floor(at / 1000), 0]
    peakReports = Math.max(peakReports, ++reports)
    if (!member.receive(message)) pausedUntil[isolate] = at + TRIP_MS + PAUSE_MS
  }

  /** Returns the step in an isolate's copy, which is always kept for its whole lifetime. */
  function stepOf(isolate: number, now: number): Step | undefined {
    if (!member.end && now - member.step.stepStartedAt > DEFAULT_CACHE_LIFETIME_MS)
      return member.step
    const age =
      (now + (phases[isolate] ?? 0) * DEFAULT_CACHE_LIFETIME_MS) % DEFAULT_CACHE_LIFETIME_MS
    if (now - age >= (member.end?.at ?? Infinity)) return undefined
    return member.steps.findLast(({ stepStartedAt }) => stepStartedAt <= now - age)
  }

  function request(now: number, id: number): void {
    const isolate = random.int(isolates)
    const step = stepOf(isolate, now)
    if (!step) return
    const isTrial = hash(id, groupSalt) < step.share
    const slot = id < 64 ? id * isolates + isolate : undefined
    const times = slot === undefined ? undefined : sampledAt.get(slot)
    const isSampled =
      hash(id, sampleSalt) * (isTrial ? step.trialOneIn : step.controlOneIn) < 1 &&
      now >= (pausedUntil[isolate] ?? 0) &&
      now - (times?.[USER_BURST - 1] ?? -Infinity) >= 1000 * USER_BURST
    if (!isTrial && !isSampled) return
    const { outcome, route, durationMs, isHarmed } = serve(isTrial, id, random)
    if (isHarmed && ++harmed === 1) firstHarmAt = now
    if (!isSampled || outcome === 'lost') return
    if (slot !== undefined) sampledAt.set(slot, [now, ...(times ?? []).slice(0, USER_BURST - 1)])
    const user = hash(id, idSalt) * 2 ** 32
    const at = now + TRIP_MS
    send({ at, step, isolate, user, isTrial, outcome: 'started', route, fields: 1, durationMs: 0 })
    if (outcome !== 'killed')
      send({
        at: at + durationMs,
        step,
        isolate,
        user,
        isTrial,
        outcome,
        route,
        fields: 1,
        durationMs,
      })
  }

  for (const [now, id] of arrivals(traffic, random)) {
    if (now >= (member.end?.at ?? Infinity) + DEFAULT_CACHE_LIFETIME_MS) break
    for (;;) {
      const arrivesAt = queue.length > 0 ? (queue[0] as Message).at : Infinity
      if (Math.min(arrivesAt, member.lookAt) > now) break
      if (member.lookAt <= arrivesAt) member.look()
      else deliver(queue.shift() as Message)
    }
    request(now, id)
  }
  const { at = 0, isPromoted = false, reason = '' } = member.end ?? {}
  const goneSeconds = (at + DEFAULT_CACHE_LIFETIME_MS - firstHarmAt) / 1000
  const steps = member.steps.length
  return { isPromoted, reason, seconds: at / 1000, steps, harmed, goneSeconds, peakReports }
}
