/** What a rollout's verdict reads and returns. See docs/internals/rollouts.md. */

/** What can count as harm. `traffic` is the loss of requests: unfinished, or never reported. */
export const SIGNALS = ['errors', '4xx', 'redirects', 'latency', 'traffic'] as const
export type Signal = (typeof SIGNALS)[number]

/** What the starter chose. Times are in milliseconds since the epoch. */
export interface Plan {
  /** The names of the changed fields. Bit n of `Report.fields` stands for the nth. */
  readonly fields: readonly string[]
  /** The percentage of users in the trial at stages 1 and up. At stage 0, it has none. */
  readonly stages: readonly number[]
  /** How long each of those stages runs at least. */
  readonly bakeMs: number
  /** How many users of each group a promotion needs. */
  readonly minUsers: number
  readonly ignore: readonly Signal[]
  readonly deadline: number
}

/** The stage, and which users are reported: one in this many of each group. */
export interface Setting {
  readonly stage: number
  readonly trialOneIn: number
  readonly controlOneIn: number
}

/** How far a rollout has come. Each new setting is a step, whose counts start from zero. */
export interface Position extends Setting {
  readonly stepStartedAt: number
}

/**
 * What a report says. `anonymous` is a request without a user ID, and `denied` a report from a
 * reader that may not report. Neither is evidence, and only their number matters.
 */
export type Outcome =
  | 'started'
  | 'ok'
  | 'error'
  | 'clientError'
  | 'redirect'
  | 'anonymous'
  | 'denied'

/** A sampled request sends one report when it starts, and another when it ends. */
export interface Report {
  /** A 32-bit hash. */
  readonly user: number
  readonly isTrial: boolean
  readonly outcome: Outcome
  /** Any text that the app has chosen. Empty if it names no routes. */
  readonly route: string
  /** A bit for each changed field that the request could try. */
  readonly fields: number
  readonly durationMs: number
  /** Set if the app's validator rejected a trial value: the field, and the validator's message. */
  readonly rejection?: string | undefined
}

/** The same as RolloutGroup in etcd.proto. */
export interface GroupFigures {
  readonly users: number
  readonly errorPpm: number
  readonly clientErrorPpm: number
  readonly redirectPpm: number
  readonly latencyMs: number
}

export interface Figures {
  readonly trial: GroupFigures
  readonly control: GroupFigures
}

/** Each reason is one or two plain sentences, for a person who does not know statistics. */
export type Decision =
  /** Without new reports, the decision stays the same before the time `until`. */
  | { readonly kind: 'wait'; readonly until: number; readonly reason: string }
  | { readonly kind: 'step'; readonly setting: Setting }
  | { readonly kind: 'promote' | 'abort'; readonly reason: string }
