/** One isolate of the application. It calls the cluster by HTTP, from its region. */
import { env } from 'cloudflare:workers'
import { type Config, type ConfigWork, connect } from '../../../packages/client/src/index.ts'
import { ReportRollout } from '../../../packages/client/src/rpc.ts'
import { REGION_HEADER } from '../../../packages/server/src/cluster/distances.ts'
import {
  type Batch,
  type BatchResult,
  CHANGES,
  defineSettings,
  type Settings,
} from './scenarios.ts'

const STATUS = { ok: 200, error: 500, clientError: 429, redirect: 302, killed: 200, lost: 200 }
const { CLUSTER, REGION, PASSWORD } = env as Readonly<Record<string, string>>

/** The reports since the last response. */
let reports = 0
/** How the current change kills requests, if it does. */
let killing: 'killed' | 'lost' | undefined
const q = connect({
  url: CLUSTER,
  username: 'app',
  password: PASSWORD,
  async fetch(url, init) {
    if (url.endsWith(ReportRollout.path)) {
      // workerd enforces no CPU limit, so this drops the reports that a kill would.
      // Nearly every request has its own user, so half of the users have half of the requests.
      const { trial, user, outcome = 'STARTED' } = JSON.parse(String(init.body))
      const isDropped = killing === 'lost' || (killing === 'killed' && outcome !== 'STARTED')
      if (trial && user % 2 === 1 && isDropped) return Response.json({})
      reports++
    }
    const headers = new Headers(init.headers)
    headers.set(REGION_HEADER, REGION ?? '')
    return fetch(url, { ...init, headers })
  },
})
const configs = new Map<string, Config<Settings>>()

function configOf(prefix: string): Config<Settings> {
  const config = configs.get(prefix) ?? q.config(defineSettings(prefix))
  configs.set(prefix, config)
  return config
}

async function serve({ prefix, change, users }: Batch): Promise<BatchResult['served'][number]> {
  const user = Math.floor(Math.random() * users)
  const at = Date.now()
  const result = { at, isNew: false, isHarmed: false }
  const { serve } = CHANGES[change]
  // The route must be known before the group is, so both calls get the same random numbers.
  const draws: number[] = []
  const serveIn = (isTrial: boolean, drawn = 0) =>
    serve(isTrial, user, { float: () => (draws[drawn++] ??= Math.random()) })
  const work: ConfigWork<Settings, Response> = async ({ mode }, { isTrial }) => {
    const served = serveIn(isTrial)
    result.isNew = mode === 'new'
    result.isHarmed = served.isHarmed
    if (served.outcome === 'killed' || served.outcome === 'lost') killing = served.outcome
    await scheduler.wait(served.durationMs)
    return new Response(null, { status: STATUS[served.outcome] })
  }
  await configOf(prefix).run(user, work, { route: serveIn(false).route })
  return result
}

export default {
  async fetch(request) {
    const batch = await request.json<Batch>()
    if (!configs.has(batch.prefix)) killing = undefined
    const served = await Promise.all(Array.from({ length: batch.count }, () => serve(batch)))
    const response = Response.json({ served, reports } satisfies BatchResult)
    reports = 0
    return response
  },
} satisfies ExportedHandler
