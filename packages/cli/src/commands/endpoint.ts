import type { QuorateError } from '@quorate/client'
import {
  Alarm,
  HashKV,
  type HashKVResponse,
  type Input,
  Range,
  type Rpc,
  Status,
  type StatusResponse,
} from '@quorate/client/rpc'
import type { Command } from 'commander'
import { replicaRegion } from '../../../../src/cluster/replicas.ts'
import { type Endpoint, eachEndpoint } from '../endpoints.ts'
import { CommandError } from '../errors.ts'
import { globalsOf } from '../globals.ts'
import { example } from '../help.ts'
import { headerFields } from '../output/entries.ts'
import { quoted } from '../output/fields.ts'
import { toGoStruct } from '../output/json.ts'
import { show } from '../output/show.ts'
import { renderTable } from '../output/table.ts'
import { warn } from '../output/terminal.ts'
import { formatDuration, formatSize } from '../output/units.ts'
import { parseInteger } from '../ranges.ts'

interface ClusterOption {
  readonly cluster?: boolean
}

export function register(program: Command): void {
  const endpoint = program
    .command('endpoint')
    .description('Show the health, status or KV hash of each endpoint.')
  health(endpoint)
  status(endpoint)
  hashKV(endpoint)
}

function define(endpoint: Command, name: string, description: string): Command {
  const command = endpoint.command(name).description(description)
  return command.option('--cluster', 'run on every member')
}

interface Health {
  readonly endpoint: string
  readonly health: boolean
  readonly took: string
  readonly error: string | undefined
}

function health(endpoint: Command): void {
  const command = define(endpoint, 'health', 'Check the health of each endpoint.').action(
    async ({ cluster }: ClusterOption) => {
      const endpoints = await eachEndpoint(command, cluster)
      const results = await Promise.all(endpoints.map(checkHealth))
      const cells = results.map((result) => [
        result.endpoint,
        `${result.health}`,
        result.took,
        result.error ?? '',
      ])
      show(command, {
        simple: () =>
          results
            .filter((result) => result.health)
            .map(healthLine)
            .join(''),
        json: () => results,
        table: () => renderTable(['endpoint', 'health', 'took', 'error'], cells),
        fields: () =>
          cells
            .map(([name = '', isHealthy, took, error]) =>
              [
                `"Endpoint" : ${quoted(name)}`,
                `"Health" : ${isHealthy}`,
                `"Took" : ${took}`,
                `"Error" : ${error}\n\n`,
              ].join('\n'),
            )
            .join(''),
      })
      const unhealthy = results.filter((result) => !result.health)
      if (unhealthy.length === 0) return
      if (globalsOf(command).writeOut === 'simple') warn(unhealthy.map(healthLine).join(''))
      throw new CommandError('unhealthy cluster')
    },
  )
  example(command, 'quorate endpoint health --cluster')
}

function healthLine({ endpoint, took, error }: Health): string {
  return error === undefined
    ? `${endpoint} is healthy: successfully committed proposal: took = ${took}\n`
    : `${endpoint} is unhealthy: failed to commit proposal: ${error}\n`
}

/**
 * Checks an endpoint with a linearizable read. A permission error counts as healthy, because it
 * still proves that the endpoint has a quorum. A read replica serves only serializable reads.
 */
async function checkHealth({ name, client, member }: Endpoint): Promise<Health> {
  const isReplica = member !== undefined && replicaRegion(member) !== null
  const startedAt = performance.now()
  const read = client.call(Range, { key: Buffer.from('health'), serializable: isReplica }).then(
    () => undefined,
    ({ code, message }: QuorateError) => (code === 'PERMISSION_DENIED' ? undefined : message),
  )
  const readError = await read
  const took = formatDuration(performance.now() - startedAt)
  const error = readError ?? (isReplica ? undefined : await checkAlarms(client))
  return { endpoint: name, health: error === undefined, took, error }
}

async function checkAlarms(client: Endpoint['client']): Promise<string | undefined> {
  try {
    const { alarms } = await client.call(Alarm, { action: 'GET' })
    const names = alarms.map(({ alarm }) => `${alarm} `)
    return names.length === 0 ? undefined : `Active Alarm(s): ${names.join('')}`
  } catch {
    return 'Unable to fetch the alarm list'
  }
}

/**
 * Calls every endpoint and prints the responses. Failures are logged as they occur, and an error is
 * thrown after all endpoints have been called.
 */
async function showEach<Request, Response extends object>(
  command: Command,
  rpc: Rpc<Request, Response>,
  request: Input<Request>,
  layout: Layout<Response>,
): Promise<void> {
  const endpoints = await eachEndpoint(command, command.opts<ClusterOption>().cluster)
  const settled = await Promise.allSettled(endpoints.map(({ client }) => client.call(rpc, request)))
  const responses: (readonly [string, Response])[] = []
  let lastError: string | undefined
  for (const [i, result] of settled.entries()) {
    const name = endpoints[i]?.name ?? ''
    if (result.status === 'fulfilled') responses.push([name, result.value])
    else {
      lastError = (result.reason as Error).message
      warn(`Failed to get the ${layout.noun} of endpoint ${name} (${lastError})\n`)
    }
  }
  const rows = responses.map((each) => layout.row(...each))
  show(command, {
    simple: () => rows.map((row) => `${row.join(', ')}\n`).join(''),
    json: () =>
      responses.map(([name, response]) => ({
        Endpoint: name,
        [layout.jsonKey]: toGoStruct(rpc.response, response),
      })),
    table: () => renderTable(layout.columns, rows),
    fields: (hex) => responses.map((each) => layout.fields(...each, hex)).join(''),
  })
  if (lastError !== undefined) throw new CommandError(lastError)
}

/** How one endpoint's response appears in each output format. */
interface Layout<Response> {
  readonly noun: string
  readonly jsonKey: string
  readonly columns: readonly string[]
  readonly row: (name: string, response: Response) => string[]
  readonly fields: (name: string, response: Response, hex?: boolean) => string
}

const STATUS_COLUMNS = [
  'endpoint',
  'ID',
  'version',
  'storage version',
  'db size',
  'in use',
  'percentage not in use',
  'quota',
  'is leader',
  'is learner',
  'raft term',
  'raft index',
  'raft applied index',
  'errors',
  'downgrade target version',
  'downgrade enabled',
] as const

function status(endpoint: Command): void {
  const command = define(
    endpoint,
    'status',
    `Show the Raft status, leader and database size of each endpoint.`,
  ).action(() =>
    showEach(
      command,
      Status,
      {},
      {
        noun: 'status',
        jsonKey: 'Status',
        columns: STATUS_COLUMNS,
        row: statusRow,
        fields: statusFields,
      },
    ),
  )
  example(command, 'quorate endpoint status --cluster -w table')
}

function statusRow(name: string, status: StatusResponse): string[] {
  const { dbSize, dbSizeInUse, downgradeInfo } = status
  const id = status.header?.member_id ?? 0n
  const free = dbSize === 0n ? 0n : 100n - (dbSizeInUse * 100n) / dbSize
  return [
    name,
    id.toString(16),
    status.version,
    status.storageVersion,
    formatSize(dbSize),
    formatSize(dbSizeInUse),
    `${free}%`,
    formatSize(status.dbSizeQuota),
    ...[status.leader === id, status.isLearner, status.raftTerm, status.raftIndex].map(String),
    String(status.raftAppliedIndex),
    status.errors.join(', '),
    downgradeInfo?.targetVersion ?? '',
    String(downgradeInfo?.enabled ?? false),
  ]
}

function statusFields(name: string, status: StatusResponse, hex?: boolean): string {
  return [
    `${headerFields(status.header, hex)}"Version" : ${quoted(status.version)}`,
    `"StorageVersion" : ${quoted(status.storageVersion)}`,
    `"DBSize" : ${status.dbSize}`,
    `"DBSizeInUse" : ${status.dbSizeInUse}`,
    `"DBSizeQuota" : ${status.dbSizeQuota}`,
    `"Leader" : ${status.leader}`,
    `"IsLearner" : ${status.isLearner}`,
    `"RaftIndex" : ${status.raftIndex}`,
    `"RaftAppliedIndex" : ${status.raftAppliedIndex}`,
    `"Errors" : [${status.errors.join(' ')}]`,
    `"Endpoint" : ${quoted(name)}`,
    `"DowngradeTargetVersion" : ${quoted(status.downgradeInfo?.targetVersion ?? '')}`,
    `"DowngradeEnabled" : ${status.downgradeInfo?.enabled ?? false}\n\n`,
  ].join('\n')
}

const HASH_LAYOUT: Layout<HashKVResponse> = {
  noun: 'hash',
  jsonKey: 'HashKV',
  columns: ['endpoint', 'hash', 'hash revision'],
  row: (name, { hash, hash_revision }) => [name, String(hash), String(hash_revision)],
  fields: (name, { header, hash, hash_revision }, hex) =>
    [
      `${headerFields(header, hex)}"Endpoint" : ${quoted(name)}`,
      `"Hash" : ${hash}`,
      `"HashRevision" : ${hash_revision}\n\n`,
    ].join('\n'),
}

function hashKV(endpoint: Command): void {
  const command = define(
    endpoint,
    'hashkv',
    'Print a hash of the key history of each endpoint. Hashes at the same revision should match.',
  )
    .option('--rev <revision>', 'hash up to this revision (default: latest)', parseInteger)
    .action(({ rev }: { readonly rev?: bigint }) =>
      showEach(command, HashKV, { revision: rev }, HASH_LAYOUT),
    )
  example(command, 'quorate endpoint hashkv --cluster --rev 1000')
}
