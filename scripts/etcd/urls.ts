/** URLs of etcd's flags. */
import { createHash } from 'node:crypto'
import { isName } from '../../src/cluster/names.ts'
import { FlagError } from './flags.ts'

export interface ListenURL {
  readonly text: string
  readonly isSecure: boolean
  readonly host: string
  readonly port: number
}

/** `given`: the flag, for who made the mistake. */
export function listenURLs(text: string, given: string): readonly ListenURL[] {
  return urlsIn(text, given).map((url) => {
    const { protocol, hostname } = new URL(url)
    const host = hostname.replace(/^\[|\]$/g, '')
    if (host !== 'localhost' && !/^[\d.]+$/.test(host) && !host.includes(':'))
      throw new FlagError(`--${given}: expected IP in URL for binding (${url})`)
    return {
      text: url,
      isSecure: protocol === 'https:',
      host: host === 'localhost' ? '127.0.0.1' : host,
      port: Number(/\d+$/.exec(url)?.[0]),
    }
  })
}

export function urlsIn(text: string, given: string): readonly string[] {
  const urls = text
    .split(',')
    .map((url) => url.trim())
    .filter((url) => url !== '')
  for (const url of urls) {
    if (/^unixs?:/i.test(url))
      throw new FlagError(`--${given}: Unix sockets are not served; take a port on 127.0.0.1`)
    // A URL object leaves out a port that is its scheme's own.
    if (!/^https?:\/\/([^/?#@:[\]]+|\[[\da-f:.]+\]):\d{1,5}\/?$/i.test(url) || !URL.canParse(url))
      throw new FlagError(
        `--${given}: ${JSON.stringify(url)} is no URL with a port, as http://10.0.0.1:2380`,
      )
  }
  return urls.map((url) => url.replace(/\/$/, ''))
}

export function isLoopback(host: string): boolean {
  return host === 'localhost' || host === '::1' || /^127\./.test(host)
}

/** A member of `--initial-cluster`. */
export interface Founder {
  /** As the members' objects are called: what etcd takes for a name may hold anything. */
  readonly key: string
  readonly name: string
  readonly peerURLs: readonly string[]
}

/** In an order that is the same on all machines: the first of them makes the cluster. */
export function foundersIn(text: string): readonly Founder[] {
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

function keyOf(name: string): string {
  if (isName(name)) return name
  const sum = createHash('sha256').update(name).digest('hex').slice(0, 8)
  const readable = name.toLowerCase().replace(/[^a-z0-9-]+/g, '-')
  return `${readable.slice(0, 40)}-${sum}`
}
