/** URLs of etcd's flags. */
import { createHash } from 'node:crypto'
import { isIP } from 'node:net'
import { resolve } from 'node:path'
import { isName } from '../../../../src/cluster/names.ts'
import { FlagError, type Flags } from './flags.ts'

/** A port, or the whole path of a Unix socket. */
export type Address = { readonly host: string; readonly port: number } | { readonly path: string }

export interface ListenURL {
  readonly text: string
  readonly isSecure: boolean
  readonly address: Address
}

/** As in etcd: `unix:///run/etcd.sock` is a whole path, `unix://etcd.sock` a relative one. */
const UNIX_URL = /^unixs?:\/\/(.+)$/i
/** Bytes of a socket's path: Linux takes no more. */
const MAX_SOCKET_PATH_BYTES = 107
/** The process goes to another directory later. */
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

/** `given`: the flag, for who made the mistake. */
export function listenURLs(text: string, given: string): readonly ListenURL[] {
  return urlsIn(text, given).map((url) => ({
    text: url,
    isSecure: isSecureURL(url),
    address: bindingOf(url, given),
  }))
}

function bindingOf(url: string, given: string): Address {
  const address = addressOf(url)
  if ('path' in address) {
    if (Buffer.byteLength(address.path) <= MAX_SOCKET_PATH_BYTES) return address
    throw new FlagError(
      `--${given}: ${address.path} is too long for a socket, which has ${MAX_SOCKET_PATH_BYTES} bytes`,
    )
  }
  if (address.host === 'localhost') return { ...address, host: '127.0.0.1' }
  if (isIP(address.host) !== 0) return address
  throw new FlagError(`--${given}: expected IP in URL for binding (${url})`)
}

export function urlsIn(text: string, given: string): readonly string[] {
  const urls = text
    .split(',')
    .map((url) => url.trim())
    .filter((url) => url !== '')
  for (const url of urls) {
    if (UNIX_URL.test(url)) continue
    // A URL object leaves out a port that is its scheme's own.
    if (!/^https?:\/\/([^/?#@:[\]]+|\[[\da-f:.]+\]):\d{1,5}\/?$/i.test(url) || !URL.canParse(url))
      throw new FlagError(
        `--${given}: ${JSON.stringify(url)} is no URL with a port, as http://10.0.0.1:2380`,
      )
  }
  return urls.map((url) => url.replace(/\/$/, ''))
}

/** Whether other machines can reach it. */
export function isFar({ address }: Pick<ListenURL, 'address'>): boolean {
  if (!('host' in address)) return false
  const { host } = address
  const isLoopback = isIP(host) === 0 ? host === 'localhost' : /^(::1$|(::ffff:)?127\.)/.test(host)
  return !isLoopback
}

/** A member of `--initial-cluster`. */
export interface InitialMember {
  /** As the members' objects are called: what etcd takes for a name may hold anything. */
  readonly key: string
  readonly name: string
  readonly peerURLs: readonly string[]
}

/** In an order that is the same on all machines: the first of them makes the cluster. */
export function initialMembersIn(text: string): readonly InitialMember[] {
  const byName = new Map<string, string[]>()
  for (const pair of text.split(',')) {
    const at = pair.indexOf('=')
    if (at <= 0) throw new FlagError(`--initial-cluster: ${JSON.stringify(pair)} is not name=URL`)
    const name = pair.slice(0, at).trim()
    const urls = urlsIn(pair.slice(at + 1), 'initial-cluster')
    byName.set(name, [...(byName.get(name) ?? []), ...urls])
  }
  return [...byName]
    .map(([name, peerURLs]) => ({ key: keyOf(name), name, peerURLs: peerURLs.sort() }))
    .sort((a, b) => (a.key < b.key ? -1 : 1))
}

/**
 * The peer URLs to listen on. Many single-member setups list 0.0.0.0 without peer authentication.
 * Such a member has no peers, so it listens on loopback instead of exposing the port.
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
    if (!isFar(url)) return url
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
