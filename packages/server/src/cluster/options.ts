/** The options of `npm start`. Flags override environment variables, which override defaults. */

import { resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import { configuredRegions, isRegion, REGIONS } from '../../../../src/cluster/regions.ts'
import { replicaRegionsProblem, splitReplicaRegions } from '../../../../src/cluster/replicas.ts'
import {
  MEMORY_BUDGET_BYTES,
  MIN_MEMORY_BUDGET_BYTES,
  SELF_HOSTED_MEMORY_BUDGET_BYTES,
} from '../../../../src/limits.ts'
import { parseRetention, RetentionError } from '../../../../src/member/background/retention.ts'
import { parseLeaderPreference } from '../../../../src/member/leadership/placement.ts'
import { flagOf, SETTINGS } from '../../../../src/member/settings.ts'
import { readBootstrapFile } from '../runtime/data-dir.ts'
import type { TlsFlags } from '../runtime/tls.ts'

export interface Options {
  /** The cluster's port, or 0 to pick a free one. */
  readonly port: number
  readonly dataDir: string
  /**
   * The number of members. Defaults to the value recorded in the data directory, or to {@link
   * DEFAULT_MEMBERS} for a new cluster.
   */
  readonly members: number | undefined
  readonly regions: readonly string[] | undefined
  /** The regions of the default cluster's read replicas. */
  readonly replicas: readonly string[] | undefined
  /** The Worker's variables that options set, such as QUORATE_LEADERS. */
  readonly vars: Readonly<Record<string, string>>
  /**
   * If true, the gRPC proxy serves gRPC and JSON on each port. Otherwise workerd serves JSON only.
   */
  readonly front: boolean
  /** The TLS settings for all ports. Undefined if TLS is off. */
  readonly tls: TlsFlags | undefined
  /** The Worker's main module. */
  readonly entry: string
  /** The unparsed value of --rtt. Undefined if no latency is emulated. */
  readonly rtt: string | undefined
  /**
   * Whether each member runs in its own process. Defaults to the setting recorded in the data
   * directory.
   */
  readonly separate: boolean | undefined
  /** Whether to enforce Cloudflare's limits and delays (see rules.ts). Implies `separate`. */
  readonly strict: boolean
  /** Whether to restart a process that exits. */
  readonly restarts: boolean
  /** Whether to show routine log lines too, such as elections, wakes and sleeps. */
  readonly verbose: boolean
  /** The name under which service bindings reach the cluster. Undefined if they do not. */
  readonly service: string | undefined
  /** Whether to start even if `service` cannot be served, because no flag or app requested it. */
  readonly isServiceOptional: boolean
}

/** The defaults of the project in which `quorate dev` runs. `npm start` has none. */
export interface Project {
  readonly defaultDataDir: () => string
  readonly boundService: () => string | undefined
}

const WORKER = fileURLToPath(new URL('../../../../src/worker/main.ts', import.meta.url))
const LATENCY_WORKER = fileURLToPath(new URL('latency.worker.ts', import.meta.url))
const DEFAULT_PORT = 2379
const DEFAULT_SERVICE = 'quorate'
export const DEFAULT_MEMBERS = 3
export const MAX_MEMBERS = 9
/**
 * The highest allowed cluster port. It leaves room for the member ports, which start at the cluster
 * port plus 2.
 */
export const HIGHEST_PORT = 65535 - 1 - MAX_MEMBERS

export const HELP = `Usage: quorate dev [options] [-- command...]
       npm start -- [options]

Runs a local cluster of Durable Objects that serves etcd's v3 API over gRPC and JSON.

Cluster:
  --port N                       Port on 127.0.0.1, or 0 for any free port. Members use
                                 N+2 to N+${MAX_MEMBERS + 1} (default: ${DEFAULT_PORT}) [PORT]
  --data-dir DIR                 Data directory (default: .quorate, or for quorate dev in a
                                 Wrangler project, .wrangler/state/quorate) [DATA_DIR]
  --members N                    Number of members, 1 to ${MAX_MEMBERS} (default: ${DEFAULT_MEMBERS}) [MEMBERS]
  --regions A,B,...              Region of each member (default: ${configuredRegions({})},...) [REGIONS]
                                 Valid: ${REGIONS.join(' ')}
  --replicas A,B,...             Regions that get a read replica (default: none)
                                 [QUORATE_REPLICAS]
  --leaders A,B,...              Members or regions to prefer as leader, best first, or "off"
                                 to never move it (default: follow the writes) [QUORATE_LEADERS]

Your app:
  --service NAME                 Serve service bindings to NAME. quorate dev defaults to the
                                 Quorate binding in the Wrangler configuration, if there is one.
                                 npm start defaults to ${DEFAULT_SERVICE}, except with --port 0
  --no-service                   Do not serve service bindings

Only for quorate dev:
  -e, --env NAME                 Serve the binding of this Wrangler environment (default: the
                                 --env of the command) [CLOUDFLARE_ENV]
  --together                     Run all members in one process
  -- command...                  Run this command when the cluster is ready, and stop with it

Storage and memory:
  --auto-compaction-mode M       periodic or revision [QUORATE_AUTO_COMPACTION_MODE]
  --auto-compaction-retention R  History to keep: hours or a duration such as 10m (periodic),
                                 or a number of revisions (default: 0, no compaction)
                                 [QUORATE_AUTO_COMPACTION_RETENTION]
  --quota-backend-bytes N        Database size above which writes are rejected, or negative
                                 for no limit (default: 8 GiB) [QUORATE_QUOTA_BACKEND_BYTES]
  --max-writes-per-second N      Writes per second above which a cluster rejects them (default:
                                 0, no limit) [QUORATE_MAX_WRITES_PER_SECOND]
  --memory-budget-bytes N        Memory for requests, responses, watches and caches (default:
                                 256 MiB; 80 MiB with --strict) [QUORATE_MEMORY_BUDGET_BYTES]
  --corrupt-check-time D         Compare the members' data this long after a write, such as 1h
                                 (default: 0, never) [QUORATE_CORRUPT_CHECK_TIME]

Watches:
  --watch-progress-notify-interval D
                                 Time between progress notifications (default: 10m; at least
                                 100ms) [QUORATE_WATCH_PROGRESS_NOTIFY_INTERVAL]

TLS:
  --cert-file FILE               Serve only TLS, with this certificate
  --key-file FILE                Private key for --cert-file
  --auto-tls                     Generate a certificate for localhost in the data directory
  --self-signed-cert-validity N  Validity of that certificate in years (default: 1)
  --client-cert-auth             Require a client certificate. For gRPC calls, its common name
                                 is the user
  --trusted-ca-file FILE         Certificate authorities for client certificates
  --client-crl-file FILE         Revocation list for client certificates

Testing and debugging:
  --rtt FILE                     Emulate round-trip times in milliseconds, from a file such as
                                 {"caller":"weur","rtt":{"enam":{"weur":140}}}, or pass
                                 world:<client region> for those of Cloudflare's network [RTT]
  --separate                     Run each member in its own process, listed in DIR/members.json.
                                 In the terminal, type "k m2" to kill a member, "p m2" to pause
                                 it, "c m2" to cut it off, and "r" to recover
  --strict                       Like --separate, but with Cloudflare's limits and delays, and
                                 more faults: "o all" overloads all members, and "d all" resets
                                 them as a deploy does
  --no-restart                   Do not restart a process that exits
  --no-grpc                      Run without the gRPC proxy: JSON only, so no etcdctl
  --entry FILE                   Use a different main module for the Worker. With --rtt, it must
                                 wrap latency.worker.ts
  --verbose                      Show all member logs, not only warnings and errors
  --help                         Show this help

Flags override the environment variables in brackets. --members, --regions, --replicas and
--separate are fixed when the cluster is created, and must match if given for an existing data
directory.
`

/** An invalid option. The message is shown to the user. */
export class OptionError extends Error {}

export function parseOptions(
  argv: readonly string[],
  env: Readonly<Record<string, string | undefined>>,
  project?: Project,
): Options | 'help' {
  const flags = readFlags(argv, project !== undefined)
  if (flags.help) return 'help'
  const pick = (name: string, variable: string): OptionValue | undefined => {
    const flag = flags[name as keyof typeof flags]
    if (typeof flag === 'string') return { text: flag, from: `--${name}` }
    const text = env[variable]
    return text === undefined || text === '' ? undefined : { text, from: variable }
  }
  const portOption = pick('port', 'PORT')
  const port = portOption ? integer(portOption, 0, HIGHEST_PORT) : DEFAULT_PORT
  const dataDir = pick('data-dir', 'DATA_DIR')?.text ?? project?.defaultDataDir() ?? '.quorate'
  if (dataDir === '') throw new OptionError('--data-dir must not be empty')
  // In a new cluster of `quorate dev`, members can be killed individually.
  const prefersSeparate = project && !flags.together && readBootstrapFile(dataDir) === undefined
  const members = pick('members', 'MEMBERS')
  const count = members && integer(members, 1, MAX_MEMBERS)
  const regions = pick('regions', 'REGIONS')
  const replicas = pick('replicas', 'QUORATE_REPLICAS')
  const rtt = pick('rtt', 'RTT')?.text
  const defaultEntry = rtt === undefined ? WORKER : LATENCY_WORKER
  const mode = pick('auto-compaction-mode', 'QUORATE_AUTO_COMPACTION_MODE')
  const retention = pick('auto-compaction-retention', 'QUORATE_AUTO_COMPACTION_RETENTION')
  checkCompaction(mode, retention)
  const memory = pick('memory-budget-bytes', 'QUORATE_MEMORY_BUDGET_BYTES')
  const strict = flags.strict ?? false
  const defaultMemory = strict ? MEMORY_BUDGET_BYTES : SELF_HOSTED_MEMORY_BUDGET_BYTES
  const vars: Record<string, string> = {
    QUORATE_MEMORY_BUDGET_BYTES: String(
      memory ? integer(memory, MIN_MEMORY_BUDGET_BYTES, Number.MAX_SAFE_INTEGER) : defaultMemory,
    ),
    QUORATE_AUTO_COMPACTION_MODE: mode?.text ?? '',
    QUORATE_AUTO_COMPACTION_RETENTION: retention?.text ?? '',
    QUORATE_LEADERS: leaderList(pick('leaders', 'QUORATE_LEADERS')),
  }
  for (const [variable, { parse, expected }] of Object.entries(SETTINGS)) {
    const { text = '', from } = pick(flagOf(variable), variable) ?? {}
    if (parse(text) === null)
      throw new OptionError(`${from}: ${JSON.stringify(text)} is not ${expected}`)
    vars[variable] = text.trim()
  }
  return {
    vars,
    port,
    dataDir: resolve(dataDir),
    members: count,
    regions: regions && regionList(regions, count),
    replicas: replicas && replicaList(replicas),
    front: !(flags['no-grpc'] ?? false),
    tls: tlsFlags(flags),
    entry: flags.entry === undefined ? defaultEntry : resolve(flags.entry),
    rtt,
    separate: strict || prefersSeparate || flags.separate,
    strict,
    restarts: !(flags['no-restart'] ?? false),
    verbose: flags.verbose ?? false,
    service: flags.service || (flags['no-service'] ? undefined : defaultService(port, project)),
    isServiceOptional: !flags.service && project === undefined,
  }
}

function defaultService(port: number, project: Project | undefined): string | undefined {
  if (project !== undefined) return project.boundService()
  // Scripts and tests start temporary clusters on random ports. Apps must not end up using those.
  return port === 0 ? undefined : DEFAULT_SERVICE
}

interface OptionValue {
  readonly text: string
  readonly from: string
}

function readFlags(argv: readonly string[], isDev: boolean) {
  const [string, boolean] = [{ type: 'string' }, { type: 'boolean' }] as const
  const dev = { together: boolean }
  try {
    return parseArgs({
      args: [...argv],
      options: {
        ...Object.fromEntries(Object.keys(SETTINGS).map((name) => [flagOf(name), string])),
        ...((isDev ? dev : {}) as typeof dev),
        port: string,
        'data-dir': string,
        members: string,
        regions: string,
        replicas: string,
        'auto-compaction-mode': string,
        'auto-compaction-retention': string,
        'memory-budget-bytes': string,
        leaders: string,
        'cert-file': string,
        'key-file': string,
        'trusted-ca-file': string,
        'client-crl-file': string,
        'self-signed-cert-validity': string,
        'client-cert-auth': boolean,
        'auto-tls': boolean,
        'no-grpc': boolean,
        entry: string,
        service: string,
        'no-service': boolean,
        separate: boolean,
        strict: boolean,
        'no-restart': boolean,
        verbose: boolean,
        rtt: string,
        help: { type: 'boolean', short: 'h' },
      },
    }).values
  } catch (error) {
    throw new OptionError(error instanceof Error ? error.message : String(error))
  }
}

function tlsFlags(flags: ReturnType<typeof readFlags>): TlsFlags | undefined {
  const pathOf = (name: 'cert-file' | 'key-file' | 'trusted-ca-file' | 'client-crl-file') => {
    if (flags[name] === '') throw new OptionError(`--${name} must not be empty`)
    return flags[name] && resolve(flags[name])
  }
  const [cert, key] = [pathOf('cert-file'), pathOf('key-file')]
  const [trustedCa, crl] = [pathOf('trusted-ca-file'), pathOf('client-crl-file')]
  const clientCertAuth = flags['client-cert-auth'] ?? false
  const validity = flags['self-signed-cert-validity']
  const years = integer({ text: validity ?? '1', from: '--self-signed-cert-validity' }, 1, 100)
  if ((cert === undefined) !== (key === undefined))
    throw new OptionError('--cert-file and --key-file must be set together')
  const requiresClientCert = clientCertAuth || trustedCa !== undefined
  if (crl !== undefined && !requiresClientCert)
    throw new OptionError('--client-crl-file requires --client-cert-auth or --trusted-ca-file')
  if (cert === undefined && !flags['auto-tls']) {
    if (requiresClientCert || validity !== undefined)
      throw new OptionError(
        'TLS options require a certificate. Set --cert-file and --key-file, or --auto-tls',
      )
    return undefined
  }
  if (flags['no-grpc']) throw new OptionError('--no-grpc cannot be combined with TLS')
  const pair = cert === undefined || key === undefined ? null : { cert, key }
  return { pair, years, trustedCa, clientCertAuth, crl }
}

function checkCompaction(mode: OptionValue | undefined, retention: OptionValue | undefined): void {
  try {
    parseRetention(mode?.text, retention?.text)
  } catch (error) {
    if (!(error instanceof RetentionError)) throw error
    const from = [mode?.from, retention?.from].filter((f) => f !== undefined).join(', ')
    throw new OptionError(`${from}: ${error.message}`)
  }
}

function integer({ text, from }: OptionValue, min: number, max: number): number {
  const value = /^\d{1,15}$/.test(text) ? Number(text) : Number.NaN
  if (!(value >= min && value <= max)) {
    throw new OptionError(
      `${from}: ${JSON.stringify(text)} is not a whole number from ${min} to ${max}`,
    )
  }
  return value
}

function leaderList(option: OptionValue | undefined): string {
  const names = parseLeaderPreference(option?.text) ?? ['off']
  for (const name of names) {
    if (!/^[a-z0-9-]{1,63}$/.test(name))
      throw new OptionError(
        `${option?.from}: ${JSON.stringify(name)} is not a valid member or region name`,
      )
  }
  return names.join(',')
}

function replicaList({ text, from }: OptionValue): string[] {
  const regions = splitReplicaRegions(text)
  const problem = replicaRegionsProblem(regions)
  if (problem !== null) throw new OptionError(`${from}: ${problem}`)
  return regions.sort()
}

function regionList({ text, from }: OptionValue, members: number | undefined): string[] {
  const regions = text.split(',').map((name) => name.trim())
  for (const region of regions) {
    if (!isRegion(region))
      throw new OptionError(
        `${from}: unknown region ${JSON.stringify(region)}. Valid regions: ${REGIONS.join(', ')}`,
      )
  }
  if (members !== undefined && regions.length !== members) {
    throw new OptionError(
      `${from}: ${regions.length} regions for ${members} members. List one region per member`,
    )
  }
  return regions
}
