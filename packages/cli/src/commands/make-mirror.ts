import { setTimeout as sleep } from 'node:timers/promises'
import type { Client, QuorateError } from '@quorate/client'
import { readPages, splitIntoBatches } from '@quorate/client/internal'
import { type Input, type RequestOp, Txn } from '@quorate/client/rpc'
import { type Command, Option } from 'commander'
import { clientTo, connect, endpointUrls } from '../connect.ts'
import { type Globals, globalsOf } from '../globals.ts'
import { example } from '../help.ts'
import { write } from '../output/show.ts'
import { warn } from '../output/terminal.ts'
import { parseInteger, usageError } from '../ranges.ts'

interface MirrorOptions {
  readonly prefix: string
  readonly rev?: bigint
  readonly maxTxnOps: number
  /** False if `--no-dest-prefix` is set. */
  readonly destPrefix?: string | false
  readonly destUser?: string
  readonly destPassword?: string
  readonly destInsecureTransport?: boolean
  readonly destCacert?: string
  readonly destCert?: string
  readonly destKey?: string
}

const REPORT_MS = 30_000
const RETRY_MS = 1000

export function register(program: Command): void {
  const command = program
    .command('make-mirror')
    .description(
      'Mirror keys to another cluster. Copies existing keys, then streams changes until interrupted.',
    )
    .argument(
      '<destination>',
      'URL of the destination cluster; append /clusters/NAME for a named cluster',
    )
    .option('--prefix <prefix>', 'mirror only keys with this prefix', '')
    .option('--rev <revision>', 'skip the initial copy and start at this revision', parseInteger)
    .option('--max-txn-ops <n>', 'maximum number of operations per transaction', Number, 128)
    .option('--dest-prefix <prefix>', 'replace --prefix with this prefix in the destination')
    .option('--no-dest-prefix', 'strip --prefix from keys in the destination')
    .option('--dest-user <name[:password]>', 'username[:password] for the destination')
    .option('--dest-password <password>', 'password for the destination, if not in --dest-user')
    .option('--dest-cacert <file>', "CA bundle to verify the destination's certificate")
    .option('--dest-cert <file>', 'TLS client certificate for the destination')
    .option('--dest-key <file>', 'TLS client key for the destination')
    .addOption(new Option('--dest-insecure-transport').hideHelp())
    .addOption(new Option('--no-dest-insecure-transport').hideHelp())
    .action(async (destination: string, options: MirrorOptions) => {
      const globals = destinationGlobals(destination, options, globalsOf(command))
      const source = await connect(command)
      const urls = endpointUrls({ ...globals, insecureSkipTlsVerify: false })
      const copy = new Destination(await clientTo(urls, globals), options)
      const reports = setInterval(() => write(`${copy.total}\n`), REPORT_MS)
      try {
        await mirror(source, copy, options)
      } finally {
        clearInterval(reports)
      }
    })
  example(command, 'quorate make-mirror http://10.0.0.7:2379 --prefix flags/')
}

function destinationGlobals(destination: string, options: MirrorOptions, source: Globals): Globals {
  const { endpoints: _, clusterName, user, password, authJwtToken, ...more } = source
  const { insecureTransport, cacert, cert, key, ...rest } = more
  const { destUser, destPassword, destInsecureTransport, destCacert, destCert, destKey } = options
  return {
    ...rest,
    endpoints: [destination],
    ...(destUser !== undefined && { user: destUser }),
    ...(destPassword !== undefined && { password: destPassword }),
    ...(destInsecureTransport === false && { insecureTransport: false }),
    ...(destCacert !== undefined && { cacert: destCacert }),
    ...(destCert !== undefined && { cert: destCert }),
    ...(destKey !== undefined && { key: destKey }),
  }
}

async function mirror(
  source: Client,
  copy: Destination,
  { prefix, rev }: MirrorOptions,
): Promise<void> {
  let next = rev ?? 0n
  if (next === 0n)
    for await (const page of readPages(source, Buffer.from(prefix))) {
      const writes = page.map(({ keyBytes, value }) => ({ key: keyBytes, value }))
      const bytesOf = ({ key, value }: (typeof writes)[number]) => key.length + value.length
      for (const batch of splitIntoBatches(writes, bytesOf)) await copy.write(batch)
      next = page.revision + 1n
    }
  const watcher = source.watch({ prefix }, { startRevision: next })
  for await (const { changes } of watcher.batches()) {
    // A transaction cannot modify a key twice, so each revision gets its own transaction.
    for (let i = 0, end = 0; i < changes.length; i = end) {
      while (changes[end]?.revision === changes[i]?.revision) end++
      const writes = changes.slice(i, end)
      await copy.write(
        writes.map(({ keyBytes, entry }) => ({ key: keyBytes, value: entry?.value })),
      )
    }
  }
}

/** A write to apply to the destination. An undefined value deletes the key. */
interface MirrorWrite {
  readonly key: Uint8Array
  readonly value: Uint8Array | undefined
}

/** Writes to the destination cluster and counts the operations. */
class Destination {
  total = 0
  readonly #client: Client
  readonly #sourcePrefixBytes: number
  readonly #prefix: Buffer
  readonly #maxTxnOps: number

  constructor(client: Client, { prefix, destPrefix, maxTxnOps }: MirrorOptions) {
    if (!(maxTxnOps >= 1)) throw usageError('--max-txn-ops must be at least 1')
    this.#client = client
    this.#sourcePrefixBytes = Buffer.byteLength(prefix)
    this.#prefix = Buffer.from(destPrefix === false ? '' : (destPrefix ?? prefix))
    this.#maxTxnOps = maxTxnOps
  }

  async write(writes: readonly MirrorWrite[]): Promise<void> {
    for (let i = 0; i < writes.length; i += this.#maxTxnOps) {
      const success = writes.slice(i, i + this.#maxTxnOps).map((entry) => this.#operation(entry))
      await this.#commit(success)
      this.total += success.length
    }
  }

  #operation({ key, value }: MirrorWrite): Input<RequestOp> {
    const destKey = Buffer.concat([this.#prefix, key.subarray(this.#sourcePrefixBytes)])
    return value === undefined
      ? { request_delete_range: { key: destKey } }
      : { request_put: { key: destKey, value } }
  }

  /**
   * Commits a transaction. It retries even after an unknown outcome, which is safe because the
   * mirror is the only writer.
   */
  async #commit(success: readonly Input<RequestOp>[]): Promise<void> {
    for (;;) {
      try {
        await this.#client.call(Txn, { success })
        return
      } catch (thrown) {
        const { retryable, outcome, message } = thrown as QuorateError
        if (!retryable && outcome !== 'unknown') throw thrown
        warn(`Destination unavailable, retrying: ${message}\n`)
        await sleep(RETRY_MS)
      }
    }
  }
}
