/** The ticket sale, with an isolate and an edge in each member's region, at emulated distances. */
import { fileURLToPath } from 'node:url'
import { setUpAppUser } from '../../../packages/cli/src/deploy/app-user.ts'
import { readDistances } from '../../../packages/server/src/cluster/rtt.ts'
import { buildTickets, type Edit, WRANGLER } from '../../harness/tickets.ts'
import { type OnFinished, startCluster, startWorkers } from '../deployment.ts'
import { HOLD_MS } from './judge.ts'

const EDGE = fileURLToPath(new URL('edge.worker.ts', import.meta.url))

export type SaleDeployment = Awaited<ReturnType<typeof deploySale>>
export type Site = SaleDeployment['sites'][number]

export async function deploySale(onFinished: OnFinished, bug?: Edit) {
  const app = await buildTickets({ HOLD_SECONDS: HOLD_MS / 1000 }, bug)
  const cluster = await startCluster(onFinished, ['--rtt', 'world:weur'])
  const { admin, regions, edge } = cluster
  const workers = regions.flatMap((region) => [
    app(region, `edge-${region}`),
    edge(`edge-${region}`, EDGE, {
      DISTANCES: JSON.stringify(readDistances(`world:${region}`, regions)),
    }),
  ])
  const { miniflare, urlOf } = startWorkers(onFinished, workers)
  await setUpAppUser(admin, WRANGLER.services[0].props.user)
  const sites = regions.map(async (region) => ({
    region,
    url: await urlOf(region),
    proxyUrl: await urlOf(`edge-${region}`),
    runCron: async () => void (await (await miniflare.getWorker(region)).scheduled()),
    /** The share of requests and messages that the region's proxies fail. */
    errorRate: 0,
  }))
  return { ...cluster, sites: await Promise.all(sites) }
}
