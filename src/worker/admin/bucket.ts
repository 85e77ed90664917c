/** Backup storage: an R2 bucket, or locally a directory behind workerd's disk service. */
import { Code, EtcdError, invalidArgument } from '../../errors/index.ts'
import { pause } from '../transport/pause.ts'

export interface BucketEnv {
  readonly BACKUPS?: R2Bucket
  /** workerd's disk service, which `npm start` binds instead of a bucket. */
  readonly BACKUP_FILES?: Fetcher
}

/** Every method throws an EtcdError if the bucket keeps failing. */
export interface Bucket {
  /**
   * Writes an object atomically. A partial object can only remain on a local disk, if the machine
   * shuts down during the write. Rejects if `bytes` throws. If the bucket fails, `bytes` is called
   * again for the retry.
   */
  put(key: string, bytes: () => AsyncGenerator<Uint8Array>, size: number): Promise<void>
  /** Returns the keys with this prefix, in no particular order. */
  list(prefix: string): Promise<string[]>
  /** Returns the size in bytes, or null if the key does not exist. */
  size(key: string): Promise<number | null>
  /** Returns the contents, or null if the key does not exist. */
  open(key: string): Promise<AsyncIterable<Uint8Array> | null>
  /** Reads a byte range. The result is shorter if the object ends first. */
  read(key: string, offset: number, length: number): Promise<Uint8Array>
  delete(key: string): Promise<void>
}

const KEY = /^[A-Za-z0-9._-]+(\/[A-Za-z0-9._-]+)*$/

/** Returns the backup bucket. Throws an EtcdError if none is bound. */
export function backupBucket({ BACKUPS, BACKUP_FILES }: BucketEnv): Bucket {
  if (BACKUPS !== undefined) return r2(BACKUPS)
  if (BACKUP_FILES !== undefined) return disk(BACKUP_FILES)
  const message =
    'quorate: no backup bucket is configured. Bind an R2 bucket as BACKUPS in wrangler.toml'
  throw new EtcdError(Code.FailedPrecondition, message, 'noBackupBucket')
}

/** Throws an EtcdError if `key` is not a valid backup key or would escape the directory. */
export function checkBackupKey(key: string): string {
  if (KEY.test(key) && !key.split('/').some((part) => /^\.+$/.test(part))) return key
  throw invalidArgument('invalid backup key')
}

/** The delay before each retry, in milliseconds. After the last one, the caller gets the error. */
const RETRY_DELAYS_MS = [100, 400, 1600] as const

/**
 * Retries transient bucket errors. An EtcdError does not come from the bucket, so it is not
 * retried.
 */
async function withRetries<T>(call: () => Promise<T>): Promise<T> {
  for (let attempt = 0; ; attempt++) {
    try {
      return await call()
    } catch (e) {
      if (e instanceof EtcdError) throw e
      const ms = RETRY_DELAYS_MS[attempt]
      if (ms === undefined) throw bucketError(e)
      await pause(ms)
    }
  }
}

function bucketError(e: unknown): EtcdError {
  const message = e instanceof Error ? e.message : String(e)
  return new EtcdError(Code.Unavailable, `quorate: backup bucket error: ${message}`)
}

/** Streams the bytes to `store`, which requires their length in advance. */
async function send(
  bytes: AsyncGenerator<Uint8Array>,
  size: number,
  store: (body: ReadableStream<Uint8Array>) => Promise<unknown>,
): Promise<void> {
  const { readable, writable } = new FixedLengthStream(size)
  const writer = writable.getWriter()
  const storing = store(readable).catch(async (e: unknown) => {
    await writer.abort(e).catch(() => {})
    throw e
  })
  // If either side fails, it aborts the other.
  const [sent, stored] = await Promise.allSettled([pump(bytes, writer), storing])
  if (sent.status === 'rejected' && sent.reason instanceof EtcdError) throw sent.reason
  if (stored.status === 'rejected') throw stored.reason
  if (sent.status === 'rejected') throw sent.reason
}

async function pump(
  bytes: AsyncGenerator<Uint8Array>,
  writer: WritableStreamDefaultWriter<Uint8Array>,
): Promise<void> {
  try {
    for await (const chunk of bytes) await writer.write(chunk)
    await writer.close()
  } catch (e) {
    await writer.abort(e).catch(() => {})
    throw e
  }
}

async function* readAll(body: ReadableStream<Uint8Array>): AsyncGenerator<Uint8Array> {
  try {
    yield* body
  } catch (e) {
    throw bucketError(e)
  }
}

function r2(bucket: R2Bucket): Bucket {
  return {
    // The object becomes visible only when the upload is complete.
    put: (key, bytes, size) =>
      withRetries(() => send(bytes(), size, (body) => bucket.put(key, body))),
    async list(prefix) {
      const keys: string[] = []
      for (let cursor: string | undefined; ; ) {
        const from = cursor === undefined ? {} : { cursor }
        const page: R2Objects = await withRetries(() => bucket.list({ prefix, ...from }))
        keys.push(...page.objects.map((object) => object.key))
        if (!page.truncated) return keys
        cursor = page.cursor
      }
    },
    size: async (key) => (await withRetries(() => bucket.head(key)))?.size ?? null,
    async open(key) {
      const found = await withRetries(() => bucket.get(key))
      return found === null ? null : readAll(found.body)
    },
    read: (key, offset, length) =>
      withRetries(async () => {
        const part = await bucket.get(key, { range: { offset, length } })
        return part === null ? new Uint8Array(0) : new Uint8Array(await part.arrayBuffer())
      }),
    delete: (key) => withRetries(() => bucket.delete(key)),
  }
}

function disk(files: Fetcher): Bucket {
  const url = (key: string): string => `http://backups/${key}`
  return {
    async put(key, bytes, size) {
      try {
        await send(bytes(), size, async (body) => {
          const stored = await files.fetch(url(key), { method: 'PUT', body })
          if (!stored.ok) throw new Error(`writing the file failed with status ${stored.status}`)
        })
      } catch (e) {
        // The disk service leaves the incomplete file behind, so delete it.
        await files.fetch(url(key), { method: 'DELETE' })
        throw e instanceof EtcdError ? e : bucketError(e)
      }
    },
    async list(prefix) {
      const dir = prefix.slice(0, prefix.lastIndexOf('/') + 1)
      const response = await files.fetch(url(dir))
      if (!response.ok) return []
      const found = (await response.json()) as readonly {
        readonly name: string
        readonly type: string
      }[]
      return found
        .filter(({ type }) => type === 'file')
        .map(({ name }) => dir + name)
        .filter((key) => key.startsWith(prefix))
    },
    async size(key) {
      const response = await files.fetch(url(key), { method: 'HEAD' })
      return response.ok ? Number(response.headers.get('content-length')) : null
    },
    async open(key) {
      const response = await files.fetch(url(key))
      if (response.ok) return response.body
      await response.body?.cancel()
      return null
    },
    async read(key, offset, length) {
      const response = await files.fetch(url(key), {
        headers: { range: `bytes=${offset}-${offset + length - 1}` },
      })
      return response.ok ? new Uint8Array(await response.arrayBuffer()) : new Uint8Array(0)
    },
    async delete(key) {
      await files.fetch(url(key), { method: 'DELETE' })
    },
  }
}
