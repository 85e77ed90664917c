/** The result of a `quorate doctor` check. */
export interface Finding {
  /** `wrong` is an error that must be fixed, and `doubtful` is a warning. */
  readonly state: 'well' | 'doubtful' | 'wrong'
  readonly what: string
  /** The suggested fix. */
  readonly advice?: string
}

export function passed(what: string): Finding {
  return { state: 'well', what }
}

export function warning(what: string, advice: string): Finding {
  return { state: 'doubtful', what, advice }
}

export function failure(what: string, advice: string): Finding {
  return { state: 'wrong', what, advice }
}

/** Checks how many failures the voters tolerate, and whether any of them share a region. */
export function faultToleranceFindings(regions: readonly string[]): Finding[] {
  const shared = regions.find((region, i) => region !== '' && regions.indexOf(region) !== i)
  const tolerated = Math.floor((regions.length - 1) / 2)
  if (regions.length === 1)
    return [
      warning(
        'The cluster has one member and cannot tolerate a failure',
        'Use three members in three regions to tolerate one failure.',
      ),
    ]
  return [
    ...(shared === undefined
      ? []
      : [
          warning(
            `Several members are in ${shared}`,
            'An outage of that region affects all of them. Use a different region for each member.',
          ),
        ]),
    regions.length % 2 === 0
      ? warning(
          `${regions.length} members tolerate no more failures (${tolerated}) than ${regions.length - 1} would`,
          'Use an odd number of members.',
        )
      : passed(`${regions.length} members: the cluster tolerates the loss of ${tolerated}`),
  ]
}
