/**
 * A real edge and member, except that the test chooses the trial in each refresh and receives the
 * reports. config-rollout.test.ts has the cluster's own rollouts.
 */
import { onTestFinished, vi } from 'vitest'
import * as z from 'zod'
import { b64 } from '../../../test/harness/encoding.ts'
import { Deployment, LOCAL_ORIGIN } from '../../../test/worker/deployment.ts'
import { sleep } from '../src/base/time.ts'
import { connect, defineConfig } from '../src/index.ts'
import { ReportRollout, SetCacheLifetime } from '../src/rpc.ts'
import { resetCaches } from '../src/testing/index.ts'

export const FIELDS = {
  discount: z.int().max(50).default(0),
  sale: z.boolean().default(true),
  banner: z.string().optional(),
}
export const SHOP = defineConfig('shop/', { fields: FIELDS, fallback: {} })
/** At 50%, the rollout with the ID 7 has `cy` in its trial, and `bob` in its control group. */
export const [CY, BOB] = ['cy', 'bob']
export const LIFETIME_MS = 4000

interface Report {
  readonly outcome?: string
  readonly user?: number
  readonly trial?: boolean
  readonly fields_read?: number
  readonly [field: string]: unknown
}

export async function setUp() {
  resetCaches()
  const d = Deployment.single()
  const network = {
    isDown: false,
    trial: undefined as unknown,
    reports: [] as Report[],
    onReport: async (): Promise<Response> => Response.json({}),
    /** May delay or replace the response to a refresh. */
    onRefresh: async (body: { readonly quorate_cache: object }): Promise<object> => body,
  }
  vi.stubGlobal('fetch', async (url: unknown, init?: RequestInit) => {
    if (network.isDown) return new Response('down', { status: 502 })
    if (String(url).endsWith(ReportRollout.path)) {
      network.reports.push(JSON.parse(String(init?.body)))
      return network.onReport()
    }
    const { trial } = network
    const response = await d.fetch(String(url), init)
    const body = (await response.clone().json()) as { readonly quorate_cache?: object }
    if (!body.quorate_cache) return response
    const quorate_cache = { ...body.quorate_cache, trial }
    return Response.json(await network.onRefresh({ ...body, quorate_cache }))
  })
  onTestFinished(() => void vi.unstubAllGlobals())
  const client = () => connect({ url: LOCAL_ORIGIN })
  const q = client()
  await q.call(SetCacheLifetime, { lifetime_ms: LIFETIME_MS })
  await q.put('shop/discount', '10')
  /** An undefined value deletes its field. By default, every user is in the sample. */
  const publish = (values: Readonly<Record<string, unknown>> = { discount: 30 }, more = {}) => {
    const changes = Object.entries(values).map(([field, value]) => ({
      field,
      value: b64(JSON.stringify(value) ?? ''),
    }))
    const sampling = { trial_one_in: 1, control_one_in: 1 }
    network.trial = { id: '7', step: 2, percent: 50, ...sampling, changes, ...more }
  }
  const config = q.config(SHOP, { onError() {} })
  const discount = (user: string | null = CY) => config.run(user, (value) => value.discount)
  /** Waits a second, and returns the reports since the last call. */
  const reports = async () => {
    await sleep(1000)
    return network.reports.splice(0)
  }
  const ends = async () => (await reports()).filter(({ outcome }) => outcome !== 'STARTED')
  return { q, client, network, publish, config, discount, reports, ends }
}
