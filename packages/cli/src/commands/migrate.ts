import { closeSync, openSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Client } from '@quorate/client'
import { HashKV, Snapshot } from '@quorate/client/rpc'
import type { Command } from 'commander'
import { hashSnapshotKV } from '../../../../src/backup/hashkv.ts'
import { AdminError, requestRestore } from '../admin-api.ts'
import { clientTo, endpointUrls } from '../connect.ts'
import { CommandError, EXIT } from '../errors.ts'
import { type Globals, globalsOf } from '../globals.ts'
import { example, prose } from '../help.ts'
import { show } from '../output/show.ts'
import { warn } from '../output/terminal.ts'
import { formatSize } from '../output/units.ts'
import { hasReason } from '../reason.ts'
import { withTemporaryDir } from '../temporary.ts'
import { type InitialMembers, initialMembersOptions } from './clusters.ts'
import { openUpload } from './restore.ts'
import { receiveSnapshot, withDatabase } from './snapshot.ts'

interface MigrateOptions extends InitialMembers {
  readonly from: string
  readonly fromUser?: string
}

/** The timeout for HashKV. Hashing ten million keys takes minutes. */
const HASH_TIMEOUT_MS = 600_000

export function register(program: Command): void {
  const command = initialMembersOptions(program.command('migrate'))
    .description(
      prose(`Migrate an etcd cluster to a new Quorate cluster.

Copies keys with their history and revisions, leases, users and roles, then verifies the copy by
comparing hashes. The source is not modified. Writes made during the migration are not copied, so
stop etcd's clients first.`),
    )
    .requiredOption('--from <etcd>', 'URL of the source etcd, or path to a snapshot file')
    .option(
      '--from-user <name[:password]>',
      'root credentials for the source, if it has authentication enabled',
    )
    .action((options: MigrateOptions) =>
      withTemporaryDir((dir) => migrate(command, options, join(dir, 'snapshot.db'))),
    )
  example(
    command,
    'quorate migrate --from http://10.0.0.7:2379',
    'quorate --endpoints https://quorate.example.com --user root migrate --from backup.db',
  )
}

async function migrate(
  command: Command,
  { from, fromUser, members, regions, jurisdiction }: MigrateOptions,
  temporary: string,
): Promise<void> {
  const source = /^https?:\/\//.test(from)
    ? await connectToSource(command, from, fromUser)
    : undefined
  const file = source === undefined ? from : temporary
  if (source !== undefined) await save(source, from, file)
  const upload = openUpload(file)
  if (upload === undefined) throw new CommandError(`${from}: no such file`)
  log(`Uploading ${formatSize(upload.length)} to ${endpointUrls(globalsOf(command))[0]}`)
  const restored = requestRestore(command, { members, regions, jurisdiction }, upload)
  const response = await restored.catch((error: CommandError) => {
    throw new CommandError(error.message, error.exitCode, adviceFor(error, upload.length))
  })
  const { cluster = '', revision = '0' } = response
  log(`Created cluster ${cluster} at revision ${revision}. Comparing hashes`)
  // The new cluster has the same users as the source.
  const globals = globalsOf(command)
  const targetGlobals = fromUser === undefined ? globals : withUser(globals, fromUser)
  const target = await clientTo(endpointUrls(globals), targetGlobals)
  const hash = await compare(source, file, target, BigInt(revision))
  show(command, {
    simple: () =>
      `Migrated ${from} to cluster ${cluster}. HashKV at revision ${revision} is ${hash} on both sides.\n`,
    json: () => ({ cluster, revision: BigInt(revision), hash }),
  })
}

/** Connects to the source. The global TLS flags apply to it too. */
async function connectToSource(command: Command, url: string, user?: string): Promise<Client> {
  const { clusterName: _, serviceToken, ...globals } = withUser(globalsOf(command), user)
  return clientTo([url], { ...globals, endpoints: [url] })
}

function withUser(globals: Globals, user: string | undefined): Globals {
  const { user: _, password, apiKey, authJwtToken, ...rest } = globals
  return { ...rest, ...(user !== undefined && { user }) }
}

async function save(source: Client, from: string, file: string): Promise<void> {
  log(`Taking a snapshot of ${from}`)
  const target = openSync(file, 'w', 0o600)
  try {
    await receiveSnapshot(
      (listener, signal) => source.open(Snapshot, {}, signal, listener),
      (blob) => writeFileSync(target, blob),
    )
  } catch (error) {
    const { message } = error as Error
    const advice = hasReason(error, 'userEmpty', 'permissionDenied')
      ? 'The source requires authentication. Use --from-user root:PASSWORD.'
      : undefined
    throw new CommandError(`${from}: ${message}`, EXIT.error, advice)
  } finally {
    closeSync(target)
  }
}

/** Returns the hash of the key history. Throws if the source and the target differ. */
async function compare(
  source: Client | undefined,
  file: string,
  target: Client,
  revision: bigint,
): Promise<number> {
  const hashKV = (client: Client) => client.call(HashKV, { revision }, { timeout: HASH_TIMEOUT_MS })
  const both = Promise.all([hashKV(target), source && hashKV(source)])
  const [{ hash: targetHash, compact_revision: compactRevision }, sourceResponse] =
    await both.catch((error: Error) => {
      throw new CommandError(
        `The data was migrated but could not be verified: ${error.message}`,
        EXIT.error,
        'Run "quorate endpoint hashkv" against both clusters and compare the results.',
      )
    })
  // When etcd is asked to hash its last compacted revision, it returns the hash from before that
  // compaction.
  const isSame = sourceResponse !== undefined && sourceResponse.compact_revision === compactRevision
  const sourceHash = isSame ? sourceResponse.hash : await withDatabase(file, hashSnapshotKV)
  if (sourceHash === targetHash) return targetHash
  throw new CommandError(
    `Hash mismatch: ${sourceHash} in the source, ${targetHash} in the new cluster`,
    EXIT.error,
    'The source may have been compacted during the migration. Delete the new cluster and try again.',
  )
}

/** Cloudflare's limit on the size of a request body. */
const MAX_UPLOAD_BYTES = 100_000_000

function adviceFor(error: CommandError, bytes: number): string | undefined {
  if (error instanceof AdminError && error.reason === 'clusterExists')
    return 'An existing cluster is never overwritten. Choose a new name with --cluster-name NAME.'
  if (bytes > MAX_UPLOAD_BYTES)
    return 'Cloudflare limits requests to 100 MB. Upload the file to the backup bucket, then run: quorate restore KEY'
  return error.advice
}

function log(text: string): void {
  warn(`${text}\n`)
}
