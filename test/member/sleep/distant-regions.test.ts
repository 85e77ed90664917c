import { test } from 'vitest'
import { Cluster } from '../../harness/cluster.ts'
import { seeds } from '../../harness/seed.ts'

/** Round-trip times in milliseconds from São Paulo to the other eight regions. */
const ROUND_TRIPS = [170, 120, 190, 210, 300, 300, 330, 280]

test('nine members around the world sleep after a write, whichever of them responds late', () => {
  for (const seed of seeds(5, 50)) {
    const cluster = new Cluster({ size: 9, seed, latencyMs: 100 })
    const { net, leader } = cluster
    const others = cluster
      .membersExcept(leader)
      .map(({ object }) => ({ object, at: net.prng.float() }))
    others.sort((a, b) => a.at - b.at)
    const roundTrips = new Map(others.map(({ object }, i) => [object, ROUND_TRIPS[i] ?? 0]))
    net.transitTime = (from, to) => {
      const ms = (roundTrips.get(from) ?? 0) + (roundTrips.get(to) ?? 0)
      return ms * (0.5 + 0.025 * net.prng.float()) + 0.3
    }
    cluster.run(5000)
    leader.put('a')
    cluster.sleep(20_000)
    cluster.dispose()
  }
})
