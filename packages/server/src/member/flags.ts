/**
 * Parses etcd's flags for `quorate etcd`, from the command line and `ETCD_*` variables. As in etcd,
 * `--config-file` replaces both.
 */
import { readFileSync } from 'node:fs'
import { parse as parseYAML } from 'yaml'
import { MAX_REQUEST_BYTES } from '../../../../src/limits.ts'

/** Thrown for a configuration that etcd would also reject, or that Quorate does not support. */
export class FlagError extends Error {
  readonly exitCode: number

  /** As in etcd, the exit code is 2 if a flag cannot be parsed, and 1 if its value is invalid. */
  constructor(message: string, exitCode = 1) {
    super(message)
    this.exitCode = exitCode
  }
}

/** The supported flags, with etcd's defaults. */
const SUPPORTED = {
  name: 'default',
  'data-dir': '',
  'listen-client-urls': 'http://localhost:2379',
  'listen-client-http-urls': '',
  'advertise-client-urls': 'http://localhost:2379',
  'listen-peer-urls': 'http://localhost:2380',
  'initial-advertise-peer-urls': 'http://localhost:2380',
  'listen-metrics-urls': '',
  'initial-cluster': '',
  'initial-cluster-state': 'new',
  'initial-cluster-token': 'etcd-cluster',
  'force-new-cluster': false,
  'cert-file': '',
  'key-file': '',
  'client-cert-auth': false,
  'trusted-ca-file': '',
  'client-crl-file': '',
  'auto-tls': false,
  'self-signed-cert-validity': '1',
  'peer-cert-file': '',
  'peer-key-file': '',
  'peer-client-cert-file': '',
  'peer-client-key-file': '',
  'peer-client-cert-auth': false,
  'peer-trusted-ca-file': '',
  'peer-crl-file': '',
  'peer-cert-allowed-cn': '',
  'peer-cert-allowed-hostname': '',
  'peer-skip-client-san-verification': false,
  'peer-auto-tls': false,
  'tls-min-version': 'TLS1.2',
  'cipher-suites': '',
  'grpc-keepalive-min-time': '5s',
  'grpc-keepalive-interval': '2h',
  'grpc-keepalive-timeout': '20s',
  'max-concurrent-streams': '4294967295',
  'auth-token': 'simple',
  'auth-token-ttl': '300',
  'quota-backend-bytes': '0',
  'auto-compaction-mode': 'periodic',
  'auto-compaction-retention': '0',
  'corrupt-check-time': '0s',
  'max-learners': '1',
  'max-txn-ops': '128',
  'max-request-bytes': '1572864',
  'heartbeat-interval': '100',
  'election-timeout': '1000',
  'watch-progress-notify-interval': '10m',
  'strict-reconfig-check': true,
  'log-level': 'info',
  'log-format': 'json',
  'log-outputs': 'default',
  // Flags specific to Quorate.
  'peer-secret-file': '',
  'insecure-peers': false,
  'initial-snapshot': '',
  sleep: false,
} as const

type Defaults = typeof SUPPORTED
export type Flags = {
  readonly [K in keyof Defaults]: Defaults[K] extends boolean ? boolean : string
}

/**
 * Flags that only tune etcd's internals, such as speed, memory and files. They are accepted with a
 * warning that they have no effect.
 */
const WITHOUT_EFFECT = `snapshot-count max-snapshots max-wals snapshot-catchup-entries memory-mlock
backend-bbolt-freelist-type backend-batch-interval backend-batch-limit raft-read-timeout
raft-write-timeout initial-election-tick-advance compaction-batch-limit compaction-sleep-interval
bootstrap-defrag-threshold-megabytes warning-apply-duration warning-unary-request-duration
compact-hash-check-time downgrade-check-time logger v2-deprecation socket-reuse-port
socket-reuse-address feature-gates metrics enable-log-rotation log-rotation-config-json
discovery-fallback discovery-dial-timeout discovery-request-timeout discovery-keepalive-time
discovery-keepalive-timeout discovery-insecure-transport discovery-insecure-skip-tls-verify
distributed-tracing-address distributed-tracing-service-name distributed-tracing-instance-id
distributed-tracing-sampling-rate enable-pprof`.split(/\s+/)

/**
 * Boolean flags from etcd 3.3 to 3.5, and boolean flags that etcd itself ignores. They have no
 * effect in Quorate.
 */
const OLD_SWITCHES = `initial-corrupt-check compact-hash-check-enabled enable-lease-checkpoint
enable-lease-checkpoint-persist txn-mode-write-with-shared-buffer stop-grpc-service-on-defrag debug
cluster-active-size cluster-remove-delay cluster-sync-interval config force max-result-buffer
max-retry-attempts peer-heartbeat-interval peer-election-timeout retry-interval snapshot v
vv`.split(/\s+/)
/**
 * Flags that take a value but are not used. They are either obsolete, or only matter in combination
 * with a flag that Quorate rejects.
 */
const UNUSED = `enable-v2v3 wait-cluster-ready-timeout log-output log-package-levels
proxy-failure-wait proxy-refresh-interval proxy-dial-timeout proxy-write-timeout proxy-read-timeout
discovery-srv-name discovery-proxy discovery-cert discovery-key discovery-cacert discovery-user
discovery-password`.split(/\s+/)

/**
 * Flags that have only one supported value. If another value is set, `why` is shown to the user.
 */
type Fixed = Readonly<Record<string, { readonly value: string; readonly why: string }>>

const NO_SELF_CONNECTIONS = 'a member never connects to its own client port'
/**
 * Flags whose other values are ignored with a warning. Ignoring them does not make the member any
 * less safe.
 */
const IGNORED: Fixed = {
  'wal-dir': { value: '', why: 'the log and the keys are in one database in --data-dir' },
  'unsafe-no-fsync': { value: 'false', why: 'acknowledged writes are always on disk' },
  'pre-vote': { value: 'true', why: 'elections always start with a pre-vote' },
  'enable-v2': { value: 'false', why: 'the v2 API is not supported' },
  'enable-distributed-tracing': {
    value: 'false',
    why: 'responses report their timing in the Server-Timing header instead',
  },
  'client-cert-file': { value: '', why: NO_SELF_CONNECTIONS },
  'client-key-file': { value: '', why: NO_SELF_CONNECTIONS },
  'bcrypt-cost': {
    value: '10',
    why: 'passwords are hashed with PBKDF2, or with bcrypt at cost 10 (QUORATE_PASSWORD_SCHEME)',
  },
}

const ALL_CLIENTS = 'any certificate signed by --trusted-ca-file may connect. Use users and roles'
const DISCOVERY = 'list the members in --initial-cluster instead'
/**
 * Flags whose other values are rejected. Ignoring them would weaken security or start the wrong
 * cluster.
 */
const FIXED: Fixed = {
  'enable-grpc-gateway': { value: 'true', why: 'the JSON API cannot be turned off' },
  cors: { value: '*', why: 'origins cannot be restricted. Enable auth, or use a proxy' },
  'host-whitelist': { value: '*', why: 'host names cannot be restricted. Use TLS or a proxy' },
  'client-cert-allowed-cn': { value: '', why: ALL_CLIENTS },
  'client-cert-allowed-hostname': { value: '', why: ALL_CLIENTS },
  'tls-max-version': { value: 'TLS1.3', why: 'TLS 1.3 cannot be turned off' },
  'ca-file': { value: '', why: 'use --trusted-ca-file and --client-cert-auth' },
  'peer-ca-file': { value: '', why: 'use --peer-trusted-ca-file and --peer-client-cert-auth' },
  proxy: { value: 'off', why: "run etcd's own gateway or grpc-proxy in front of a member" },
  discovery: { value: '', why: DISCOVERY },
  'discovery-token': { value: '', why: DISCOVERY },
  'discovery-endpoints': { value: '', why: DISCOVERY },
  'discovery-srv': { value: '', why: DISCOVERY },
}

/** Boolean flags, which need no value, as in Go. */
const SWITCHES: ReadonlySet<string> = new Set([
  ...Object.entries(SUPPORTED).flatMap(([name, value]) =>
    typeof value === 'boolean' ? [name] : [],
  ),
  ...Object.entries({ ...FIXED, ...IGNORED }).flatMap(([name, { value }]) =>
    /^(true|false)$/.test(value) ? [name] : [],
  ),
  ...OLD_SWITCHES,
  ...'enable-pprof memory-mlock socket-reuse-port socket-reuse-address initial-election-tick-advance'.split(
    ' ',
  ),
  ...'enable-log-rotation discovery-insecure-transport discovery-insecure-skip-tls-verify'.split(
    ' ',
  ),
])

type RawFlags = ReadonlyMap<string, string>

/** An action to run instead of starting a member. */
export type InfoAction = 'help' | 'version'

/** Parses the flags. Calls `warn` for each setting that has no effect. Throws a FlagError. */
export function readFlags(
  argv: readonly string[],
  env: Readonly<Record<string, string | undefined>>,
  warn: (text: string) => void,
): Flags | InfoAction {
  const args = fromArguments(argv)
  if (args === 'help' || args === 'version') return args
  const file = args.get('config-file') ?? env.ETCD_CONFIG_FILE ?? ''
  const explicit = new Map([...fromVariables(env, warn), ...args])
  explicit.delete('config-file')
  if (file !== '')
    for (const name of explicit.keys()) warn(`--${name} is ignored because --config-file is set`)
  const rawFlags = file === '' ? explicit : fromFile(file, warn)
  if (file === '' && rawFlags.has('listen-client-urls') && !rawFlags.has('advertise-client-urls'))
    throw new FlagError(
      '--advertise-client-urls is required when --listen-client-urls is set explicitly',
    )
  const flags: Record<string, string | boolean> = { ...SUPPORTED }
  for (const [name, text] of rawFlags) {
    if (text === '' && EMPTY_IS_DEFAULT.includes(name)) continue
    if (Object.hasOwn(SUPPORTED, name))
      flags[name] = SWITCHES.has(name) ? parseBoolean(name, text) : text
    else checkUnsupported(name, text, warn)
  }
  checkCombinations(flags as unknown as Flags, warn)
  return flags as unknown as Flags
}

const EMPTY_IS_DEFAULT = ['tls-min-version', 'log-format', 'auto-compaction-retention']

/** Warns about a flag that has no effect, or throws if ignoring it would be unsafe. */
function checkUnsupported(name: string, text: string, warn: (text: string) => void): void {
  const fixed = FIXED[name] ?? IGNORED[name]
  if (fixed === undefined) {
    warn(`--${name} has no effect`)
    return
  }
  const { value, why } = fixed
  const actual = SWITCHES.has(name) ? String(parseBoolean(name, text)) : text
  if (actual === value || actual === '') return
  // Reject a bcrypt cost above the default, because the member would create weaker hashes than the
  // operator requested.
  if (name in FIXED || (name === 'bcrypt-cost' && Number(actual) > Number(value)))
    throw new FlagError(`--${name} ${JSON.stringify(text)} is not supported: ${why}`)
  warn(`--${name} is ignored: ${why}`)
}

const CLIENT_TLS = [
  'cert-file',
  'auto-tls',
  'client-cert-auth',
  'trusted-ca-file',
  'client-crl-file',
] as const

const KEY_PAIRS = [
  ['cert-file', 'key-file'],
  ['peer-client-cert-file', 'peer-client-key-file'],
] as const

/** Reports supported flags that are incomplete or ineffective in this combination. */
function checkCombinations(flags: Flags, warn: (text: string) => void): void {
  for (const [cert, key] of KEY_PAIRS)
    if ((flags[cert] === '') !== (flags[key] === ''))
      throw new FlagError(`--${cert} and --${key} must be set together`)
  const clients = `${flags['listen-client-urls']},${flags['listen-client-http-urls']}`
  if (!/(^|,)\s*(https|unixs):/i.test(clients))
    for (const name of CLIENT_TLS.filter((flag) => flags[flag]))
      warn(`--${name} does not protect clients: no URL in --listen-client-urls is https`)
  if (flags['client-crl-file'] !== '' && !flags['client-cert-auth'] && !flags['trusted-ca-file'])
    warn('--client-crl-file has no effect without --client-cert-auth or --trusted-ca-file')
  if (
    flags['auth-token-ttl'] !== SUPPORTED['auth-token-ttl'] &&
    flags['auth-token'].startsWith('jwt')
  )
    warn('--auth-token-ttl applies to simple tokens only: set ttl= in --auth-token instead')
  if (flags['listen-client-http-urls'] !== '')
    warn(
      '--listen-client-http-urls does not separate protocols: all client URLs serve gRPC and HTTP',
    )
  if (Number(flags['max-request-bytes']) > MAX_REQUEST_BYTES)
    warn(
      `--max-request-bytes is capped at ${MAX_REQUEST_BYTES}: larger requests fail with "request is too large"`,
    )
}

function isKnown(name: string): boolean {
  const isListed = ['config-file', ...WITHOUT_EFFECT, ...OLD_SWITCHES, ...UNUSED].includes(name)
  return isListed || [SUPPORTED, FIXED, IGNORED].some((flags) => Object.hasOwn(flags, name))
}

function parseBoolean(name: string, text: string): boolean {
  if (/^(1|t|T|true|True|TRUE)$/.test(text)) return true
  if (/^(0|f|F|false|False|FALSE)$/.test(text)) return false
  throw new FlagError(`invalid boolean value ${JSON.stringify(text)} for -${name}: parse error`, 2)
}

/** Strips the `experimental-` prefix, which some flags had until etcd 3.6. */
function stripExperimental(text: string): string {
  return text.replace(/^experimental-/, '')
}

/** Parses arguments as Go does: one or two dashes, and the value after `=` or a space. */
function fromArguments(argv: readonly string[]): RawFlags | InfoAction {
  const rawFlags = new Map<string, string>()
  const rest = [...argv]
  if (rest[0] === 'gateway' || rest[0] === 'grpc-proxy')
    throw new FlagError(`${rest[0]} is not supported: run etcd's own in front of a member`)
  for (let arg = rest.shift(); arg !== undefined; arg = rest.shift()) {
    const [, rawName, value] = /^--?([a-z][\w-]*)(?:=(.*))?$/s.exec(arg) ?? []
    if (rawName === undefined)
      throw new FlagError(`${JSON.stringify(arg)} is not a valid flag`, arg.startsWith('-') ? 2 : 1)
    if (rawName === 'help' || rawName === 'h') return 'help'
    if (rawName === 'version') return 'version'
    const name = stripExperimental(rawName)
    if (!isKnown(name)) throw new FlagError(`flag provided but not defined: -${rawName}`, 2)
    const text = value ?? (SWITCHES.has(name) ? 'true' : rest.shift())
    if (text === undefined) throw new FlagError(`flag needs an argument: -${rawName}`, 2)
    rawFlags.set(name, text)
  }
  return rawFlags
}

function fromVariables(
  env: Readonly<Record<string, string | undefined>>,
  warn: (text: string) => void,
): RawFlags {
  const rawFlags = new Map<string, string>()
  for (const [variable, text] of Object.entries(env)) {
    if (!variable.startsWith('ETCD_') || text === undefined || text === '') continue
    const name = stripExperimental(
      variable.slice('ETCD_'.length).toLowerCase().replaceAll('_', '-'),
    )
    if (isKnown(name)) rawFlags.set(name, text)
    else warn(`unrecognized environment variable ${variable}`)
  }
  return rawFlags
}

/** The sections of the config file, and the flag prefix for the keys in each. */
const SECTIONS: Readonly<Record<string, string>> = {
  'client-transport-security': '',
  'peer-transport-security': 'peer-',
  'discovery-config': 'discovery-',
}
/** Keys in these sections whose flags have a different name. */
const IN_SECTION: Readonly<Record<string, string>> = {
  'peer-allowed-cn': 'peer-cert-allowed-cn',
  'peer-allowed-hostname': 'peer-cert-allowed-hostname',
  'crl-file': 'client-crl-file',
  'allowed-cn': 'client-cert-allowed-cn',
  'allowed-hostname': 'client-cert-allowed-hostname',
}
/** Config file keys whose values are in nanoseconds, although their flags take durations. */
const NANOSECONDS = /^(watch-progress-notify-interval|corrupt-check-time|grpc-keepalive-.*)$/

function fromFile(file: string, warn: (text: string) => void): RawFlags {
  let root: unknown
  try {
    root = parseYAML(readFileSync(file, 'utf8'), { merge: true })
  } catch (error) {
    throw new FlagError(`${file}: ${error instanceof Error ? error.message : error}`)
  }
  const rawFlags = new Map<string, string>()
  const read = (table: unknown, prefix: string, where: string): void => {
    if (table !== null && (typeof table !== 'object' || Array.isArray(table)))
      throw new FlagError(`${file}: ${where} must be a map of keys and values`)
    for (const [rawKey, value] of Object.entries(table ?? {})) {
      // etcd matches keys without regard to case.
      const key = rawKey.toLowerCase()
      const section = table === root && Object.hasOwn(SECTIONS, key) ? SECTIONS[key] : undefined
      if (section !== undefined) read(value, section, key)
      else if (value !== null && value !== '') {
        const rawName = stripExperimental(`${prefix}${key}`)
        const name = IN_SECTION[rawName] ?? rawName
        // Only warn, because etcd ignores unknown keys and its own sample file has obsolete ones.
        if (!isKnown(name)) {
          warn(`${file}: unknown flag --${name}`)
          continue
        }
        rawFlags.set(name, flagText(name, Array.isArray(value) ? value.join(',') : String(value)))
      }
    }
  }
  read(root, '', 'the top level')
  return rawFlags
}

/** Converts a value from the config file to the syntax of its flag. */
function flagText(name: string, text: string): string {
  if (NANOSECONDS.test(name) && /^\d+$/.test(text)) return `${Number(text) / 1e6}ms`
  if (name === 'self-signed-cert-validity' && text === '0') return SUPPORTED[name]
  // etcd reads YAML 1.1, which has more words for booleans.
  if (SWITCHES.has(name) && /^(y|yes|on|n|no|off)$/i.test(text))
    return String(/^(y|on)/i.test(text))
  return text
}

export const HELP = `quorate etcd [flags]

Runs one member of a self-hosted cluster, on 127.0.0.1:2379 by default. Accepts etcd's flags,
ETCD_* environment variables and --config-file. For cluster setups, see docs/guides/self-hosting.md.

Supported etcd flags:

${formatFlagList(Object.keys(SUPPORTED).slice(0, -4))}

Additional flags:

  --peer-secret-file FILE   Authenticate and encrypt peer traffic with a secret of at least 32
                            characters, shared by all members
  --insecure-peers          Allow peer traffic over the network without a secret or certificates.
                            Anyone who can reach the peer port can then act as a member
  --initial-snapshot FILE   Bootstrap a new cluster from an etcd or Quorate snapshot. Only the
                            first member in name order reads the file
  --sleep                   Let an idle cluster sleep, as it does on Cloudflare

Set QUORATE_ROOT_PASSWORD to create a new cluster with a root user and authentication enabled.
`

function formatFlagList(names: readonly string[]): string {
  const lines: string[] = []
  for (const name of names) {
    const last = lines.at(-1)
    if (last === undefined || last.length + name.length > 94) lines.push(`  --${name}`)
    else lines[lines.length - 1] = `${last} --${name}`
  }
  return lines.join('\n')
}
