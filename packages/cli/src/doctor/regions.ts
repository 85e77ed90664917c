import { MemberList } from '@quorate/client/rpc'
import { DEFAULT_CLUSTER } from '../../../../src/cluster/names.ts'
import {
  configuredMembers,
  configuredRegions,
  type PlacementEnv,
} from '../../../../src/cluster/regions.ts'
import { clientTo, endpointUrls } from '../connect.ts'
import { voterRegions } from '../placement.ts'
import type { Deployment } from './bindings.ts'
import { type Finding, warning } from './finding.ts'

/** Warns if a Worker routes by the default regions, but its cluster was created with others. */
export async function defaultRegionFindings(
  env: PlacementEnv,
  deployment?: Deployment,
): Promise<Finding[]> {
  if (env.QUORATE_REGIONS !== undefined || deployment?.needsUser === undefined) return []
  const urls = endpointUrls(deployment.globals)
  const client = await clientTo(urls, deployment.globals, { cluster: DEFAULT_CLUSTER })
  const { members } = await client.call(MemberList, {}).catch(() => ({ members: [] }))
  const initial = configuredMembers(env).flatMap((name) => members.filter((m) => m.name === name))
  const actual = voterRegions(urls[0] ?? '', initial).filter(Boolean)
  const assumed = configuredRegions(env)
  if (actual.length !== assumed.length || actual.join() === assumed.join()) return []
  return [
    warning(
      `calls are routed by the default regions ${assumed}, but the members at ${urls[0]} are in ${actual}`,
      `If that is this Worker, set QUORATE_REGIONS to "${actual}" and deploy it.`,
    ),
  ]
}
