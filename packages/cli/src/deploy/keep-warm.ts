/** Chooses and describes `QUORATE_KEEP_WARM` for a deployment. */
import { KEEP_WARM_OFF, parseWarmClusters } from '../../../../src/cluster/warm-clusters.ts'
import { usageError } from '../ranges.ts'

export const KEEP_WARM = 'QUORATE_KEEP_WARM'

interface KeepWarmPlan {
  /** The value of `--keep-warm`. */
  readonly keepWarm: string | undefined
  readonly isProduction: boolean
}

/** Returns the value of `--keep-warm`, or throws if it is invalid. */
export function checkKeepWarm(text: string): string {
  if (parseWarmClusters(text) !== null) return text
  throw usageError(
    `invalid --keep-warm "${text}". Use "off", or cluster names such as "default+replicas,shop".`,
  )
}

/**
 * Returns the variable if it has to be set. `current` is its deployed value. Two warm deployments
 * would exceed the free plan's daily requests, so only production keeps the default.
 */
export function keepWarmVariables(
  { keepWarm, isProduction }: KeepWarmPlan,
  current?: string,
): Record<string, string> {
  const value = keepWarm ?? (isProduction || current !== undefined ? undefined : KEEP_WARM_OFF)
  return value === undefined ? {} : { [KEEP_WARM]: value }
}

/** Describes the members that stay warm once the plan has been applied. */
export function describeKeepWarm(plan: KeepWarmPlan, current?: string): string {
  const text = keepWarmVariables(plan, current)[KEEP_WARM] ?? current
  const clusters = parseWarmClusters(text)
  if (clusters === null)
    return `No member stays warm, because ${KEEP_WARM} is invalid: "${text}". Fix it with --keep-warm.`
  if (clusters.size === 0)
    return 'No member stays warm, so a quiet app waits for cold starts. In production, use --keep-warm default.'
  const members = [...clusters].map(([name, which]) => `the ${which} of ${name}`).join(', ')
  return `Warm for an hour after each use: ${members}. To save requests, use --keep-warm off.`
}
