import { closeSync, openSync, writeFileSync } from 'node:fs'
import { open } from 'node:fs/promises'
import { join } from 'node:path'
import type { Client } from '@quorate/client'
import { HashKV, Snapshot } from '@quorate/client/rpc'
import type { Command } from 'commander'
import { hashSnapshotKV } from '../../../../src/backup/hashkv.ts'
import { AdminError, requestRestore } from '../admin-api.ts'
import { clientTo, endpointsOf } from '../connect.ts'
import { CommandError, EXIT } from '../errors.ts'
import { type Globals, globalsOf } from '../globals.ts'
import { example, prose } from '../help.ts'
import { show } from '../output/show.ts'
import { warn } from '../output/terminal.ts'
import { sizeOf } from '../output/units.ts'
import { hasReason } from '../reason.ts'
import { withTemporaryDir } from '../temporary.ts'
import { type InitialMembers, initialMembersOptions } from './clusters.ts'
import { uploadOf } from './restore.ts'
import { receive } from './snapshot.ts'

interface MigrateOptions extends InitialMembers {
  readonly from: string
  readonly fromUser?: string
}

/** Summing up ten million keys takes minutes. */
const HASH_MS = 600_000
/** A file ends with its SHA-256, which is no part of the database. */
const SUM_BYTES = 32
const SECTOR_BYTES = 512

export function register(program: Command): void {
  const command = initialMembersOptions(program.command('migrate'))
    .description(
      prose(`Move what an etcd has to a new cluster of Quorate: keys with their history and revisions, leases,
users, roles. Then the hashes of both sides are compared. What is written to the etcd meanwhile
stays there, so stop its clients first; nothing in it is changed.`),
    )
    .requiredOption('--from <etcd>', 'the URL of an etcd, or a file with its snapshot')
    .option('--from-user <name[:password]>', 'its root, where auth is on: its users come along')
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
  { from, fromUser, members, regions }: MigrateOptions,
  temporary: string,
): Promise<void> {
  const source = /^https?:\/\//.test(from) ? await sourceAt(command, from, fromUser) : undefined
  const file = source === undefined ? from : temporary
  if (source !== undefined) await save(source, from, file)
  const upload = uploadOf(file)
  if (upload === undefined) throw new CommandError(`${from}: there is no such file`)
  say(`Bringing ${sizeOf(upload.length)} to ${endpointsOf(globalsOf(command))[0]}`)
  const query = new URLSearchParams({
    ...(members && { members: members.join() }),
    ...(regions && { regions: regions.join() }),
  })
  const restored = requestRestore(command, query, upload)
  const response = await restored.catch((error: CommandError) => {
    throw new CommandError(error.message, error.exitCode, adviceOn(error, upload.length))
  })
  const { cluster = '', revision = '0' } = response as Readonly<Record<string, string>>
  say(`Cluster ${cluster} begins at revision ${revision}. Comparing the hashes of all keys`)
  // Its users are those that came along.
  const globals = globalsOf(command)
  const own = fromUser === undefined ? globals : withUser(globals, fromUser)
  const target = await clientTo(endpointsOf(globals), own)
  const hash = await compare(source, file, target, BigInt(revision))
  show(command, {
    simple: () =>
      `Cluster ${cluster} has all of ${from}: at revision ${revision} HashKV is ${hash} in both\n`,
    json: () => ({ cluster, revision: BigInt(revision), hash }),
  })
}

/** The flags for TLS count there, too. */
async function sourceAt(command: Command, url: string, user?: string): Promise<Client> {
  const { clusterName: _, ...globals } = withUser(globalsOf(command), user)
  return clientTo([url], globals)
}

function withUser(globals: Globals, user: string | undefined): Globals {
  const { user: _, password, authJwtToken, ...rest } = globals
  return { ...rest, ...(user !== undefined && { user }) }
}

async function save(source: Client, from: string, file: string): Promise<void> {
  say(`Taking a snapshot of ${from}`)
  const target = openSync(file, 'w', 0o600)
  try {
    await receive(
      (listener, signal) => source.open(Snapshot, {}, signal, listener),
      (blob) => writeFileSync(target, blob),
    )
  } catch (error) {
    const { message } = error as Error
    const advice = hasReason(error, 'userEmpty', 'permissionDenied')
      ? 'Auth is on there: say --from-user root:PASSWORD'
      : undefined
    throw new CommandError(`${from}: ${message}`, EXIT.error, advice)
  } finally {
    closeSync(target)
  }
}

/** The hash of both sides. Throws where it is not the same. */
async function compare(
  source: Client | undefined,
  file: string,
  target: Client,
  revision: bigint,
): Promise<number> {
  const sum = (client: Client) => client.call(HashKV, { revision }, { timeout: HASH_MS })
  const both = Promise.all([sum(target), source && sum(source)])
  const [{ hash: here, compact_revision: since }, other] = await both.catch((error: Error) => {
    throw new CommandError(
      `All is there, but it could not be compared: ${error.message}`,
      EXIT.error,
      'Compare it yourself: quorate endpoint hashkv, on both sides.',
    )
  })
  // Of the revision that it has compacted last, an etcd says the hash from before.
  const isSame = other !== undefined && other.compact_revision === since
  const there = isSame ? other.hash : await hashOfFile(file)
  if (there === here) return here
  throw new CommandError(
    `The keys are not the same: their hash is ${there} there, and ${here} in the new cluster`,
    EXIT.error,
    'Was the etcd compacted in the meantime? Delete the new cluster, and try again.',
  )
}

async function hashOfFile(path: string): Promise<number> {
  await using file = await open(path)
  const { size } = await file.stat()
  const read = async (offset: number, length: number): Promise<Uint8Array> => {
    const { buffer, bytesRead } = await file.read(Buffer.alloc(length), 0, length, offset)
    return buffer.subarray(0, bytesRead)
  }
  return await hashSnapshotKV(read, size % SECTOR_BYTES === SUM_BYTES ? size - SUM_BYTES : size)
}

/** Cloudflare takes no more in one request. */
const UPLOAD_BYTES = 100_000_000

function adviceOn(error: CommandError, bytes: number): string | undefined {
  if (error instanceof AdminError && error.reason === 'clusterExists')
    return 'What is there is never replaced. Say how the new cluster is called: --cluster-name NAME'
  if (bytes > UPLOAD_BYTES)
    return 'Cloudflare takes 100 MB a request: put the file into the bucket, then: quorate restore KEY'
  return error.advice
}

function say(text: string): void {
  warn(`${text}\n`)
}
