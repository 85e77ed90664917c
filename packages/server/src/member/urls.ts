/** Parses the URLs in etcd's flags. */
import { createHash } from 'node:crypto'
import { isIP } from 'node:net'
import { resolve } from 'node:path'
import { isName, splitCommaList } from '../../../../src/cluster/names.ts'
import { FlagError, type Flags } from './flags.ts'

/** A TCP address, or the absolute path of a Unix socket. */
export type Address = { readonly host: string; readonly port: number } | { readonly path: string }

export interface ListenURL {
  readonly text: string
  readonly isSecure: boolean
  readonly address: Address
}

/**
 * As in etcd, `unix:///run/etcd.sock` is an absolute path and `unix://etcd.sock` a relative one.
 */
const UNIX_URL = /^unixs?:\/\/(.+)$/i
/** Linux's limit on the length of a socket path. */
const MAX_SOCKET_PATH_BYTES = 107
/** Captured now, because the process changes its working directory later. */
const START_DIR = process.cwd()

export function addressOf(url: string): Address {
  const [, path] = UNIX_URL.exec(url) ?? []
  if (path !== undefined) return { path: resolve(START_DIR, path) }
  const [, host = '', port] = /^https?:\/\/(.*):(\d+)$/i.exec(url) ?? []
  return { host: host.replace(/^\[|\]$/g, '').toLowerCase(), port: Number(port) }
}

/** Whether the scheme is https or unixs. */
export function isSecureURL(url: string): boolean {
  return /^\w+s:/i.test(url)
}

/** Parses a comma-separated list of listen URLs. `flag` is the flag's name, for error messages. */
export function listenURLs(text: string, flag: string): readonly ListenURL[] {
  return parseURLList(text, flag).map((url) => ({
    text: url,
    isSecure: isSecureURL(url),
    address: bindAddress(url, flag),
  }))
}

function bindAddress(url: string, flag: string): Address {
  const address = addressOf(url)
  if ('path' in address) {
    if (Buffer.byteLength(address.path) <= MAX_SOCKET_PATH_BYTES) return address
    throw new FlagError(
      `--${flag}: ${address.path} is too long for a socket path (limit: ${MAX_SOCKET_PATH_BYTES} bytes)`,
    )
  }
  if (address.host === 'localhost') return { ...address, host: '127.0.0.1' }
  if (isIP(address.host) !== 0) return address
  throw new FlagError(`--${flag}: expected IP in URL for binding (${url})`)
}

export function parseURLList(text: string, flag: string): readonly string[] {
  const urls = splitCommaList(text)
  for (const url of urls) {
    if (UNIX_URL.test(url)) continue
    // Use a pattern, because `URL` drops a port that is the default for the scheme.
    if (!/^https?:\/\/([^/?#@:[\]]+|\[[\da-f:.]+\]):\d{1,5}\/?$/i.test(url) || !URL.canParse(url))
      throw new FlagError(
        `--${flag}: ${JSON.stringify(url)} is not a URL with a port, such as http://10.0.0.1:2380`,
      )
  }
  return urls.map((url) => url.replace(/\/$/, ''))
}

/** Reports whether other machines can reach the address. */
export function isRemote({ address }: Pick<ListenURL, 'address'>): boolean {
  if (!('host' in address)) return false
  const { host } = address
  const isLoopback = isIP(host) === 0 ? host === 'localhost' : /^(::1$|(::ffff:)?127\.)/.test(host)
  return !isLoopback
}

/** A member of `--initial-cluster`. */
export interface InitialMember {
  /**
   * The name that identifies the member in its Durable Object name. It can differ from `name`,
   * because an etcd member name may contain any character.
   */
  readonly key: string
  readonly name: string
  readonly peerURLs: readonly string[]
}

/**
 * Parses `--initial-cluster`. The members are sorted so that all machines get the same order. The
 * first member bootstraps the cluster.
 */
export function parseInitialCluster(text: string): readonly InitialMember[] {
  const byName = new Map<string, string[]>()
  for (const pair of text.split(',')) {
    const at = pair.indexOf('=')
    if (at <= 0) throw new FlagError(`--initial-cluster: ${JSON.stringify(pair)} is not name=URL`)
    const name = pair.slice(0, at).trim()
    const urls = parseURLList(pair.slice(at + 1), 'initial-cluster')
    byName.set(name, [...(byName.get(name) ?? []), ...urls])
  }
  return [...byName]
    .map(([name, peerURLs]) => ({ key: keyOf(name), name, peerURLs: peerURLs.sort() }))
    .sort((a, b) => (a.key < b.key ? -1 : 1))
}

/**
 * Returns the peer URLs to listen on. Many single-member setups list 0.0.0.0 without configuring
 * peer authentication. Such a member has no peers, so it listens on loopback instead of exposing
 * the port.
 */
export function peerListenURLs(
  urls: readonly ListenURL[],
  flags: Flags,
  initialMembers: readonly InitialMember[],
  warn: (text: string) => void,
): readonly ListenURL[] {
  const verifies = flags['peer-trusted-ca-file'] !== '' || flags['peer-client-cert-auth']
  const isConfigured =
    flags['peer-secret-file'] !== '' ||
    flags['insecure-peers'] ||
    (verifies && urls.some(({ isSecure }) => isSecure))
  if (isConfigured || initialMembers.length !== 1) return urls
  const local = urls.map((url) => {
    if (!isRemote(url)) return url
    const text = url.text.replace(/\/\/.*:/, '//127.0.0.1:')
    warn(
      `listening for peers on ${text} instead of ${url.text}, because peers are not authenticated. To have members on other machines, set --peer-secret-file or peer certificates`,
    )
    return { ...url, text, address: addressOf(text) }
  })
  return [...new Map(local.map((url) => [JSON.stringify(url.address), url])).values()]
}

function keyOf(name: string): string {
  if (isName(name)) return name
  const sum = createHash('sha256').update(name).digest('hex').slice(0, 8)
  const readable = name.toLowerCase().replace(/[^a-z0-9-]+/g, '-')
  return `${readable.slice(0, 40)}-${sum}`
}
