/** What can be asked of a cluster. */

import type { Client } from '@quorate/client'
import { Alarm, type Member, MemberList, Range, Status } from '@quorate/client/rpc'
import type { Command } from 'commander'
import { clusterPath } from '../admin-api.ts'
import { clientTo, connect, endpointsOf, tlsOf } from '../connect.ts'
import { fetchWith } from '../fetch.ts'
import { type Globals, globalsOf } from '../globals.ts'
import { timeOf } from '../output/units.ts'
import { hasReason } from '../reason.ts'
import type { Deployment } from './bindings.ts'
import { doubtful, type Finding, spreadOf, well, wrong } from './finding.ts'

/** An answer's date is in whole seconds, and it was under way. */
const SKEW_MS = 5000
/** Entries of the log that a member may be behind while others write. */
const LAG = 1000n
const KEY = Buffer.from('quorate-doctor')

export async function clusterFindings(
  command: Command,
  version: string,
): Promise<Deployment & { readonly findings: Finding[] }> {
  const globals = globalsOf(command)
  const [url = ''] = endpointsOf(globals)
  const fetch = fetchWith(tlsOf(globals))
  const signal = () => AbortSignal.timeout(globals.commandTimeout)
  let response: Response
  try {
    response = await fetch(`${url}/version`, { signal: signal() })
  } catch (error) {
    const isChosen = command.parent?.getOptionValueSource('endpoints') !== 'default'
    // An app with its cluster inside has none here.
    const found = isChosen ? wrong : doubtful
    const finding = found(
      `${url} can't be reached: ${(error as Error).message}`,
      'Say where the cluster is by --endpoints, or start one: quorate dev',
    )
    return { globals, needsUser: undefined, findings: [finding] }
  }
  await response.text()
  const own = response.headers.get('quorate-version')
  const door = await fetch(`${url}${own ? clusterPath(command) : ''}/v3/kv/range`, {
    method: 'POST',
    body: JSON.stringify({ key: KEY.toString('base64') }),
    signal: signal(),
  }).catch(() => null)
  await door?.text()
  const findings = [
    versionFinding(url, own, version),
    ...clockFindings(response.headers.get('date')),
    ...doorFindings(url, door?.status, own !== null, globals),
    ...(await healthFindings(command)),
    ...(await membersFindings(command, globals, own === null ? null : url)),
  ]
  const isKnown = own !== null && door !== null && door.status < 500
  return { globals, needsUser: isKnown ? !door.ok : undefined, findings }
}

function versionFinding(url: string, own: string | null, version: string): Finding {
  if (own === null) return well(`An etcd answers at ${url}`)
  return own === version
    ? well(`Quorate ${own} answers at ${url}`)
    : doubtful(
        `Quorate ${own} answers at ${url}, and this program is of ${version}`,
        'They understand each other. Deploy the newer one, or install it here.',
      )
}

function clockFindings(date: string | null): Finding[] {
  const skew = date === null ? Number.NaN : Date.now() - Date.parse(date)
  if (Number.isNaN(skew)) return []
  return Math.abs(skew) < SKEW_MS
    ? [well("This machine's clock is that of the cluster")]
    : [
        doubtful(
          `This machine's clock is ${Math.round(Math.abs(skew) / 1000)} s ${skew > 0 ? 'ahead of' : 'behind'} the cluster's`,
          'Set it by NTP: certificates and tokens have their times.',
        ),
      ]
}

/** What a stranger gets, who says nothing of himself. */
function doorFindings(
  url: string,
  status: number | undefined,
  isOurs: boolean,
  { user, password }: Globals,
): Finding[] {
  const { protocol, hostname } = new URL(url)
  const isHere = /^(localhost|127\.[\d.]+|\[::1\])$/.test(hostname)
  const isPlain = protocol === 'http:' && !isHere && (user ?? password) !== undefined
  const lock = isOurs
    ? 'npx wrangler secret put QUORATE_ROOT_PASSWORD, then: quorate --user root clusters create default'
    : 'quorate user add root, quorate user grant-role root root, quorate auth enable'
  return [
    ...(isPlain ? [wrong('Your password travels for all to read', 'Use https.')] : []),
    ...(status !== 200
      ? status === undefined || status >= 500
        ? []
        : [well('Strangers are refused')]
      : isHere
        ? [well('Who is on this machine gets in, and nobody else')]
        : [wrong(`Whoever finds ${url} can read and write all of it`, lock)]),
  ]
}

async function healthFindings(command: Command): Promise<Finding[]> {
  const client = await connect(command)
  const began = performance.now()
  try {
    await client.call(Range, { key: KEY })
  } catch (error) {
    const { message, code } = error as { readonly message: string; readonly code?: string }
    // Whoever may not read this key was understood by a majority all the same.
    if (code !== 'PERMISSION_DENIED')
      return [
        wrong(
          `It does not read: ${message}`,
          code === 'UNAUTHENTICATED' ||
            hasReason(error, 'userEmpty', 'authFailed', 'noPasswordUser')
            ? 'Say who asks: --user NAME'
            : 'If a majority of its members is lost for good: quorate recover',
        ),
      ]
  }
  return [
    well(`A majority answers, in ${timeOf(Math.round(performance.now() - began))}`),
    ...(await alarmFindings(client)),
  ]
}

const ALARMS: Readonly<Record<string, string>> = {
  NOSPACE: 'Its database is full: quorate compaction, quorate defrag, quorate alarm disarm',
  CORRUPT: 'Its members hold different data: remove and add the one that differs.',
}

async function alarmFindings(client: Client): Promise<Finding[]> {
  // Who may not ask for alarms hears of none.
  const { alarms } = await client.call(Alarm, { action: 'GET' }).catch(() => ({ alarms: [] }))
  return alarms.map(({ alarm, memberID }) =>
    wrong(`Alarm ${alarm} of member ${memberID.toString(16)}`, ALARMS[alarm] ?? ''),
  )
}

/** `url`: of the Quorate that leads to each member by its name; null: each has a URL of its own. */
async function membersFindings(
  command: Command,
  globals: Globals,
  url: string | null,
): Promise<Finding[]> {
  const client = await connect(command)
  const { members } = await client
    .call(MemberList, { linearizable: false })
    .catch(() => ({ members: [] }))
  const { clusterName: _, ...plain } = globals
  const standings = await Promise.all(
    members.map(async ({ name, clientURLs }) => {
      const urls = url === null ? clientURLs : [`${url}${clusterPath(command)}/members/${name}`]
      return (await clientTo(urls, plain)).call(Status, {}).catch(() => null)
    }),
  )
  const last = standings.reduce(
    (most, one) => (one && one.raftIndex > most ? one.raftIndex : most),
    0n,
  )
  const versions = new Set(standings.flatMap((one) => (one ? [one.version] : [])))
  const voters = members.filter(({ isLearner }) => !isLearner)
  return [
    ...members.flatMap(({ name, ID }, i): Finding[] => {
      const one = standings[i]
      if (one == null)
        return [
          wrong(
            `${name} does not answer`,
            `If it is lost for good: quorate member remove ${ID.toString(16)}, then quorate member add`,
          ),
        ]
      return [
        ...(last - one.raftIndex > LAG
          ? [
              doubtful(
                `${name} is ${last - one.raftIndex} entries behind`,
                'Look again in a minute.',
              ),
            ]
          : []),
        ...(one.dbSizeQuota > 0n && one.dbSizeInUse * 10n > one.dbSizeQuota * 8n
          ? [doubtful(`${name} has used 80% of its room`, 'quorate compaction, quorate defrag')]
          : []),
      ]
    }),
    ...(versions.size > 1
      ? [
          doubtful(
            `Its members are of versions ${[...versions].join(', ')}`,
            'Is a deploy under way?',
          ),
        ]
      : []),
    ...(voters.length === 0 ? [] : spreadOf(voters.map(regionOf))),
  ]
}

/** Of a member of Quorate: its peer URL is `http://<name>.<region>:2380`. Else empty. */
function regionOf({ name, peerURLs }: Member): string {
  const host = URL.canParse(peerURLs[0] ?? '') ? new URL(peerURLs[0] ?? '').hostname : ''
  const region = host.startsWith(`${name}.`) ? host.slice(name.length + 1) : ''
  return region === 'auto' ? '' : region
}
