/** The configuration workload on a simulated cluster, through the client's calls. */
import { test } from 'vitest'
import { rounds } from '../../../test/harness/seed.ts'
import { useJumpingClock } from '../../../test/harness/timers.ts'
import { Deployment, LOCAL_ORIGIN } from '../../../test/worker/deployment.ts'
import { connect } from '../src/index.ts'
import { SetCacheLifetime } from '../src/rpc.ts'
import { clientTools, runWorkload } from './config-workload.ts'

useJumpingClock()

test.each([
  ['with a published schema', true],
  ['without one', false],
])('no invalid write takes a reader down, %s', async (_, isPublished) => {
  const d = Deployment.single()
  const client = () =>
    connect({ url: LOCAL_ORIGIN, session: false, fetch: (url, init) => d.fetch(String(url), init) })
  await client().call(SetCacheLifetime, { lifetime_ms: 100 })
  await runWorkload({
    connect: client,
    tools: clientTools(client()),
    writes: rounds(60, 4500),
    isPublished,
    beforeWrite: () => d.cluster.run(1000),
  })
})
