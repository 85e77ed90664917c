/** The checks that `quorate doctor` runs against a cluster. */

import type { Client, QuorateError } from '@quorate/client'
import { Alarm, MemberList, Range, Status, type StatusResponse } from '@quorate/client/rpc'
import type { Command } from 'commander'
import { replicaName, replicaRegion } from '../../../../src/cluster/replicas.ts'
import { SAFE_MODE } from '../../../../src/errors/index.ts'
import { isLoopback } from '../../../../src/worker/http/loopback.ts'
import { clusterPath } from '../admin-api.ts'
import { checkStoredFields, configFor } from '../config/checks.ts'
import { loadProject } from '../config/project.ts'
import { readSchema } from '../config/schemas.ts'
import { readConfig } from '../config/stored.ts'
import { clientTo, connect, endpointUrls, fetchFor, LIST_ENDPOINTS, mayCall } from '../connect.ts'
import { memberEndpoint } from '../endpoints.ts'
import { CommandError } from '../errors.ts'
import { type Globals, globalsOf } from '../globals.ts'
import { isLostReason } from '../member-states.ts'
import { suggest } from '../output/shell.ts'
import { formatDuration } from '../output/units.ts'
import { voterRegions } from '../placement.ts'
import { wranglerCommand } from '../project/wrangler.ts'
import { hasReason } from '../reason.ts'
import * as runbooks from '../runbooks.ts'
import { useTarget } from '../target.ts'
import type { Deployment } from './bindings.ts'
import { type Finding, failure, faultToleranceFindings, passed, warning } from './finding.ts'
import { outageFindings } from './outage.ts'

/**
 * The maximum clock skew to tolerate. It allows for network delay and for the Date header's
 * one-second resolution.
 */
const MAX_SKEW_MS = 5000
/** How many log entries a healthy member may lag behind under write load. */
const MAX_LAG = 1000n
const KEY = Buffer.from('quorate-doctor')

export async function clusterFindings(
  command: Command,
  version: string,
  environment?: string,
): Promise<Deployment & { readonly findings: Finding[] }> {
  const globals = globalsOf(command)
  try {
    await useTarget(command)
  } catch (error) {
    if (!(error instanceof CommandError)) throw error
    // The project can be checked before it has a deployment.
    const finding = warning(`No cluster was checked: ${error.message}`, error.advice ?? '')
    return { globals, needsUser: undefined, findings: [finding] }
  }
  const [url = ''] = endpointUrls(globals)
  const fetch = fetchFor(globals)
  const signal = () => AbortSignal.timeout(globals.commandTimeout)
  let response: Response
  try {
    response = await fetch(`${url}/version`, { signal: signal() })
  } catch (error) {
    const isExplicit = command.parent?.getOptionValueSource('endpoints') !== 'default'
    // Only warn if no endpoint was specified, because the local cluster need not be running.
    const report = isExplicit ? failure : warning
    const finding = report(
      `Cannot reach ${url}: ${(error as Error).message}`,
      'Set --endpoints, or start a local cluster with: quorate dev',
    )
    return { globals, needsUser: undefined, findings: [finding] }
  }
  await response.text()
  const serverVersion = response.headers.get('quorate-version')
  const anonymousRead = await fetch(
    `${url}${serverVersion ? clusterPath(globalsOf(command).clusterName) : ''}/v3/kv/range`,
    {
      method: 'POST',
      body: JSON.stringify({ key: KEY.toString('base64'), quorate_passive: true }),
      signal: signal(),
    },
  ).catch(() => null)
  await anonymousRead?.text()
  const findings = [
    versionFinding(url, serverVersion, version),
    ...(response.headers.has('quorate-pending-setup')
      ? [failure('A deploy has not finished its setup', `Run "${suggest('deploy')}" again.`)]
      : []),
    ...clockFindings(response.headers.get('date')),
    ...authFindings(url, anonymousRead?.status, serverVersion !== null, globals, environment),
    ...(await healthFindings(command, serverVersion !== null)),
  ]
  const isKnown = serverVersion !== null && anonymousRead !== null && anonymousRead.status < 500
  return { globals, needsUser: isKnown ? !anonymousRead.ok : undefined, findings }
}

function versionFinding(url: string, serverVersion: string | null, version: string): Finding {
  if (serverVersion === null) return passed(`etcd is running at ${url}`)
  return serverVersion === version
    ? passed(`Quorate ${serverVersion} is running at ${url}`)
    : warning(
        `Quorate ${serverVersion} is running at ${url}, but this CLI is version ${version}`,
        'The versions are compatible. To match them, upgrade the older one.',
      )
}

function clockFindings(date: string | null): Finding[] {
  const skew = date === null ? Number.NaN : Date.now() - Date.parse(date)
  if (Number.isNaN(skew)) return []
  return Math.abs(skew) < MAX_SKEW_MS
    ? [passed("This machine's clock is in sync with the cluster")]
    : [
        warning(
          `This machine's clock is ${Math.round(Math.abs(skew) / 1000)} s ${skew > 0 ? 'ahead of' : 'behind'} the cluster's`,
          'Sync it with NTP. Certificates and tokens depend on the correct time.',
        ),
      ]
}

/** Checks what an unauthenticated client can do. `status` is the HTTP status of its read. */
function authFindings(
  url: string,
  status: number | undefined,
  isQuorate: boolean,
  { user, password }: Globals,
  environment: string | undefined,
): Finding[] {
  const { protocol } = new URL(url)
  const isLocal = isLoopback(new URL(url).host)
  const isUnencrypted = protocol === 'http:' && !isLocal && (user ?? password) !== undefined
  const worker = { name: '<name>', environment }
  const advice = isQuorate
    ? `Run "${wranglerCommand(worker, 'secret put QUORATE_ROOT_PASSWORD')}" with the name of the Worker at that address, then "quorate --user root clusters create default".`
    : 'Run "quorate user add root", "quorate user grant-role root root" and "quorate auth enable".'
  return [
    ...(isUnencrypted ? [failure('Your password is sent unencrypted', 'Use https.')] : []),
    ...(status !== 200
      ? status === undefined || status >= 500
        ? []
        : [passed('Unauthenticated requests are rejected')]
      : isLocal
        ? [passed('No authentication is required on this local endpoint')]
        : [failure(`Anyone who can reach ${url} can read and write all keys`, advice)]),
  ]
}

async function healthFindings(command: Command, isQuorate: boolean): Promise<Finding[]> {
  const client = await connect(command)
  const checkMembers = () => membersFindings(client, globalsOf(command), isQuorate)
  const startedAt = performance.now()
  try {
    await client.call(Range, { key: KEY })
  } catch (error) {
    const { message, code } = error as { readonly message: string; readonly code?: string }
    const problem = `A test read failed: ${message}`
    if (code === 'UNAUTHENTICATED' || hasReason(error, 'userEmpty', 'authFailed', 'noPasswordUser'))
      return [failure(problem, 'Authenticate with --user NAME.')]
    // A permission error still proves that the cluster has a quorum.
    if (code !== 'PERMISSION_DENIED')
      return [
        failure(problem, hasReason(error, 'safeMode') ? runbooks.SAFE_MODE : ''),
        ...(await (isQuorate ? outageFindings(command) : checkMembers())),
      ]
  }
  return [
    passed(
      `The cluster has a quorum (read took ${formatDuration(Math.round(performance.now() - startedAt))})`,
    ),
    ...(await alarmFindings(client)),
    ...(await schemaFindings(client)),
    ...(await checkMembers()),
  ]
}

/** Checks the stored values of each configuration, as far as the user may read them. */
async function schemaFindings(client: Client): Promise<Finding[]> {
  const { prefixes } = await readSchema(client, '').catch(() => ({ prefixes: [] }))
  const project = await loadProject()
  const defined = project.configs.map(({ definition }) => definition.prefix)
  const findings: Finding[] = []
  const publish = "Run the app's deploy script, which also gives a new configuration its values."
  const fix = `Fix it with "${suggest('config set')}".`
  if (project.file && project.problem)
    findings.push(failure(project.problem, 'Until it loads, only the published schemas apply.'))
  for (const prefix of new Set([...prefixes, ...defined])) {
    const config = await readConfig(client, prefix).catch(() => undefined)
    if (config === undefined) continue
    if (!config.isPublished) findings.push(warning(`${prefix} has no published schema`, publish))
    const local = configFor(project, prefix)
    const report = local && !local.definition.fallback ? failure : warning
    for (const problem of checkStoredFields({ ...config, local }))
      findings.push(report(`Invalid value in ${problem}`, fix))
  }
  return findings
}

async function alarmFindings(client: Client): Promise<Finding[]> {
  // Skip this check if the user may not list alarms.
  const { alarms } = await client.call(Alarm, { action: 'GET' }).catch(() => ({ alarms: [] }))
  return alarms.map(({ alarm, memberID }) =>
    failure(
      `Alarm ${alarm} is active on member ${memberID.toString(16)}`,
      alarm === 'CORRUPT' ? runbooks.corruptMember(memberID) : runbooks.NO_SPACE,
    ),
  )
}

/** Checks each member. A Quorate edge routes to members by name, and etcd's have client URLs. */
async function membersFindings(
  client: Client,
  globals: Globals,
  isQuorate: boolean,
): Promise<Finding[]> {
  const { members } = await client
    .call(MemberList, { linearizable: false })
    .catch(() => ({ members: [] }))
  const urls = isQuorate ? [] : members.flatMap(({ clientURLs }) => clientURLs)
  if (!urls.every((url) => mayCall(url, globals)))
    return [
      warning(
        'Cannot check the members: your credentials are only for --endpoints',
        LIST_ENDPOINTS,
      ),
    ]
  const rejections = new Map<string, QuorateError>()
  const statuses = await Promise.all(
    members.map(async ({ name, clientURLs }) => {
      if (name === '') return null
      const member = isQuorate
        ? (await memberEndpoint(globals, name)).client
        : await clientTo(clientURLs, globals, { cluster: undefined })
      return member.call(Status, {}).catch((error: QuorateError) => {
        if (error.reason !== undefined && !isLostReason(error.reason)) rejections.set(name, error)
        return null
      })
    }),
  )
  const last = statuses.reduce(
    (max, status) => (status && status.raftIndex > max ? status.raftIndex : max),
    0n,
  )
  const versions = new Set(statuses.flatMap((status) => (status ? [status.version] : [])))
  const regions = voterRegions(endpointUrls(globals)[0] ?? '', members)
  return [
    ...members.flatMap((member, i): Finding[] => {
      const { name, ID } = member
      const status = statuses[i]
      const rejection = rejections.get(name)
      // A member in safe mode cannot check a token that was issued after it stopped.
      const problem = rejection?.message ?? status?.errors.find((e) => e.startsWith(SAFE_MODE))
      const isInSafeMode = rejection === undefined || hasReason(rejection, 'safeMode')
      if (problem !== undefined)
        return [failure(`${name}: ${problem}`, isInSafeMode ? runbooks.SAFE_MODE : '')]
      const region = replicaRegion(member)
      // Reads fail over to other members, so a missing replica only adds latency.
      if (region !== null && status == null)
        return [
          warning(
            `The read replica ${replicaName(region)} ${name === '' ? 'has not started' : 'is unreachable'}`,
            `If this persists, run "quorate replicas remove ${region}", then "quorate replicas add ${region}".`,
          ),
        ]
      if (status == null) {
        const absent = name === '' ? `${ID.toString(16)} has not started` : `${name} is unreachable`
        return [failure(absent, runbooks.lostMember(ID))]
      }
      return statusFindings(name, status, last)
    }),
    ...(versions.size > 1
      ? [
          warning(
            `The members run different versions: ${[...versions].join(', ')}`,
            'This is expected during a deployment. Otherwise, upgrade the older members.',
          ),
        ]
      : []),
    ...(regions.length === 0 ? [] : faultToleranceFindings(regions)),
  ]
}

/** Checks a member's lag and storage. `last` is the highest log index of any member. */
function statusFindings(name: string, status: StatusResponse, last: bigint): Finding[] {
  return [
    ...(last - status.raftIndex > MAX_LAG
      ? [
          warning(
            `${name} is ${last - status.raftIndex} entries behind`,
            'Check again in a minute.',
          ),
        ]
      : []),
    ...(status.dbSizeQuota > 0n && status.dbSizeInUse * 10n > status.dbSizeQuota * 8n
      ? [warning(`${name} has used over 80% of its storage quota`, runbooks.COMPACT)]
      : []),
  ]
}
