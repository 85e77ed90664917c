/** `GET …/snapshot`: downloads a snapshot in the format of `etcdctl snapshot save`. */

import { AS_ADMIN } from '../context/context.ts'
import type { RequestContext } from '../http/request-context.ts'
import { readCallOptions } from '../http/request-context.ts'
import { fileResponse } from '../http/response.ts'
import type { GateEnv } from '../identity/access-mode.ts'
import type { JwtEnv } from '../identity/jwt.ts'
import { FILE_CHUNK_BYTES, openBackup, SHA_BYTES } from '../service/backup.ts'
import { abortedResponseError, withLength } from '../service/truncation.ts'
import { presentsRootPassword } from './authorize.ts'

/**
 * Returns the snapshot file: the database followed by its SHA-256. The caller may present the
 * deployment's root password instead of a token, because a cluster in safe mode cannot issue one.
 */
export async function snapshotFile<E extends JwtEnv & GateEnv>(
  context: RequestContext<E>,
): Promise<Response> {
  const { QUORATE_ROOT_PASSWORD: password = '' } = context.env
  const isAdmin = password !== '' && (await presentsRootPassword(context, password))
  const options = isAdmin ? AS_ADMIN : await readCallOptions(context)
  const backup = await openBackup(context.ports.client(context.target, context), options, context)
  const name = `${context.target.cluster}-${backup.revision}.db`
  return fileResponse(
    withLength(toStream(backup.chunks(FILE_CHUNK_BYTES)), backup.databaseBytes + SHA_BYTES),
    name,
  )
}

/**
 * Produces each chunk only after the previous one was sent. On an error, the response is aborted so
 * that the file does not look complete.
 */
function toStream(chunks: AsyncGenerator<Uint8Array>): ReadableStream<Uint8Array> {
  return new ReadableStream<Uint8Array>(
    {
      async pull(controller) {
        let chunk: IteratorResult<Uint8Array>
        try {
          chunk = await chunks.next()
        } catch (e) {
          throw abortedResponseError(e)
        }
        if (chunk.done === true) controller.close()
        else controller.enqueue(chunk.value)
      },
      async cancel() {
        await chunks.return(undefined)
      },
    },
    { highWaterMark: 0 },
  )
}
