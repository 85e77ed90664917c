/** Chooses how many users are reported, so that the load does not grow with the app's traffic. */
import type { Tally } from './tally.ts'
import type { Plan, Position, Setting } from './types.ts'

/** The sampled requests per second to aim at in each group. Each sends two reports. */
const TARGET_RATE = 25
/** The sampled users to keep in each group, even if they send more than that. */
const TARGET_USERS = 60
/** The users that stage 0 must see to estimate the traffic, unless it samples everyone. */
const MEASURED_USERS = 20
/** The most by which one step of stage 0 multiplies the sampled users. */
const MAX_RAISE = 32
/** How long a rate must have been measured to count as a spike. */
const SPIKE_MS = 5000
const MAX_ONE_IN = 1_000_000

/** The traffic is unknown at first, so this suits an app with 25,000 requests per second. */
export const FIRST_SETTING: Setting = { stage: 0, trialOneIn: 1, controlOneIn: 512 }

/** Returns the share of all users that is in the trial at a stage. */
export function trialShare(plan: Plan, stage: number): number {
  return (plan.stages[stage - 1] ?? 0) / 100
}

/** Returns the setting after a step of stage 0, or undefined if there is no traffic to measure. */
export function afterMeasuring(
  plan: Plan,
  position: Position,
  tally: Tally,
  now: number,
): Setting | undefined {
  const { users } = tally.traffic.requests.control
  if (users >= (position.controlOneIn > 1 ? MEASURED_USERS : 1))
    return settingFor(1, plan, position, tally, now)
  if (position.controlOneIn <= 1) return undefined
  const raise = Math.min(MAX_RAISE, TARGET_USERS / users)
  return { ...FIRST_SETTING, controlOneIn: Math.ceil(position.controlOneIn / raise) }
}

/** Returns a lower sampling for the same stage, if at least twice the target is reported. */
export function afterSpike(
  plan: Plan,
  position: Position,
  tally: Tally,
  now: number,
): Setting | undefined {
  if (tally.spanMs < SPIKE_MS || tally.controlRate(now) < 2 * TARGET_RATE) return undefined
  const setting = settingFor(position.stage, plan, position, tally, now)
  if (setting.controlOneIn < 2 * position.controlOneIn) return undefined
  return { ...setting, trialOneIn: Math.max(setting.trialOneIn, position.trialOneIn) }
}

/** Returns the setting for a stage, from the traffic that the control group has now. */
export function settingFor(
  stage: number,
  plan: Plan,
  position: Position,
  tally: Tally,
  now: number,
): Setting {
  const seconds = tally.spanMs / 1000
  // A short measurement sees only some of the users, however many there are.
  const users = Math.max(TARGET_USERS, Math.min(3 * plan.minUsers, TARGET_RATE * seconds))
  // The factor by which the sample could shrink, and still have enough requests and enough users.
  const surplus = Math.min(
    tally.controlRate(now) / TARGET_RATE,
    tally.traffic.requests.control.users / users,
  )
  // A group that had all of the app's users would need to sample one in this many.
  const everyone = (surplus * position.controlOneIn) / (1 - trialShare(plan, position.stage))
  const oneIn = (share: number) => Math.min(MAX_ONE_IN, Math.max(1, Math.round(share * everyone)))
  const share = trialShare(plan, stage)
  return { stage, trialOneIn: oneIn(share), controlOneIn: oneIn(1 - share) }
}
