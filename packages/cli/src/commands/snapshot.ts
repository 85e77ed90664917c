import { createHash } from 'node:crypto'
import { closeSync, fsyncSync, openSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { open } from 'node:fs/promises'
import { Snapshot, type SnapshotResponse } from '@quorate/client/rpc'
import type { Command } from 'commander'
import { readSnapshotStatus } from '../../../../src/backup/status.ts'
import { connect } from '../connect.ts'
import { CommandError, EXIT, fileError } from '../errors.ts'
import { resolveOutputFile } from '../files/output-file.ts'
import { example } from '../help.ts'
import { show } from '../output/show.ts'
import { renderTable } from '../output/table.ts'
import { formatSize } from '../output/units.ts'
import { progress } from '../progress.ts'
import { interruptSignal } from '../signals.ts'
import { defineRestore } from './restore.ts'

/** A snapshot is a database of whole pages, followed by its SHA-256 checksum. */
const CHECKSUM_BYTES = 32
const SECTOR_BYTES = 512

/** The server measures a large database before it sends the first chunk, which can take minutes. */
const IDLE_TIMEOUT_MS = 600_000

export function register(program: Command): void {
  const snapshot = program.command('snapshot').description('Save, inspect and restore snapshots.')
  save(snapshot)
  status(snapshot)
  const restore = defineRestore(snapshot.command('restore'))
  example(restore, 'quorate --cluster-name restored snapshot restore backup.db')
}

function save(snapshot: Command): void {
  const command = snapshot
    .command('save')
    .description("Save a snapshot to a file. The file is in etcd's format and works with etcdutl.")
    .argument('<file>')
    .action(async (file: string) => {
      const client = await connect(command, { heartbeat: IDLE_TIMEOUT_MS })
      const destination = resolveOutputFile(file, EXIT.unhealthy)
      const part = `${destination}.part`
      const target = createFile(part)
      try {
        const { version, bytes } = await receiveSnapshot(
          (listener, signal) => client.open(Snapshot, {}, signal, listener),
          (blob) => writeFileSync(target, blob),
        )
        fsyncSync(target)
        renameSync(part, destination)
        show(command, {
          simple: () =>
            `Snapshot saved at ${file}\n${version === '' ? '' : `Server version ${version}\n`}`,
          json: () => ({ file, bytes, version }),
        })
      } catch (error) {
        rmSync(part, { force: true })
        throw new CommandError((error as Error).message, EXIT.unhealthy)
      } finally {
        closeSync(target)
      }
    })
  example(command, 'quorate snapshot save backup.db')
}

function createFile(path: string): number {
  try {
    return openSync(path, 'w', 0o600)
  } catch (error) {
    throw fileError(path, error, EXIT.unhealthy)
  }
}

type OpenStream = (
  listener: { onMessage(message: SnapshotResponse): void; onEnd(error: Error): void },
  signal: AbortSignal,
) => Promise<{ close(): void }>

/** Passes each chunk of a snapshot to `write`. Resolves once the checksum is verified. */
export function receiveSnapshot(
  openStream: OpenStream,
  write: (blob: Uint8Array) => void,
  signal = interruptSignal(),
): Promise<{ readonly version: string; readonly bytes: number }> {
  const hash = createHash('sha256')
  /** The trailing bytes, which are not hashed yet because they may be the checksum. */
  let last = Buffer.alloc(0)
  let [bytes, version, isComplete] = [0, '', false]
  const received = new Promise<{ version: string; bytes: number }>((resolve, reject) => {
    const onMessage = (message: SnapshotResponse): void => {
      const { blob, remaining_bytes: remaining } = message
      version ||= message.version
      bytes += blob.length
      try {
        write(blob)
      } catch (error) {
        // Reject instead of throwing, because the client would treat an exception as the end of the
        // stream.
        reject(error)
        return
      }
      last = Buffer.concat([last, blob])
      hash.update(last.subarray(0, Math.max(0, last.length - CHECKSUM_BYTES)))
      last = last.subarray(Math.max(0, last.length - CHECKSUM_BYTES))
      progress(bytes, bytes + Number(remaining))
      isComplete = remaining === 0n
    }
    const onEnd = (error: Error): void => {
      if (!isComplete) reject(error)
      else if (bytes % SECTOR_BYTES !== CHECKSUM_BYTES || !hash.digest().equals(last))
        reject(new Error('snapshot checksum mismatch: the data was corrupted in transit'))
      else resolve({ version, bytes })
    }
    signal.addEventListener('abort', () => reject(new Error('interrupted')))
    openStream({ onMessage, onEnd }, signal).catch(reject)
  })
  return received.finally(() => progress(0, 0))
}

function status(snapshot: Command): void {
  const command = snapshot
    .command('status')
    .description('Show the hash, revision, key count, size and storage version of a snapshot.')
    .argument('<file>')
    .action(async (path: string) => {
      const info = await readStatus(path)
      const { hash, revision, totalKeys, totalSize, version } = info
      const row = [
        hash.toString(16),
        String(revision),
        String(totalKeys),
        formatSize(totalSize),
        version,
      ]
      show(command, {
        simple: () => `${row.join(', ')}\n`,
        json: () => ({ hash, revision, totalKey: totalKeys, totalSize, version }),
        table: () =>
          renderTable(['hash', 'revision', 'total keys', 'total size', 'version'], [row]),
        fields: () =>
          [
            `"Hash" : ${hash}`,
            `"Revision" : ${revision}`,
            `"Keys" : ${totalKeys}`,
            `"Size" : ${totalSize}`,
            `"Version" : ${version}\n`,
          ].join('\n'),
      })
    })
  example(command, 'quorate snapshot status backup.db -w table')
}

async function readStatus(path: string) {
  try {
    return await withDatabase(path, async (read, totalSize) => ({
      totalSize,
      ...(await readSnapshotStatus(read, totalSize)),
    }))
  } catch (error) {
    throw fileError(path, error)
  }
}

/** Lets `use` read the database in a snapshot file, without its checksum. */
export async function withDatabase<T>(
  path: string,
  use: (...database: Parameters<typeof readSnapshotStatus>) => Promise<T>,
): Promise<T> {
  await using file = await open(path)
  const { size } = await file.stat()
  const read = async (offset: number, length: number): Promise<Uint8Array> => {
    const { buffer, bytesRead } = await file.read(Buffer.alloc(length), 0, length, offset)
    return buffer.subarray(0, bytesRead)
  }
  return await use(read, size % SECTOR_BYTES === CHECKSUM_BYTES ? size - CHECKSUM_BYTES : size)
}
