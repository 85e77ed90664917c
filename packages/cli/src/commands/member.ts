import {
  type Member,
  MemberAdd,
  MemberList,
  MemberPromote,
  MemberRemove,
  MemberUpdate,
  type Message,
  type ResponseHeader,
} from '@quorate/client/rpc'
import type { Command } from 'commander'
import { connect, endpointUrls } from '../connect.ts'
import { CommandError } from '../errors.ts'
import { globalsOf, splitList } from '../globals.ts'
import { example } from '../help.ts'
import { headerFields } from '../output/entries.ts'
import { quoted } from '../output/fields.ts'
import { toGoStruct } from '../output/json.ts'
import { reply } from '../output/message.ts'
import type { CommandOutput } from '../output/show.ts'
import { renderTable } from '../output/table.ts'
import { voterRegions, warnAboutRegions } from '../placement.ts'
import { parseHexId, usageError } from '../ranges.ts'

interface MemberResponse {
  readonly header?: ResponseHeader
  readonly member?: Member
  readonly members: readonly Member[]
}

export function register(program: Command): void {
  const member = program
    .command('member')
    .description('List, add, remove, update and promote members.')
  list(member)
  add(member)
  update(member)
  byId(member, 'remove', 'Remove a member permanently.', async (command, ID) => {
    const response = await (await connect(command)).call(MemberRemove, { ID })
    printChange(command, MemberRemove.response, response, `Member ${paddedId(ID)} removed from`)
  })
  byId(member, 'promote', 'Promote a learner to a voting member.', async (command, ID) => {
    const response = await (await connect(command)).call(MemberPromote, { ID })
    printChange(command, MemberPromote.response, response, `Member ${paddedId(ID)} promoted in`)
  })
}

/**
 * Prints the result of a membership change. `done` is the part of the message that precedes the
 * cluster ID.
 */
function printChange<T extends MemberResponse>(
  command: Command,
  message: Message<T>,
  response: T,
  done: string,
  more = '',
): void {
  warnAboutRegions(voterRegions(endpointUrls(globalsOf(command))[0] ?? '', response.members))
  reply(command, message, response, {
    simple: () => `${done} cluster ${paddedId(response.header?.cluster_id ?? 0n)}\n${more}`,
    ...jsonResponse(command, message, response),
  })
}

function paddedId(id: bigint): string {
  return id.toString(16).padStart(16)
}

/**
 * Builds the JSON output. If `--hex` is set, IDs are hexadecimal, as they are in the text output.
 */
function jsonResponse<T extends MemberResponse>(
  command: Command,
  message: Message<T>,
  response: T,
): Pick<CommandOutput, 'json' | 'rows'> {
  const struct = toGoStruct(message, response)
  if (!globalsOf(command).hex)
    return { json: () => struct, rows: () => (struct.members ?? []) as readonly object[] }
  const withId = (entry: Member | undefined) =>
    entry && { ...entry, ID: entry.ID.toString(16), isLearner: entry.isLearner || undefined }
  const { header, member, members } = response
  const hexMembers = members.map(withId) as readonly object[]
  const json = {
    header: header && {
      ...(struct.header as object),
      cluster_id: header.cluster_id.toString(16),
      member_id: header.member_id.toString(16),
    },
    member: withId(member),
    members: hexMembers,
  }
  return { json: () => json, rows: () => hexMembers }
}

function list(member: Command): void {
  const command = member
    .command('list')
    .description(
      'List all members. The columns are ID, status, name, peer URLs, client URLs and is learner.',
    )
    .option('--consistency <l|s>', 'l confirms the read with a quorum, s may be stale', 'l')
    .action(async ({ consistency }: { readonly consistency: string }) => {
      const client = await connect(command)
      const response = await client.call(MemberList, { linearizable: consistency !== 's' })
      const rows = response.members.map(rowOf)
      reply(command, MemberList.response, response, {
        simple: () => rows.map((row) => `${row.join(', ')}\n`).join(''),
        ...jsonResponse(command, MemberList.response, response),
        table: () =>
          renderTable(['ID', 'status', 'name', 'peer addrs', 'client addrs', 'is learner'], rows),
        fields: (hex) => {
          const members = response.members.map((entry) => fieldsOfMember(entry, hex))
          return headerFields(response.header, hex) + members.join('')
        },
      })
    })
  example(command, 'quorate member list -w table')
}

function rowOf({ ID, name, peerURLs, clientURLs, isLearner }: Member): string[] {
  const status = name === '' ? 'unstarted' : 'started'
  return [ID.toString(16), status, name, peerURLs.join(), clientURLs.join(), String(isLearner)]
}

function fieldsOfMember(member: Member, hex?: boolean): string {
  return [
    `"ID" : ${hex ? member.ID.toString(16) : member.ID}`,
    `"Name" : ${quoted(member.name)}`,
    ...member.peerURLs.map((url) => `"PeerURL" : ${quoted(url)}`),
    ...member.clientURLs.map((url) => `"ClientURL" : ${quoted(url)}`),
    `"IsLearner" : ${member.isLearner}\n\n`,
  ].join('\n')
}

/**
 * Parses and validates peer URLs. The CLI checks them because servers accept URLs that other
 * members cannot reach.
 */
function parsePeerURLs(list: string | undefined): string[] {
  if (!list) throw usageError('member peer urls not provided: use --peer-urls')
  const urls = splitList(list)
  for (const url of urls)
    if (!/^(https?:\/\/[^/]+:\d+|unixs?:\/\/.+)$/.test(url))
      throw new CommandError(
        `invalid peer URL "${url}". Expected a URL such as http://10.0.0.7:2380`,
      )
  return urls
}

function add(member: Command): void {
  const command = member
    .command('add')
    .description('Add a member to the cluster. Prints the ETCD_* variables to start it with.')
    .argument('<name>')
    .option('--peer-urls <urls>', 'where its peers reach it, separated by commas')
    .option('--learner', 'add the member as a non-voting learner')
    .action(async (name: string, options: { readonly peerUrls?: string; learner?: boolean }) => {
      const { learner, peerUrls = '' } = options
      const request = { peerURLs: parsePeerURLs(peerUrls), isLearner: learner }
      const response = await (await connect(command)).call(MemberAdd, request)
      const id = response.member?.ID ?? 0n
      const cluster = response.members.flatMap((entry) =>
        entry.peerURLs.map((url) => `${entry.ID === id ? name : entry.name}=${url}`),
      )
      const variables = [
        '',
        `ETCD_NAME=${shellQuoted(name)}`,
        `ETCD_INITIAL_CLUSTER=${shellQuoted(cluster.join())}`,
        `ETCD_INITIAL_ADVERTISE_PEER_URLS=${shellQuoted(peerUrls)}`,
        'ETCD_INITIAL_CLUSTER_STATE="existing"\n',
      ].join('\n')
      const as = response.member?.isLearner ? ' as learner' : ''
      printChange(
        command,
        MemberAdd.response,
        response,
        `Member ${paddedId(id)} added${as} to`,
        variables,
      )
    })
  example(command, 'quorate member add m4 --learner --peer-urls http://m4.weur:2380')
}

function update(member: Command): void {
  const command = member
    .command('update')
    .description('Update the peer URLs of a member.')
    .argument('<id>', 'member ID in hexadecimal', parseHexId)
    .option('--peer-urls <urls>', 'comma-separated new peer URLs')
    .action(async (ID: bigint, { peerUrls }: { readonly peerUrls?: string }) => {
      const request = { ID, peerURLs: parsePeerURLs(peerUrls) }
      const response = await (await connect(command)).call(MemberUpdate, request)
      printChange(command, MemberUpdate.response, response, `Member ${paddedId(ID)} updated in`)
    })
  example(command, 'quorate member update 8e9e05c52164694d --peer-urls http://m1.weur:2380')
}

function byId(
  member: Command,
  name: string,
  description: string,
  action: (command: Command, id: bigint) => Promise<void>,
): void {
  const command = member
    .command(name)
    .description(description)
    .argument('<id>', 'member ID in hexadecimal', parseHexId)
    .action((id: bigint) => action(command, id))
  example(command, `quorate member ${name} 8e9e05c52164694d`)
}

/**
 * Quotes text as etcdctl does. It also escapes `$` and backticks, because scripts source these
 * lines.
 */
function shellQuoted(text: string): string {
  return quoted(text).replace(/[$`]/g, '\\$&')
}
