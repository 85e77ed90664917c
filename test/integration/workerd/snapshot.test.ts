import { createHash } from 'node:crypto'
import { createReadStream, createWriteStream, openSync, readSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { Readable, Transform } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import type { ReadableStream as WebStream } from 'node:stream/web'
import { expect, onTestFinished, test } from 'vitest'
import { Reader } from '../../../src/bbolt/index.ts'
import { b64 } from '../../harness/encoding.ts'
import { rounds } from '../../harness/seed.ts'
import { inParallel, newAgent, postJson } from './clients.ts'
import { memoryGrowth, startServer, WAIT_MS } from './server.ts'
import { hashOf, Workload } from './workload.ts'

const VALUES = rounds(1200, 8000)
const VALUE_BYTES = 150_000
const WRITERS = 4
/**
 * The limit on memory growth. It is at most the file's size, and far below it in the long run. Only
 * a few megabytes are live at any time, but V8 collects garbage late on a busy machine.
 */
const MEMORY_BYTES = 180e6

test(`streams a ${(VALUES * VALUE_BYTES) / 1e6} MB snapshot with flat memory while ${WRITERS} writers continue, and restores all of it`, {
  timeout: rounds(300_000, 1_800_000),
}, async () => {
  const startOne = () => startServer(onTestFinished, '--members', '1')
  const [source, { url: restored }] = await Promise.all([startOne(), startOne()])
  const { url, dir } = source
  const agent = newAgent(WRITERS)
  onTestFinished(() => agent.destroy())
  let written = 0
  await inParallel(
    WRITERS,
    () => written >= VALUES,
    async () => {
      const i = written++
      const value = Buffer.alloc(VALUE_BYTES, 'x')
      value.write(`${i}`)
      const put = { key: b64(`large${i}`), value: b64(value) }
      expect((await postJson(agent, `${url}/v3/kv/put`, put, { timeout: WAIT_MS })).status).toBe(
        200,
      )
    },
  )
  const workload = new Workload(url)
  workload.start(WRITERS)
  await workload.progress(100, 'before the snapshot')

  const file = join(dir, 'snapshot.db')
  const { acknowledged } = workload.tally
  const growth = await memoryGrowth(source, async () => {
    const response = await fetch(`${url}/clusters/default/snapshot`)
    expect(response.status).toBe(200)
    // The client reads slowly. The server must not buffer the unread data.
    const slow = new Transform({
      transform: (chunk, _, done) => {
        setTimeout(() => done(null, chunk), 1)
      },
    })
    await pipeline(
      Readable.fromWeb(response.body as WebStream<Uint8Array>),
      slow,
      createWriteStream(file),
    )
  })
  const concurrentPuts = workload.tally.acknowledged - acknowledged
  const { size } = statSync(file)
  console.log(
    `snapshot: ${size / 1e6} MB, ${concurrentPuts} concurrent puts, longest gap ${workload.tally.longestGapMs} ms`,
  )
  await workload.stop()
  expect(size).toBeGreaterThan(VALUES * VALUE_BYTES)
  expect(concurrentPuts).toBeGreaterThan(50)
  expect(growth).toBeLessThan(MEMORY_BYTES)
  expect(await hasValidChecksum(file, size)).toBe(true)
  const { keys, newest } = await readSnapshot(file, size)
  expect(keys.size).toBeGreaterThanOrEqual(VALUES)
  for (let i = 0; i < VALUES; i++) expect(keys.has(`large${i}`)).toBe(true)

  const body = Readable.toWeb(createReadStream(file))
  const response = await fetch(`${restored}/clusters/default/restore`, {
    method: 'POST',
    body,
    duplex: 'half',
  } as RequestInit)
  expect(await response.json()).toEqual({
    cluster: 'default',
    revision: String(newest),
    compact_revision: '-1',
  })
  // The copy lacks the writes after the snapshot, so compare the two at the snapshot's revision.
  const [copy, original] = await Promise.all([hashOf(restored, '0'), hashOf(url, String(newest))])
  expect(copy).toEqual(original)
})

/** Reports whether the last 32 bytes of the file are the SHA-256 of the rest. */
async function hasValidChecksum(file: string, size: number): Promise<boolean> {
  const hash = createHash('sha256')
  for await (const chunk of createReadStream(file, { end: size - 33 })) hash.update(chunk as Buffer)
  const tail = Buffer.alloc(32)
  readSync(openSync(file, 'r'), tail, 0, 32, size - 32)
  return hash.digest().equals(tail)
}

/** Returns the keys in a snapshot file and its latest revision. */
async function readSnapshot(
  file: string,
  size: number,
): Promise<{ keys: Set<string>; newest: number }> {
  const fd = openSync(file, 'r')
  const reader = await Reader.open(async (offset, length) => {
    const bytes = Buffer.alloc(length)
    return bytes.subarray(0, readSync(fd, bytes, 0, length, offset))
  }, size - 32)
  const keys = new Set<string>()
  let newest = 0
  for await (const { key, value } of reader.entries('key')) {
    newest = Number(new DataView(key.buffer, key.byteOffset).getBigUint64(0))
    keys.add(Buffer.from(value.subarray(2, 2 + (value[1] ?? 0))).toString())
  }
  return { keys, newest }
}
