/** A configuration in front of the real edge and a real member, with a network that can fail. */
import { expect } from 'vitest'
import * as z from 'zod'
import { Deployment, LOCAL_ORIGIN } from '../../../test/worker/deployment.ts'
import {
  type ConfigDefinition,
  ConfigError,
  type ConfigOptions,
  connect,
  defineConfig,
  op,
} from '../src/index.ts'

export const FIELDS = {
  checkout: z.boolean().default(true),
  rateLimit: z.number().min(1).default(100),
  hosts: z.array(z.string()).default([]),
  extra: z.unknown().optional(),
}
export const APP = defineConfig('app/', { fields: FIELDS, fallback: {} })
export const DEFAULTS = { checkout: true, rateLimit: 100, hosts: [] }

/**
 * Returns a configuration under `app/`, and a second client that acts as another writer. The
 * configuration refreshes on every read, unless `isCached` is set.
 */
export function setUp<Input, Output>(
  definition: ConfigDefinition<Input, Output>,
  { isCached, ...options }: ConfigOptions & { isCached?: boolean } = {},
  deployment = Deployment.single(),
) {
  const network = {
    deployment,
    /** Replaces the cluster's ID in responses. */
    clusterId: undefined as string | undefined,
    calls: 0,
    lookups: 0,
    settleCalls: 0,
    canSettle: true,
    isDown: false,
    /** Runs before each read of an earlier version. It may return the response. */
    beforeLookup: (): unknown => undefined,
    /** Runs before each of the configuration's transactions that write. */
    beforeWrite: async (): Promise<unknown> => undefined,
  }
  const send = (url: unknown, init?: RequestInit) => network.deployment.fetch(String(url), init)
  const other = connect({ url: LOCAL_ORIGIN, fetch: send })
  const fetch = async (url: unknown, init?: RequestInit) => {
    network.calls++
    if (String(url).endsWith('/settle')) {
      network.settleCalls++
      if (!network.canSettle) return Response.json({ code: 13, message: 'down' }, { status: 500 })
    }
    if (/request_(put|delete)/.test(String(init?.body))) await network.beforeWrite()
    if (/"revision":"\d+","serializable"/.test(String(init?.body))) {
      network.lookups++
      const response = await network.beforeLookup()
      if (response instanceof Response) return response
    }
    if (network.isDown) return new Response('Not found', { status: 404 })
    const response = await send(url, init)
    if (isCached) return response
    const body = (await response.text())
      .replace(/"lifetime_ms":"\d+"/, '"lifetime_ms":"0"')
      .replace(/(?<="cluster_id":")\d+/, (id) => network.clusterId ?? id)
    return new Response(body, response)
  }
  const client = () => connect({ url: LOCAL_ORIGIN, fetch })
  const q = client()
  const reported: Error[] = []
  const config = q.config(definition, { onError: (e) => reported.push(e), ...options })
  const newIsolate = () => client().config(definition, { onError() {} })
  const stored = async () =>
    Object.fromEntries((await other.getAll({ prefix: '' })).map((e) => [e.key, e.text()]))
  /** Stores texts in one transaction, without validation. Null deletes a field. */
  const write = (texts: Readonly<Record<string, string | null>>) => {
    const operations = Object.entries(texts).map(([name, text]) =>
      text === null ? op.delete(`app/${name}`) : op.put(`app/${name}`, text),
    )
    return other
      .txn()
      .then(...operations)
      .commit()
  }
  /** Runs `change` between the next read and write of `config.set`. */
  const interleave = (change: () => Promise<unknown>): void => {
    network.beforeWrite = () => {
      network.beforeWrite = async () => undefined
      return change()
    }
  }
  return { config, q, other, newIsolate, stored, write, reported, network, interleave }
}

/** Returns the paths of the issues in the ConfigError that `call` rejects with. */
export async function rejectedPaths(call: Promise<unknown>, code = 'INVALID_ARGUMENT') {
  const error = await call.then(
    () => expect.unreachable('the call succeeded'),
    (thrown: ConfigError) => thrown,
  )
  expect(error).toBeInstanceOf(ConfigError)
  expect(error).toMatchObject({ code, outcome: 'not done', retryable: false })
  return error.issues.map(({ path }) => path)
}
