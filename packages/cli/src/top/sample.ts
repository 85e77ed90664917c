/** Polls the status and metrics of every member for `quorate top`. */
import type { Client } from '@quorate/client'
import { Alarm, LeaseLeases, MemberList, Status, type StatusResponse } from '@quorate/client/rpc'
import type { Command } from 'commander'
import {
  checkSavedLogin,
  clientTo,
  connect,
  endpointUrls,
  resolveCredentials,
  tlsOptions,
} from '../connect.ts'
import { fetchWith } from '../fetch.ts'
import { globalsOf } from '../globals.ts'
import { type Metrics, parseMetrics } from './metrics.ts'

export interface MemberSample {
  readonly name: string
  readonly id: bigint
  /** Undefined if the member is unreachable. */
  readonly status: StatusResponse | undefined
  /** Undefined if the user may not read metrics. */
  readonly metrics: Metrics | undefined
  /** The round-trip time in milliseconds, excluding the time spent in the member. */
  readonly rttMs: number | undefined
}

export interface ClusterSample {
  /** A monotonic timestamp in milliseconds. */
  readonly at: number
  readonly members: readonly MemberSample[]
  readonly leases: number | undefined
  readonly alarms: readonly string[]
}

/** A member that does not respond within this time is shown as unreachable. */
const TIMEOUT_MS = 2000
/** How often to count the leases, in milliseconds. */
const LEASE_INTERVAL_MS = 10_000

/** Returns a function that takes a sample of the cluster selected by the global flags. */
export async function createSampler(command: Command): Promise<() => Promise<ClusterSample>> {
  const globals = globalsOf(command)
  const client = await connect(command)
  const fetch = fetchWith(tlsOptions(globals))
  const { username, password } = await resolveCredentials(globals)
  const authorization = `Basic ${Buffer.from(`${username}:${password}`).toString('base64')}`
  const init = username === undefined ? {} : { headers: { authorization } }
  const [url = ''] = endpointUrls(globals)
  const version = await fetch(`${url}/version`, {}).catch(() => undefined)
  const isQuorate = version?.headers.has('quorate-version') ?? false
  const { clusterName = 'default' } = globals
  const clients = new Map<string, Promise<Client>>()

  const sampleMember = async (
    name: string,
    id: bigint,
    urls: readonly string[],
  ): Promise<MemberSample> => {
    const root = isQuorate ? `${url}/clusters/${clusterName}/members/${name}` : (urls[0] ?? url)
    checkSavedLogin([root], globals)
    const memberClient = clients.get(root) ?? clientTo([root], globals, { cluster: undefined })
    clients.set(root, memberClient)
    const startedAt = performance.now()
    const [status, scrape] = await Promise.all([
      memberClient
        .then((connected) => connected.call(Status, {}, { timeout: TIMEOUT_MS }))
        .catch(() => undefined),
      fetch(`${root}/metrics`, { ...init, signal: AbortSignal.timeout(TIMEOUT_MS) })
        .then(async (response) => {
          const [, memberMs = 0] =
            /member;dur=(\d+)/.exec(response.headers.get('server-timing') ?? '') ?? []
          const rttMs = performance.now() - startedAt - Number(memberMs)
          return { rttMs, metrics: response.ok ? parseMetrics(await response.text()) : undefined }
        })
        .catch(() => undefined),
    ])
    return { name, id, status, metrics: scrape?.metrics, rttMs: scrape?.rttMs }
  }

  // Count leases less often, because the response lists every lease.
  const leases = { nextAt: 0, count: undefined as number | undefined }
  const countLeases = async (): Promise<void> => {
    if (performance.now() < leases.nextAt) return
    leases.nextAt = performance.now() + LEASE_INTERVAL_MS
    const response = await client
      .call(LeaseLeases, {}, { timeout: TIMEOUT_MS })
      .catch(() => undefined)
    leases.count = response?.leases.length
  }

  return async () => {
    const { members } = await client.call(MemberList, {})
    const [samples, alarms] = await Promise.all([
      Promise.all(members.map(({ ID, name, clientURLs }) => sampleMember(name, ID, clientURLs))),
      client
        .call(Alarm, { action: 'GET' }, { timeout: TIMEOUT_MS })
        .then((response) => response.alarms)
        .catch(() => []),
      countLeases(),
    ])
    return {
      at: performance.now(),
      members: samples.sort((a, b) => (a.name < b.name ? -1 : 1)),
      leases: leases.count,
      alarms: [...new Set(alarms.map(({ alarm }) => alarm))],
    }
  }
}
