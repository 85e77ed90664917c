/** The Snapshot RPC. */

import { SNAPSHOT_BLOB_BYTES } from '../../limits.ts'
import { ReverseWriter } from '../../proto/wire.ts'
import { ETCD_STORAGE_VERSION } from '../../version.ts'
import { openBackup } from './backup.ts'
import type { MessageStream } from './responses.ts'
import { onlyRequest } from './responses.ts'
import type { RunningCall } from './running-call.ts'

/** Streams a snapshot as etcd does: the database file in blobs, then its SHA-256. */
export async function* snapshot(requests: MessageStream, call: RunningCall): MessageStream {
  const { context } = call
  await onlyRequest(requests, call)
  const backup = await openBackup(
    context.ports.client(context.target, context),
    context.options,
    context,
  )
  yield []
  let remaining = backup.databaseBytes
  for await (const blob of backup.chunks(SNAPSHOT_BLOB_BYTES)) {
    remaining = Math.max(0, remaining - blob.length)
    const response = new ReverseWriter(blob.length + 32)
    response.string(4, ETCD_STORAGE_VERSION)
    response.bytes(3, blob)
    response.number(2, remaining)
    yield [response.finish()]
  }
}
