/**
 * Membership changes under faults, with all crash points and many seeds. Runs in-process, on
 * virtual time.
 */
import { test } from 'vitest'
import { Prng } from '../../harness/prng.ts'
import { seeds } from '../../harness/seed.ts'
import { describeCrashPoints } from '../../member/membership/crash-points.ts'
import { runMembershipScenario } from '../../member/membership/random-scenario.ts'

describeCrashPoints(1)

test.each(seeds(100, 500).map(BigInt))(
  'a random history keeps every guarantee, seed %s',
  (seed) => {
    runMembershipScenario(new Prng(seed, 'size').pick([1, 2, 3, 3, 5]), seed)
  },
)
