/**
 * etcd's flags, as `quorate etcd` takes them: from the command line, from `ETCD_*` variables, or
 * from the file that `--config-file` names, which then counts alone, as in etcd.
 */
import { readFileSync } from 'node:fs'
import { parse as parseYAML } from 'yaml'

/** What an etcd would not start with either; or what would not be as it was asked for. */
export class FlagError extends Error {
  readonly exitCode: number

  /** etcd ends with 2 where a flag can't be read, and with 1 where its value is no good. */
  constructor(message: string, exitCode = 1) {
    super(message)
    this.exitCode = exitCode
  }
}

/** Flags that have a meaning here, with etcd's defaults. */
const TAKEN = {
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
  'auth-token': 'simple',
  'quota-backend-bytes': '0',
  'auto-compaction-mode': 'periodic',
  'auto-compaction-retention': '0',
  'corrupt-check-time': '0s',
  'max-txn-ops': '128',
  'heartbeat-interval': '100',
  'election-timeout': '1000',
  'watch-progress-notify-interval': '10m',
  'strict-reconfig-check': true,
  'log-level': 'info',
  'log-format': 'json',
  'log-outputs': 'default',
  // Quorate's own.
  'peer-secret-file': '',
  'insecure-peers': false,
  'initial-snapshot': '',
  sleep: false,
} as const

type Defaults = typeof TAKEN
export type Flags = {
  readonly [K in keyof Defaults]: Defaults[K] extends boolean ? boolean : string
}

/**
 * Flags that only say how an etcd goes about its work: speed, memory, files. A member has its own
 * ways, so they are taken, and the log says that they change nothing.
 */
const WITHOUT_EFFECT = `snapshot-count max-snapshots max-wals snapshot-catchup-entries memory-mlock
backend-bbolt-freelist-type backend-batch-interval backend-batch-limit grpc-keepalive-min-time
grpc-keepalive-interval grpc-keepalive-timeout max-concurrent-streams raft-read-timeout
raft-write-timeout initial-election-tick-advance compaction-batch-limit compaction-sleep-interval
bootstrap-defrag-threshold-megabytes warning-apply-duration warning-unary-request-duration
compact-hash-check-time downgrade-check-time logger v2-deprecation socket-reuse-port
socket-reuse-address feature-gates metrics bcrypt-cost enable-log-rotation log-rotation-config-json
discovery-fallback discovery-dial-timeout discovery-request-timeout discovery-keepalive-time
discovery-keepalive-timeout discovery-insecure-transport discovery-insecure-skip-tls-verify
distributed-tracing-address distributed-tracing-service-name distributed-tracing-instance-id
distributed-tracing-sampling-rate enable-pprof`.split(/\s+/)

const ALL_CLIENTS = 'who has a certificate of --trusted-ca-file may call, and users have roles'
const DISCOVERY = 'members are named by --initial-cluster: nobody is asked for them'
/**
 * Flags that ask for something which is not to be had: `value` is all that they may be, and `why`
 * says what there is.
 */
const FIXED: Readonly<Record<string, { readonly value: string; readonly why: string }>> = {
  'wal-dir': { value: '', why: 'log and keys lie in one database, in --data-dir' },
  'unsafe-no-fsync': { value: 'false', why: 'what is acknowledged is on disk' },
  'pre-vote': { value: 'true', why: 'elections begin with a pre-vote' },
  'enable-grpc-gateway': { value: 'true', why: 'the JSON API is on the same port' },
  'max-request-bytes': {
    value: '1572864',
    why: 'a value has to fit into a row of a Durable Object',
  },
  'max-learners': { value: '1', why: 'a cluster has one learner at a time' },
  'auth-token-ttl': { value: '300', why: 'a simple token lasts 300 s after its last use' },
  'enable-distributed-tracing': {
    value: 'false',
    why: 'answers say where their time went, in the header Server-Timing',
  },
  cors: { value: '*', why: 'every page may read answers, as by default in etcd' },
  'host-whitelist': { value: '*', why: 'a name is not refused: let a firewall do it' },
  'client-cert-file': { value: '', why: 'the members have no calls of their own to clients' },
  'client-key-file': { value: '', why: 'the members have no calls of their own to clients' },
  'client-cert-allowed-cn': { value: '', why: ALL_CLIENTS },
  'client-cert-allowed-hostname': { value: '', why: ALL_CLIENTS },
  'tls-max-version': { value: 'TLS1.3', why: 'the ports speak TLS 1.3 too' },
  discovery: { value: '', why: DISCOVERY },
  'discovery-token': { value: '', why: DISCOVERY },
  'discovery-endpoints': { value: '', why: DISCOVERY },
  'discovery-srv': { value: '', why: DISCOVERY },
  'discovery-srv-name': { value: '', why: DISCOVERY },
  'discovery-proxy': { value: '', why: DISCOVERY },
  'discovery-cert': { value: '', why: DISCOVERY },
  'discovery-key': { value: '', why: DISCOVERY },
  'discovery-cacert': { value: '', why: DISCOVERY },
  'discovery-user': { value: '', why: DISCOVERY },
  'discovery-password': { value: '', why: DISCOVERY },
}

/** Go's flags: these need no value. */
const SWITCHES: ReadonlySet<string> = new Set([
  ...Object.entries(TAKEN).flatMap(([name, value]) => (typeof value === 'boolean' ? [name] : [])),
  ...Object.entries(FIXED).flatMap(([name, { value }]) =>
    /^(true|false)$/.test(value) ? [name] : [],
  ),
  ...'enable-pprof memory-mlock socket-reuse-port socket-reuse-address initial-election-tick-advance'.split(
    ' ',
  ),
  ...'enable-log-rotation discovery-insecure-transport discovery-insecure-skip-tls-verify'.split(
    ' ',
  ),
])

type Texts = ReadonlyMap<string, string>

/** What to do instead of starting a member. */
export type Other = 'help' | 'version'

/** `note` hears what changes nothing. Throws a FlagError. */
export function readFlags(
  argv: readonly string[],
  env: Readonly<Record<string, string | undefined>>,
  note: (text: string) => void,
): Flags | Other {
  const said = fromArguments(argv)
  if (said === 'help' || said === 'version') return said
  const file = said.get('config-file') ?? env.ETCD_CONFIG_FILE ?? ''
  const texts = file === '' ? new Map([...fromVariables(env, note), ...said]) : fromFile(file, note)
  if (file === '' && texts.has('listen-client-urls') && !texts.has('advertise-client-urls'))
    throw new FlagError(
      '--advertise-client-urls is required when --listen-client-urls is set explicitly',
    )
  const flags: Record<string, string | boolean> = { ...TAKEN }
  for (const [name, text] of texts) {
    if (name === 'config-file') continue
    if (Object.hasOwn(TAKEN, name)) flags[name] = SWITCHES.has(name) ? truth(name, text) : text
    else if (Object.hasOwn(FIXED, name)) refuseOther(name, text)
    else note(`--${name} changes nothing here`)
  }
  return flags as unknown as Flags
}

function isKnown(name: string): boolean {
  const isListed = name === 'config-file' || WITHOUT_EFFECT.includes(name)
  return isListed || [TAKEN, FIXED].some((flags) => Object.hasOwn(flags, name))
}

function refuseOther(name: string, text: string): void {
  const { value, why } = FIXED[name] ?? { value: '', why: '' }
  const isSame = SWITCHES.has(name)
    ? String(truth(name, text)) === value
    : text === value || text === ''
  if (!isSame) throw new FlagError(`--${name} ${JSON.stringify(text)} is not to be had: ${why}`)
}

function truth(name: string, text: string): boolean {
  if (/^(1|t|T|true|True|TRUE)$/.test(text)) return true
  if (/^(0|f|F|false|False|FALSE)$/.test(text)) return false
  throw new FlagError(`invalid boolean value ${JSON.stringify(text)} for -${name}: parse error`, 2)
}

/** Until etcd 3.6 some flags began so. */
function nameOf(text: string): string {
  return text.replace(/^experimental-/, '').replace(/^initial-corrupt-check$/, 'feature-gates')
}

/** With one dash or two, and the value behind `=` or a space, as Go has it. */
function fromArguments(argv: readonly string[]): Texts | Other {
  const texts = new Map<string, string>()
  const rest = [...argv]
  if (rest[0] === 'gateway' || rest[0] === 'grpc-proxy')
    throw new FlagError(`there is no ${rest[0]} here: etcd's own works in front of a member`)
  for (let arg = rest.shift(); arg !== undefined; arg = rest.shift()) {
    const [, written, value] = /^--?([a-z][\w-]*)(?:=(.*))?$/s.exec(arg) ?? []
    if (written === undefined)
      throw new FlagError(`${JSON.stringify(arg)} is not a valid flag`, arg.startsWith('-') ? 2 : 1)
    if (written === 'help' || written === 'h') return 'help'
    if (written === 'version') return 'version'
    const name = nameOf(written)
    if (!isKnown(name)) throw new FlagError(`flag provided but not defined: -${written}`, 2)
    const text = value ?? (SWITCHES.has(name) ? 'true' : rest.shift())
    if (text === undefined) throw new FlagError(`flag needs an argument: -${written}`, 2)
    texts.set(name, text)
  }
  return texts
}

function fromVariables(
  env: Readonly<Record<string, string | undefined>>,
  note: (text: string) => void,
): Texts {
  const texts = new Map<string, string>()
  for (const [variable, text] of Object.entries(env)) {
    if (!variable.startsWith('ETCD_') || text === undefined || text === '') continue
    const name = nameOf(variable.slice('ETCD_'.length).toLowerCase().replaceAll('_', '-'))
    if (isKnown(name)) texts.set(name, text)
    else note(`unrecognized environment variable ${variable}`)
  }
  return texts
}

/** Sections of the file, and how its keys begin as flags. */
const SECTIONS: Readonly<Record<string, string>> = {
  'client-transport-security': '',
  'peer-transport-security': 'peer-',
}
/** Keys of these sections that are not called as their flags are. */
const IN_SECTION: Readonly<Record<string, string>> = {
  'peer-allowed-cn': 'peer-cert-allowed-cn',
  'peer-allowed-hostname': 'peer-cert-allowed-hostname',
  'allowed-cn': 'client-cert-allowed-cn',
  'allowed-hostname': 'client-cert-allowed-hostname',
}
/** Keys of the file that are nanoseconds, where their flags are durations. */
const NANOSECONDS = /^(watch-progress-notify-interval|corrupt-check-time)$/

function fromFile(file: string, note: (text: string) => void): Texts {
  let root: unknown
  try {
    root = parseYAML(readFileSync(file, 'utf8'))
  } catch (error) {
    throw new FlagError(`${file}: ${error instanceof Error ? error.message : error}`)
  }
  const texts = new Map<string, string>()
  const read = (table: unknown, prefix: string): void => {
    for (const [key, value] of Object.entries((table ?? {}) as object)) {
      const section = prefix === '' ? SECTIONS[key] : undefined
      if (section !== undefined) read(value, section)
      else if (value !== null && value !== '') {
        const written = nameOf(`${prefix}${key}`)
        const name = IN_SECTION[written] ?? written
        // As in etcd, whose own example has keys of versions that are long gone.
        if (!isKnown(name)) {
          note(`${file}: there is no flag --${name}`)
          continue
        }
        const text = Array.isArray(value) ? value.join(',') : String(value)
        const isBare = NANOSECONDS.test(name) && /^\d+$/.test(text)
        texts.set(name, isBare ? `${Number(text) / 1e6}ms` : text)
      }
    }
  }
  read(root, '')
  return texts
}

export const HELP = `quorate etcd [flags]

Runs one member of a cluster, as etcd does: with etcd's flags, its ETCD_* variables and its
--config-file, on 127.0.0.1:2379 if you say nothing. docs/own-machines.md has whole clusters.

Flags as in etcd:

${listed(Object.keys(TAKEN).slice(0, -4))}

And its own:

  --peer-secret-file FILE   32 characters or more that all members share: peers prove by it who they
                            are, and what they say is encrypted
  --insecure-peers          lets members talk to each other across a network without that, or
                            certificates: whoever reaches the port is then a member
  --initial-snapshot FILE   a new cluster begins with what this snapshot holds, of etcd or Quorate;
                            of its members the first by name reads it
  --sleep                   with nothing to do the cluster falls silent, as on Cloudflare

QUORATE_ROOT_PASSWORD closes a new cluster: it has a user root, and auth is on.
`

function listed(names: readonly string[]): string {
  const lines: string[] = []
  for (const name of names) {
    const last = lines.at(-1)
    if (last === undefined || last.length + name.length > 94) lines.push(`  --${name}`)
    else lines[lines.length - 1] = `${last} --${name}`
  }
  return lines.join('\n')
}
