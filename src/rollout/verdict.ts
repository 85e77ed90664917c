import type { Tally } from './tally.ts'
import type { Decision, Plan, Position, Setting } from './types.ts'

export const DEFAULTS = { stages: [1, 10, 50], bakeMs: 300_000, minUsers: 15, durationMs: 86_400_000 }
export const FIRST_SETTING: Setting = { stage: 0, trialOneIn: 1, controlOneIn: 512 }

export function decide(plan: Plan, _position: Position, _tally: Tally, now: number): Decision {
  return now < plan.deadline
    ? { kind: 'wait', until: plan.deadline, reason: 'Waiting.' }
    : { kind: 'abort', reason: 'The deadline has passed.' }
}
