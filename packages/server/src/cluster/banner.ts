/** The banner that `npm start` and `quorate dev` print once the cluster is ready. */

import { join } from 'node:path'
import { QUORATE_VERSION } from '../../../../src/version.ts'
import { TLS_DIR } from '../runtime/data-dir.ts'
import { allMembers, type DataDir } from './data.ts'
import type { Options } from './options.ts'
import { type Ports, urlAt } from './ports.ts'

const COLUMNS = 80

type Cluster = Pick<DataDir, 'initialMembers' | 'replicas' | 'separate'>

interface Mode extends Pick<Options, 'rtt' | 'tls' | 'strict' | 'service'> {
  /** True if QUORATE_ROOT_PASSWORD is set, so clients must authenticate. */
  readonly authRequired: boolean
  /** Whether to omit the members and the examples. */
  readonly isBrief?: boolean
}

/**
 * Returns the banner. `dir` is the data directory, relative to the user's working directory.
 * Scripts and tests read the cluster's URL from the "serves etcd's v3 API on" line.
 */
export function banner(
  cluster: Cluster,
  ports: Ports,
  pids: ReadonlyMap<string, number>,
  dir: string,
  mode: Mode,
): string {
  const url = urlAt(ports, ports.common)
  const spare = ports.members.slice(cluster.initialMembers.length).map(({ port }) => port)
  const binding = mode.service
    ? `service "${mode.service}", entrypoint QuorateBinding`
    : 'off (see --service in --help)'
  const details = [`Dashboard    ${url}/ui`, `Binding      ${binding}`, `Data         ${dir}`]
  if (spare.length > 0) details.push(`Spare ports  ${spare[0]}-${spare.at(-1)}, for new members`)
  if (mode.rtt !== undefined) details.push(`Latency      emulated from ${mode.rtt}`)
  if (mode.strict) details.push("Strict mode  emulates Cloudflare's limits and delays")
  const heading = `
Quorate ${QUORATE_VERSION} serves etcd's v3 API on ${url}

  ${details.join('\n  ')}
`
  // The app's own output follows.
  if (mode.isBrief) return `${heading}\n`
  return `${heading}
  ${memberTable(cluster, ports, pids).join('\n  ')}

${examples(url, dir, mode)}

Press Ctrl-C to stop. Your data is kept.
`
}

/** Returns the width of a table column that holds the members' names. */
export function nameWidth(members: readonly { readonly name: string }[]): number {
  return Math.max(8, ...members.map(({ name }) => name.length + 2))
}

function memberTable(cluster: Cluster, ports: Ports, pids: ReadonlyMap<string, number>): string[] {
  const members = allMembers(cluster)
  const row = (name: string, region: string, url: string, pid: unknown) =>
    `${name.padEnd(nameWidth(members))}${region.padEnd(10)}${cluster.separate ? `${url.padEnd(26)}${pid}` : url}`
  const rows = members.map(({ name, region }) => {
    const port = ports.members.find((member) => member.name === name)?.port
    return row(name, region, port === undefined ? '-' : urlAt(ports, port), pids.get(name))
  })
  return [row('Member', 'Region', 'URL', 'PID'), ...rows]
}

function examples(url: string, dir: string, { tls, authRequired }: Mode): string {
  // Always pass --endpoints, even for the default URL, because the user's QUORATE_ENDPOINTS may
  // point to another cluster.
  const flags = [`--endpoints ${url}`]
  const notes: string[] = []
  if (tls?.pair === null) flags.push(`--cacert ${shellQuote(join(dir, TLS_DIR, 'cert.pem'))}`)
  else if (tls !== undefined)
    notes.push('If a private CA signed your certificate, add --cacert FILE.')
  if (tls?.clientCertAuth || tls?.trustedCa !== undefined) {
    flags.push('--cert client.pem', '--key client.key')
    notes.push('Replace client.pem and client.key with your client certificate and key.')
  }
  if (authRequired) {
    flags.push('--user root')
    notes.push('When prompted, enter the password from QUORATE_ROOT_PASSWORD.')
  }
  // A cluster that requires authentication is not created automatically by the first request.
  const [intro, ...commands] = authRequired
    ? [
        'In another terminal, create the cluster (first run only) and write a key:',
        'clusters create default',
        'put hello world',
      ]
    : ['Try it in another terminal:', 'put hello world', 'get hello']
  const lines = commands.map((command) => wrapCommand(`npx quorate ${command}`, flags))
  return [intro, lines.join('\n'), notes.join('\n')].join('\n\n').trimEnd()
}

/** Appends flags to a shell command, with backslash continuations to keep lines within COLUMNS. */
function wrapCommand(command: string, flags: readonly string[]): string {
  const lines: string[] = []
  let line = `  ${command}`
  for (const flag of flags) {
    if (`${line} ${flag} \\`.length <= COLUMNS) line += ` ${flag}`
    else {
      lines.push(`${line} \\`)
      line = `    ${flag}`
    }
  }
  return [...lines, line].join('\n')
}

function shellQuote(word: string): string {
  return /^[\w./-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`
}
