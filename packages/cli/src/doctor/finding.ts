import { placementRisk } from '../../../../src/cluster/regions.ts'

/** The result of a `quorate doctor` check. */
export interface Finding {
  /** `failed` is an error that must be fixed. */
  readonly state: 'passed' | 'warning' | 'failed'
  readonly message: string
  /** The suggested fix. */
  readonly advice?: string
}

export function passed(message: string): Finding {
  return { state: 'passed', message }
}

export function warning(message: string, advice: string): Finding {
  return { state: 'warning', message, advice }
}

export function failure(message: string, advice: string): Finding {
  return { state: 'failed', message, advice }
}

/** Checks how many failures the voters tolerate, and whether they survive a region's loss. */
export function faultToleranceFindings(regions: readonly string[]): Finding[] {
  const risk = placementRisk(regions)
  const tolerated = Math.floor((regions.length - 1) / 2)
  if (regions.length === 1)
    return [
      warning(
        'The cluster has one member and cannot tolerate a failure',
        'Use three members in three regions to tolerate one failure.',
      ),
    ]
  return [
    ...(risk === null ? [] : [warning(risk.problem, risk.advice)]),
    regions.length % 2 === 0
      ? warning(
          `${regions.length} members tolerate no more failures (${tolerated}) than ${regions.length - 1} would`,
          'Use an odd number of members.',
        )
      : passed(`${regions.length} members: the cluster tolerates the loss of ${tolerated}`),
  ]
}
