/**
 * Parsing of member URLs. A new member's peer URL, `http://<member>.<region>:2380`, encodes its
 * name and the region of its Durable Object.
 */
import { Errors, invalidArgument } from '../errors/index.ts'
import { parseRegion } from './regions.ts'

/** A new member's name, region (empty for no preference) and normalized peer URLs. */
export interface NewMemberAddress {
  readonly name: string
  readonly region: string
  readonly peerURLs: readonly string[]
}

const MEMBER_PEER_URL = /^https?:\/\/([a-z0-9-]{1,63})\.([a-z0-9-]{1,63}):\d{1,5}$/

/**
 * Extracts a new member's name and region from its peer URL.
 *
 * @throws EtcdError etcd's error if etcd would reject the URLs, or an error that shows the expected
 * form
 */
export function parseAddress(urls: readonly string[]): NewMemberAddress {
  const peerURLs = parsePeerURLs(urls)
  const [, name, region] = MEMBER_PEER_URL.exec(peerURLs[0] ?? '') ?? []
  if (name === undefined || region === undefined || peerURLs.length > 1) {
    throw invalidArgument(
      'a member needs exactly one peer URL, of the form http://<member>.<region>:2380',
    )
  }
  return { name, region: parseRegion(region), peerURLs }
}

/**
 * Validates peer URLs and returns them trimmed and sorted.
 *
 * @throws EtcdError etcd's error if etcd would reject the URLs
 */
export function parsePeerURLs(urls: readonly string[]): readonly string[] {
  const peerURLs = urls.map((url) => url.trim()).sort()
  if (peerURLs.length === 0 || !peerURLs.every(isValidURL)) throw Errors.badMemberURLs()
  return peerURLs
}

/** Parses `name=url,name=url` into a map from member name to client URL. */
export function parseClientURLs(text: string): ReadonlyMap<string, string> {
  const urls = new Map<string, string>()
  for (const pair of text.split(',')) {
    const at = pair.indexOf('=')
    if (at > 0) urls.set(pair.slice(0, at).trim(), pair.slice(at + 1).trim())
  }
  return urls
}

/** Applies etcd's rules: a supported scheme, a host and port, and no path. */
function isValidURL(url: string): boolean {
  const [, scheme, rest] = /^([a-z][a-z0-9+.-]*):\/\/(.*)$/i.exec(url) ?? []
  if (scheme === undefined || rest === undefined) return false
  if (/^unixs?$/i.test(scheme)) return true
  return /^https?$/i.test(scheme) && /^([^/?#:\s]*|\[[^\]]*\]):\d*([?#].*)?$/.test(rest)
}
