/** Helpers for commands that call each endpoint separately. */
import type { Client } from '@quorate/client'
import { MemberList } from '@quorate/client/rpc'
import type { Command } from 'commander'
import { clientTo, connect, endpointUrls } from './connect.ts'
import { orExit } from './errors.ts'
import { globalsOf } from './globals.ts'

export interface Endpoint {
  /** The endpoint as the user wrote it. */
  readonly name: string
  readonly client: Client
}

/**
 * Returns a client for each of `--endpoints`, or for each member's client URL if `cluster` is true.
 */
export async function eachEndpoint(command: Command, cluster = false): Promise<Endpoint[]> {
  const globals = globalsOf(command)
  const names = cluster ? await clientURLs(command) : globals.endpoints
  return Promise.all(
    names.map(async (name) => {
      const endpointGlobals = { ...globals, endpoints: [name] }
      return { name, client: await clientTo(endpointUrls(endpointGlobals), endpointGlobals) }
    }),
  )
}

async function clientURLs(command: Command): Promise<string[]> {
  const call = (await connect(command)).call(MemberList, {})
  const prefix = 'failed to fetch endpoints from etcd cluster member list: '
  const { members } = await orExit(1, call, prefix)
  return members.flatMap(({ clientURLs }) => clientURLs)
}
