/** The global flags and their environment variables: etcdctl's, plus Quorate's own. */
import { type Command, InvalidArgumentError, Option } from 'commander'
import { CommandError, EXIT } from './errors.ts'
import type { Login } from './logins.ts'
import { FORMATS, type Format } from './output/format.ts'

export interface Globals {
  readonly endpoints: readonly string[]
  /** Each `--env`. Only `init` accepts several, so use `environmentFlag`. */
  readonly env?: readonly string[]
  /** The target's login, whose secrets may be sent only to its URL. */
  readonly savedLogin?: Login
  readonly clusterName?: string
  readonly user?: string
  readonly password?: string
  /** Used unless `user` is set. */
  readonly apiKey?: string
  readonly authJwtToken?: string
  /** The `<client ID>:<client secret>` that gets requests past Cloudflare Access. */
  readonly serviceToken?: string | undefined
  readonly writeOut: Format
  readonly hex?: boolean
  /** The command timeout, in milliseconds. */
  readonly commandTimeout: number
  readonly cacert?: string
  readonly cert?: string
  readonly key?: string
  readonly insecureSkipTlsVerify?: boolean
  /** If false, endpoints without a scheme use https. */
  readonly insecureTransport?: boolean
  readonly explain?: boolean
}

/** etcdctl flags that are accepted and ignored, so that existing scripts keep working. */
const IGNORED = [
  '--dial-timeout <time>',
  '--keepalive-time <time>',
  '--keepalive-timeout <time>',
  '--max-request-bytes <n>',
  '--max-recv-bytes <n>',
  '--debug',
] as const

/** `--insecure-transport=false` is rewritten to `--no-insecure-transport`. */
const SECURE = [
  '--insecure-transport',
  '--no-insecure-transport',
  '--insecure-discovery',
  '--no-insecure-discovery',
] as const

const DEFAULT_ENDPOINTS: readonly string[] = ['127.0.0.1:2379']

/**
 * The default timeout, in milliseconds. The client abandons an attempt after a third of it. With
 * etcdctl's 5 seconds, that is before the edge fails over from a stalled member.
 */
const TIMEOUT_MS = 15_000

export function addGlobals(program: Command): Command {
  program
    .option(
      '-e, --env <name>',
      'environment to act on, or "local" (default: CLOUDFLARE_ENV, or else local)',
      (name, before: readonly string[] = []) => [...before, name],
    )
    .addOption(new Option('--profile [name]').hideHelp())
    .on('option:profile', () => rejectProfile('--profile', '--env'))
  const options = [
    new Option('--endpoints <urls>', 'comma-separated cluster URLs')
      .argParser((text, before: readonly string[]) => [
        ...(before === DEFAULT_ENDPOINTS ? [] : before),
        ...splitList(text),
      ])
      .default(DEFAULT_ENDPOINTS, DEFAULT_ENDPOINTS.join()),
    new Option('--cluster-name <name>', 'name of the cluster, if the deployment has several'),
    new Option('--user <name[:password]>', 'log in as this user'),
    new Option('--password <password>', 'the password, if it is not in --user'),
    new Option('--api-key <key>', 'API key to authenticate with instead of --user'),
    new Option('--auth-jwt-token <token>', 'JWT to authenticate with instead of --user'),
    new Option('--service-token <id:secret>', 'service token for Cloudflare Access'),
    formatOption(),
    new Option('--hex', 'print byte strings and IDs in hexadecimal'),
    new Option('--command-timeout <time>', 'timeout for each request')
      .argParser(parseDuration)
      .default(TIMEOUT_MS, '15s'),
    new Option('--cacert <file>', "CA bundle to verify the server's certificate"),
    new Option('--cert <file>', 'TLS client certificate'),
    new Option('--key <file>', 'TLS client key'),
    new Option('--insecure-skip-tls-verify', "skip verification of the server's certificate"),
    new Option('-d, --discovery-srv <domain>', 'find the cluster in the SRV records of a domain'),
    new Option('--discovery-srv-name <name>', 'suffix of the service in those SRV records'),
    ...[...IGNORED, ...SECURE].map((flags) => new Option(flags).hideHelp()),
    new Option('--explain', 'print a latency breakdown of each request to stderr'),
  ]
  for (const option of options) {
    const variable = envVariable(option)
    const value = process.env[variable] ?? ''
    const isSet = option.required ? value !== '' : parseBoolean(value) === !option.negate
    program.addOption(isSet ? option.env(variable) : option)
  }
  return program
}

/** Ignoring a profile would send a change that is meant for production to the local cluster. */
export function rejectProfile(old: string, replacement: string): never {
  throw new CommandError(
    `${old} has been replaced by ${replacement}`,
    EXIT.badArguments,
    `Save the login again in your project: quorate login <url> --env <name>`,
  )
}

/** Returns the value of `--env`. Throws if it has several. */
export function environmentFlag(command: Command): string | undefined {
  const [name, other] = new Set(globalsOf(command).env)
  if (other === undefined) return name
  throw new CommandError(`--env is both "${name}" and "${other}". Use one.`, EXIT.badArguments)
}

export function splitList(text: string): string[] {
  return text.split(',').map((item) => item.trim())
}

function formatOption(): Option {
  const option = new Option('-w, --write-out <format>', 'output format')
  const { parseArg } = option.choices(FORMATS).default('simple')
  // etcdctl accepts `-w=json` as well as `-w json`.
  return option.argParser((text, before) => parseArg?.(text.replace(/^=/, ''), before))
}

/**
 * Returns the name of an option's environment variable, such as `QUORATE_ENDPOINTS`. If only the
 * `ETCDCTL_` equivalent is set, returns that name instead. An empty variable counts as unset.
 */
function envVariable(option: Option): string {
  const name = option.name().replace(/^no-/, '').toUpperCase().replaceAll('-', '_')
  const [quorate, etcdctl] = [`QUORATE_${name}`, `ETCDCTL_${name}`]
  return !process.env[quorate] && process.env[etcdctl] ? etcdctl : quorate
}

/** Parses a boolean as Go does. Returns undefined if the text is not a boolean. */
export function parseBoolean(text: string): boolean | undefined {
  if (/^(1|t|true)$/i.test(text)) return true
  return /^(0|f|false)$/i.test(text) ? false : undefined
}

const UNITS = { h: 3_600_000, m: 60_000, s: 1000, ms: 1 } as const

/** Parses a Go duration such as `1m30s` into milliseconds. */
export function parseDuration(text: string): number {
  const parts = [...text.matchAll(/(\d+\.?\d*|\.\d+)(ms|[hms])/g)]
  if (text === '' || parts.map(([part]) => part).join('') !== text)
    throw new InvalidArgumentError('Expected a duration such as 500ms, 5s or 1m30s.')
  return parts.reduce((sum, [, n, unit]) => sum + Number(n) * UNITS[unit as keyof typeof UNITS], 0)
}

/** Replaces `--endpoints` with the endpoints that `--discovery-srv` finds. */
export async function discover(program: Command): Promise<void> {
  const { discoverySrv: domain, discoverySrvName: name, insecureDiscovery } = program.opts()
  if (domain === undefined) return
  const { resolveSrv } = await import('node:dns/promises')
  const services = ['etcd-client-ssl', ...(insecureDiscovery === false ? [] : ['etcd-client'])]
  const found = await Promise.allSettled(
    services.map(async (service) => {
      const scheme = service.endsWith('ssl') ? 'https' : 'http'
      const label = name === undefined ? service : `${service}-${name}`
      const records = await resolveSrv(`_${label}._tcp.${domain}`)
      return records.map((item) => `${scheme}://${item.name}:${item.port}`)
    }),
  )
  const endpoints = found.flatMap((item) => (item.status === 'fulfilled' ? item.value : []))
  if (endpoints.length === 0)
    throw new CommandError(
      `no SRV records for ${services.join(' or ')} found in ${domain}`,
      EXIT.badArguments,
    )
  const source = program.getOptionValueSource('discoverySrv') ?? 'cli'
  program.setOptionValueWithSource('endpoints', endpoints, source)
}

export function globalsOf(command: Command): Globals {
  return command.parent === null ? command.opts() : globalsOf(command.parent)
}
