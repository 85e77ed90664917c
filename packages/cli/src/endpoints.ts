/** Helpers for commands that call each endpoint separately. */
import type { Client } from '@quorate/client'
import { type Member, MemberList } from '@quorate/client/rpc'
import type { Command } from 'commander'
import { baseUrl, clientTo, connect, endpointUrls, mayCall, probe } from './connect.ts'
import { orExit } from './errors.ts'
import { type Globals, globalsOf } from './globals.ts'

export interface Endpoint {
  /** The endpoint as the user wrote it, or the member's URL. */
  readonly name: string
  readonly client: Client
  /** Set if the endpoint comes from the member list. */
  readonly member?: Member
}

/** Returns a client for each of `--endpoints`, or for each started member if `cluster` is true. */
export async function eachEndpoint(command: Command, cluster = false): Promise<Endpoint[]> {
  const globals = globalsOf(command)
  const at = async (name: string): Promise<Endpoint> => {
    const urls = endpointUrls({ ...globals, endpoints: [name] })
    return { name, client: await clientTo(urls, globals) }
  }
  if (!cluster) return Promise.all(globals.endpoints.map(at))
  const call = (await connect(command)).call(MemberList, {})
  const prefix = 'failed to fetch endpoints from etcd cluster member list: '
  const { members } = await orExit(1, call, prefix)
  const isElsewhere = ({ clientURLs }: Member) => !clientURLs.every((url) => mayCall(url, globals))
  const canRoute = members.some(isElsewhere) && (await isQuorate(globals))
  const endpoints = members.flatMap((member) => {
    // On Cloudflare, no member has a client URL.
    const isRouted =
      member.name !== '' && (member.clientURLs.length === 0 || (canRoute && isElsewhere(member)))
    const own = isRouted ? [memberEndpoint(globals, member.name)] : member.clientURLs.map(at)
    return own.map(async (endpoint) => ({ ...(await endpoint), member }))
  })
  return Promise.all(endpoints)
}

/** Reports whether the first endpoint responds as Quorate. etcd cannot route a call to a member. */
async function isQuorate(globals: Globals): Promise<boolean> {
  const [url = ''] = endpointUrls(globals)
  const response = await probe(globals, `${baseUrl(url)}/version`)
  return response?.headers.has('quorate-version') ?? false
}

/** Returns the endpoint at which a Quorate edge routes every call to one member. */
export async function memberEndpoint(globals: Globals, member: string): Promise<Endpoint> {
  const [url = ''] = endpointUrls(globals)
  const { clusterName } = globals
  const cluster = clusterName === undefined ? '' : `/clusters/${clusterName}`
  const name = `${baseUrl(url)}${cluster}/members/${encodeURIComponent(member)}`
  return { name, client: await clientTo([name], globals, { cluster: undefined }) }
}
