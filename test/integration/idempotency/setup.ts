/** The deployment that the tests of one file share, with a fake clock at the edge. */
import '../../harness/digest.ts'
import { afterAll, expect, vi } from 'vitest'
import { MAX_PACING_MS } from '../../../src/base/pacer.ts'
import { Api } from '../../harness/api.ts'
import { b64 } from '../../harness/encoding.ts'
import { useCheapHashing } from '../../harness/hashing.ts'
import type { ICallResponse } from '../../harness/sim-member.ts'
import { Deployment } from '../../worker/deployment.ts'

export function useDeployment() {
  useCheapHashing()
  vi.useFakeTimers({
    toFake: ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval', 'Date'],
  })
  vi.setTimerTickMode('nextTimerAsync')
  afterAll(() => void vi.useRealTimers())

  const deployment = new Deployment()
  const { cluster } = deployment

  /**
   * Runs `work` so that its concurrent requests overlap inside the members. Time stands still for
   * the members until the edge has also sent the batches that were queued behind the first one.
   */
  async function overlapping<T>(work: () => Promise<T>): Promise<T> {
    let inFlight = 0
    let peak = 0
    deployment.deliver = async (member, calls) => {
      const responses: (ICallResponse | null)[] = []
      let pending = calls.length
      inFlight += calls.length
      peak = Math.max(peak, inFlight)
      member.node.call(calls, (i, response) => {
        responses[i] = response
        pending--
        inFlight--
      })
      await new Promise((resolve) => setTimeout(resolve, 1.5 * MAX_PACING_MS))
      cluster.until(() => pending === 0)
      return responses
    }
    try {
      const result = await work()
      expect(peak, 'calls in flight at the same time').toBeGreaterThan(1)
      return result
    } finally {
      deployment.deliver = null
    }
  }

  return { api: new Api((path, init) => deployment.fetch(path, init)), cluster, overlapping }
}

/** Returns the cluster's revision. After this read, the member has applied every earlier write. */
export async function revisionOf(api: Api, token: string | undefined): Promise<number> {
  const { header } = await api.ok('/v3/kv/range', { key: b64('a/none') }, token)
  return Number((header as { revision: string }).revision)
}

export async function expectEqualHashes(api: Api, root: string | undefined): Promise<void> {
  const hashes = new Set<string>()
  for (const member of [1, 2, 3].map((number) => api.member(number))) {
    const revision = await revisionOf(member, root)
    const body = await member.ok('/v3/maintenance/hashkv', { revision }, root)
    expect(body).toHaveProperty('hash')
    hashes.add(`${body.hash} at ${body.hash_revision}`)
  }
  expect([...hashes]).toHaveLength(1)
}
