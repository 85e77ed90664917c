/** Translates flags into the Worker's variables and secrets. */

import { createPrivateKey, createPublicKey, randomBytes } from 'node:crypto'
import { readFileSync } from 'node:fs'
import type { Machine } from '../../../../src/cluster/machine.ts'
import {
  LOCAL_SUBREQUEST_LIMIT,
  MAX_MEMBERS,
  MAX_REQUEST_BYTES,
  MIN_ROOT_PASSWORD_CHARS,
  MIN_SECRET_CHARS,
  SELF_HOSTED_MEMORY_BUDGET_BYTES,
  TOKEN_TTL_MS,
} from '../../../../src/limits.ts'
import {
  parseDuration,
  parseRetention,
  RetentionError,
} from '../../../../src/member/background/retention.ts'
import { DURATION, flagOf, SETTINGS } from '../../../../src/member/settings.ts'
import { GRPC_SECRET } from '../runtime/proxies.ts'
import type { BootstrapRecord } from './data.ts'
import { FlagError, type Flags } from './flags.ts'
import { isRemote, type ListenURL, parseURLList } from './urls.ts'
import { JOINING_NAME } from './wire.ts'

/** A follower waits at least this many ticks for a silent leader before it starts an election. */
const ELECTION_TICKS = 10
const MAX_ELECTION_MS = 50_000
/**
 * etcd's HealthInterval: how long members must be connected before the cluster counts as healthy.
 */
const HEALTH_INTERVAL_MS = 5000

export interface Settings {
  readonly vars: Readonly<Record<string, string>>
  readonly secrets: Readonly<Record<string, string>>
}

/** Returns the Worker's variables and secrets. Throws a FlagError if a flag is invalid. */
export function buildSettings(
  flags: Flags,
  { key, initialMembers, token = '' }: BootstrapRecord,
  clients: readonly ListenURL[],
  env: Readonly<Record<string, string | undefined>>,
): Settings {
  const members =
    key === null ? [JOINING_NAME] : initialMembers.map((initialMember) => initialMember.key)
  const machine: Machine = {
    name: flags.name,
    clientURLs: parseURLList(flags['advertise-client-urls'], 'advertise-client-urls'),
    peerURLs: Object.fromEntries(initialMembers.map(({ key, peerURLs }) => [key, peerURLs])),
    tickMs: parseTickMs(flags),
    maxTxnOps: parseNumber(flags, 'max-txn-ops'),
    maxLearners: Math.min(parseNumber(flags, 'max-learners'), MAX_MEMBERS),
    // As in etcd, a TTL of 0 means the default.
    tokenTtlMs: parseNumber(flags, 'auth-token-ttl') * 1000 || TOKEN_TTL_MS,
    maxRequestBytes: Math.min(
      parseNumber(flags, 'max-request-bytes') || MAX_REQUEST_BYTES,
      MAX_REQUEST_BYTES,
    ),
    steadyMs: flags['strict-reconfig-check'] ? HEALTH_INTERVAL_MS : 0,
    sleeps: flags.sleep,
  }
  const numbers = numericVars(flags, env)
  checkCompaction(flags)
  const secrets = collectSecrets(flags, env)
  // As in etcd, remote clients need no credentials unless there is a root password. QUORATE_OPEN is
  // left unset for a member that listens only on loopback. Such a member does not need it, and
  // leaving it unset blocks requests from web pages.
  const isOpen = clients.some(isRemote) && secrets.QUORATE_ROOT_PASSWORD === undefined
  return {
    vars: {
      QUORATE_MEMBERS: members.join(),
      QUORATE_REGIONS: members.map(() => 'auto').join(),
      QUORATE_SELF: `default/${key ?? JOINING_NAME}`,
      QUORATE_CLUSTER_TOKEN: token,
      // workerd's configuration can hold only printable ASCII, so escape everything else.
      QUORATE_MACHINE: JSON.stringify(machine).replace(
        /[^\x20-\x7e]/g,
        (char) => `\\u${char.charCodeAt(0).toString(16).padStart(4, '0')}`,
      ),
      QUORATE_AUTO_COMPACTION_MODE: flags['auto-compaction-mode'],
      QUORATE_AUTO_COMPACTION_RETENTION: flags['auto-compaction-retention'],
      ...numbers,
      QUORATE_SUBREQUEST_LIMIT: String(LOCAL_SUBREQUEST_LIMIT),
      QUORATE_MEMORY_BUDGET_BYTES:
        env.QUORATE_MEMORY_BUDGET_BYTES || String(SELF_HOSTED_MEMORY_BUDGET_BYTES),
      QUORATE_LEADERS: env.QUORATE_LEADERS || 'off',
      QUORATE_TRACE_URL: '', // This member is not in a Cloudflare data center.
      ...(isOpen && { QUORATE_OPEN: 'true' }),
    },
    secrets,
  }
}

function parseNumber(
  flags: Flags,
  name:
    | 'heartbeat-interval'
    | 'election-timeout'
    | 'max-learners'
    | 'max-txn-ops'
    | 'max-request-bytes'
    | 'auth-token-ttl',
): number {
  if (!/^\d{1,12}$/.test(flags[name]))
    throw new FlagError(`invalid value "${flags[name]}" for flag -${name}: parse error`, 2)
  return Number(flags[name])
}

function parseTickMs(flags: Flags): number {
  const heartbeat = parseNumber(flags, 'heartbeat-interval')
  const election = parseNumber(flags, 'election-timeout')
  if (heartbeat < 10)
    throw new FlagError(`--heartbeat-interval must be >=10ms (set to ${heartbeat}ms)`)
  if (5 * heartbeat > election)
    throw new FlagError(
      `--election-timeout[${election}ms] should be at least as 5 times as --heartbeat-interval[${heartbeat}ms]`,
    )
  if (election > MAX_ELECTION_MS)
    throw new FlagError(
      `--election-timeout[${election}ms] is too long, and should be set less than ${MAX_ELECTION_MS}ms`,
    )
  return Math.ceil(election / ELECTION_TICKS)
}

/** Returns each setting from its flag if etcd has one, and otherwise from its variable. */
function numericVars(flags: Flags, env: NodeJS.ProcessEnv): Record<string, string> {
  const vars: Record<string, string> = {}
  for (const [variable, { parse, expected }] of Object.entries(SETTINGS)) {
    const name = flagOf(variable)
    const text = flags[name as keyof Flags]?.toString()
    if (text !== undefined && parse(text) === null)
      throw expected === DURATION
        ? new FlagError(`invalid value "${text}" for flag -${name}: parse error`, 2)
        : new FlagError(`--${name}: ${JSON.stringify(text)} is not ${expected}`)
    vars[variable] = text ?? env[variable] ?? ''
  }
  return vars
}

function checkCompaction(flags: Flags): void {
  try {
    parseRetention(flags['auto-compaction-mode'], flags['auto-compaction-retention'])
  } catch (error) {
    if (!(error instanceof RetentionError)) throw error
    throw new FlagError(`--auto-compaction-mode or --auto-compaction-retention: ${error.message}`)
  }
}

function collectSecrets(
  flags: Flags,
  env: Readonly<Record<string, string | undefined>>,
): Record<string, string> {
  const secrets: Record<string, string> = { [GRPC_SECRET]: randomBytes(32).toString('hex') }
  for (const [name, value] of Object.entries(env))
    if (/^QUORATE_(OPEN|ENVIRONMENT|(PASSWORD|ROOT|BACKUP|JWT)_[A-Z0-9_]+)$/.test(name) && value)
      secrets[name] = value
  const { QUORATE_ROOT_PASSWORD: password = '', QUORATE_OPEN } = secrets
  // If the password is too short, the Worker would reject every request, including the bootstrap.
  if (password !== '' && password.length < MIN_ROOT_PASSWORD_CHARS && QUORATE_OPEN !== 'true')
    throw new FlagError(
      `QUORATE_ROOT_PASSWORD must have at least ${MIN_ROOT_PASSWORD_CHARS} characters`,
    )
  // Bitnami's etcd image uses these variables to enable auth. Ignoring them would leave the cluster
  // unprotected.
  const foreign = ['ETCD_ROOT_PASSWORD', 'ETCD_ROOT_PASSWORD_FILE'].find((name) => env[name])
  if (foreign !== undefined && password === '')
    throw new FlagError(`${foreign} is not supported: set QUORATE_ROOT_PASSWORD instead`)
  const [kind, ...options] = flags['auth-token'].split(',')
  if (kind === 'simple') return secrets
  if (kind !== 'jwt') throw new FlagError(`--auth-token: unknown token type ${kind}`)
  return { ...secrets, ...jwtVars(new Map(options.map((option) => split(option)))) }
}

function split(option: string): [string, string] {
  const at = option.indexOf('=')
  return [option.slice(0, at), option.slice(at + 1)]
}

const JWT_OPTIONS = ['sign-method', 'pub-key', 'priv-key', 'ttl']

/** The signing methods that the Worker supports, and the key type of each. */
const JWT_KEYS: Readonly<Record<string, string>> = {
  HS256: 'secret',
  RS256: 'rsa',
  ES256: 'ec',
  EdDSA: 'ed25519',
}

/**
 * Converts the JWT options to Worker variables. etcd accepts more key formats than the Worker does.
 * A key that the Worker cannot use is rejected at startup, because otherwise every login would
 * fail.
 */
function jwtVars(options: ReadonlyMap<string, string>): Record<string, string> {
  const method = options.get('sign-method') ?? ''
  const kind = JWT_KEYS[method]
  if (kind === undefined)
    throw new FlagError(
      `--auth-token: unsupported sign-method ${JSON.stringify(method)}. Valid methods: ${Object.keys(JWT_KEYS).join(', ')}`,
    )
  const unknown = [...options.keys()].find((name) => !JWT_OPTIONS.includes(name))
  if (unknown !== undefined)
    throw new FlagError(
      `--auth-token: unknown option ${JSON.stringify(unknown)}. Valid options: ${JWT_OPTIONS.join(', ')}`,
    )
  const ttl = parseDuration(options.get('ttl') || '5m')
  if (!ttl)
    throw new FlagError(`--auth-token: ttl ${options.get('ttl')} is not a positive duration`)
  const [publicKey, privateKey] = [options.get('pub-key'), options.get('priv-key')]
  const vars = { QUORATE_JWT_METHOD: method, QUORATE_JWT_TTL: String(ttl / 1000) }
  try {
    if (kind === 'secret') return { ...vars, QUORATE_JWT_KEY: jwtSecret(privateKey) }
    const [sign, verify] = [
      privateKey === undefined ? null : createPrivateKey(readFileSync(privateKey)),
      publicKey === undefined ? null : createPublicKey(readFileSync(publicKey)),
    ]
    const derivedKey = sign === null ? verify : createPublicKey(sign)
    if (derivedKey === null) throw new FlagError('priv-key or pub-key is required')
    const { namedCurve = 'prime256v1' } = derivedKey.asymmetricKeyDetails ?? {}
    if (derivedKey.asymmetricKeyType !== kind || namedCurve !== 'prime256v1')
      throw new FlagError(`${method} requires a key of type ${kind}`)
    if (verify !== null && !derivedKey.equals(verify))
      throw new FlagError('pub-key does not match priv-key')
    return {
      ...vars,
      QUORATE_JWT_PUBLIC_KEY: String(derivedKey.export({ type: 'spki', format: 'pem' })),
      ...(sign !== null && {
        QUORATE_JWT_KEY: String(sign.export({ type: 'pkcs8', format: 'pem' })),
      }),
    }
  } catch (error) {
    throw new FlagError(`--auth-token: ${error instanceof Error ? error.message : error}`)
  }
}

/** Reads an HMAC secret, which must be text because it is passed in an environment variable. */
function jwtSecret(file = ''): string {
  const secret = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(
    readFileSync(file),
  )
  if (secret.length < MIN_SECRET_CHARS || secret.includes('\0'))
    throw new FlagError(`${file} must contain at least ${MIN_SECRET_CHARS} characters of text`)
  return secret
}
