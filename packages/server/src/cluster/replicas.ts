/** Adds the read replicas of `--replicas` to the default cluster, through its API. */
import { setTimeout as sleep } from 'node:timers/promises'
import { replicaPeerURL, replicaRegion } from '../../../../src/cluster/replicas.ts'
import { httpCall } from './faults.ts'

interface ApiResponse {
  /** Set only for an error. */
  readonly message?: string
  readonly token?: string
  readonly members?: readonly {
    readonly name?: string
    readonly peerURLs: readonly string[]
    readonly isLearner?: boolean
  }[]
}

const TIMEOUT_MS = 30_000
const POLL_MS = 100

/**
 * Adds the replicas that are missing, and waits until all of them have started. `address` serves
 * the API without TLS. Prints a warning on failure, because the cluster works without replicas.
 */
export async function addReplicas(
  address: string,
  regions: readonly string[],
  rootPassword: string | undefined,
): Promise<void> {
  const post = async (path: string, body: object, authorization?: string) => {
    const headers = authorization === undefined ? {} : { authorization }
    const options = { headers, timeoutMs: TIMEOUT_MS }
    const response: ApiResponse = JSON.parse(await httpCall(address, path, body, options))
    if (response.message !== undefined) throw new Error(response.message)
    return response
  }
  try {
    let token: string | undefined
    if (rootPassword !== undefined) {
      const basic = Buffer.from(`root:${rootPassword}`).toString('base64')
      await post('/clusters/default', {}, `Basic ${basic}`)
      token = (await post('/v3/auth/authenticate', { name: 'root', password: rootPassword })).token
    }
    const list = async () =>
      (await post('/v3/cluster/member/list', { linearizable: true }, token)).members ?? []
    const existing = (await list()).map(replicaRegion)
    for (const region of regions.filter((item) => !existing.includes(item))) {
      const request = { peerURLs: [replicaPeerURL(region)], isLearner: true }
      await post('/v3/cluster/member/add', request, token)
    }
    const end = performance.now() + TIMEOUT_MS
    while ((await list()).some((member) => replicaRegion(member) !== null && !member.name)) {
      if (performance.now() > end) throw new Error('a replica has not started yet')
      await sleep(POLL_MS)
    }
  } catch (error) {
    const detail = error instanceof Error ? error.message : error
    process.stderr.write(
      `quorate: cannot set up the read replicas: ${detail}. To add them, run: quorate replicas add ${regions.join(' ')}\n`,
    )
  }
}
