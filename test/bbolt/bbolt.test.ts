import { readFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { compareBytes, concat } from '../../src/base/bytes.ts'
import { BBOLT_PAGE_BYTES, FormatError, layout, Reader, Writer } from '../../src/bbolt/index.ts'
import fc from '../harness/fast-check.ts'

type Pairs = readonly (readonly [Uint8Array, Uint8Array])[]

/** Builds a complete file by running both passes. */
function buildFile(buckets: Readonly<Record<string, Pairs>>): Uint8Array {
  const sizes = layout()
  for (const [name, pairs] of Object.entries(buckets)) {
    sizes.bucket(name)
    for (const [key, value] of pairs) sizes.put({ length: key.length }, { length: value.length })
  }
  const plan = sizes.finish()
  const writer = new Writer(plan, BBOLT_PAGE_BYTES)
  for (const [name, pairs] of Object.entries(buckets)) {
    writer.database.bucket(name)
    for (const [key, value] of pairs) writer.database.put(key, value)
  }
  writer.finish()
  const file = concat(writer.drain())
  expect(file.length).toBe(plan.pages * BBOLT_PAGE_BYTES)
  return file
}

function open(file: Uint8Array): Promise<Reader> {
  return Reader.open(async (offset, length) => file.subarray(offset, offset + length), file.length)
}

async function readContent(file: Uint8Array): Promise<Record<string, Pairs>> {
  const reader = await open(file)
  const content: Record<string, Pairs> = {}
  for (const name of reader.buckets) {
    const pairs: [Uint8Array, Uint8Array][] = []
    for await (const { key, value } of reader.entries(name))
      pairs.push([key.slice(), value.slice()])
    content[name] = pairs
  }
  return content
}

function numbered(count: number, keyBytes: number, valueBytes: number): Pairs {
  return Array.from({ length: count }, (_, i) => {
    const key = new Uint8Array(keyBytes)
    new DataView(key.buffer).setUint32(0, i)
    return [key, new Uint8Array(valueBytes).fill(i)] as const
  })
}

/** Comparing strings is about a thousand times faster than comparing byte arrays. */
function toStrings(list: Pairs): string[] {
  return list.map(
    ([key, value]) =>
      `${Buffer.from(key).toString('hex')} ${Buffer.from(value).toString('base64')}`,
  )
}

const pairs = fc
  .array(
    fc.tuple(fc.uint8Array({ minLength: 1, maxLength: 40 }), fc.uint8Array({ maxLength: 9000 })),
    { maxLength: 60 },
  )
  .map((list) => {
    const sorted = list.toSorted(([a], [b]) => compareBytes(a, b))
    return sorted.filter(([key], i) => i === 0 || compareBytes(sorted[i - 1]?.[0] ?? key, key) < 0)
  })

describe('writing and reading a file', () => {
  test('round-trips arbitrary keys and values', async () => {
    await fc.assert(
      fc.asyncProperty(
        fc.dictionary(fc.stringMatching(/^[a-z][a-z_]{0,11}$/), pairs, { maxKeys: 6 }),
        async (buckets) => {
          expect(await readContent(buildFile(buckets))).toEqual({ ...buckets })
        },
      ),
      { numRuns: 200 },
    )
  })

  // The expected number of leaf and branch pages. Each element takes a 16-byte header plus its key
  // and value, so a branch page holds 123 children with 17-byte keys.
  const cases: readonly (readonly [string, Pairs, number])[] = [
    ['an empty bucket is one page', [], 1],
    ['small entries fit in one page', numbered(10, 17, 10), 1],
    ['two leaves need a branch', numbered(90, 17, 50), 3],
    ['a value spans many pages', numbered(1, 17, 1_500_000), 367],
    ['several values larger than a page', [...numbered(3, 17, 5000)], 7],
    ['two levels of branches', numbered(20_000, 17, 100), 667 + 6 + 1],
    ['three levels of branches', numbered(4000, 900, 900), 2000 + 500 + 125 + 32 + 8 + 2 + 1],
  ]
  test.each(cases)('%s', { tags: 'slow' }, async (_, list, pages) => {
    const file = buildFile({ key: list })
    expect(file.length / BBOLT_PAGE_BYTES).toBe(2 + pages + 1)
    expect(toStrings((await readContent(file)).key ?? [])).toEqual(toStrings(list))
  })

  test('emits pages as they fill, buffering at most one per level', () => {
    const list = numbered(50_000, 17, 100)
    const sizes = layout()
    sizes.bucket('key')
    for (const [key, value] of list) sizes.put(key, value)
    const writer = new Writer(sizes.finish(), BBOLT_PAGE_BYTES)
    writer.database.bucket('key')
    let waiting = 0
    for (const [key, value] of list) {
      writer.database.put(key, value)
      waiting = Math.max(waiting, writer.drain().length)
    }
    expect(waiting).toBeLessThanOrEqual(4)
  })

  test('a second pass that differs from the first is an error', () => {
    const sizes = layout()
    sizes.bucket('key')
    const writer = new Writer(sizes.finish(), BBOLT_PAGE_BYTES)
    writer.database.bucket('key')
    for (const [key, value] of numbered(100, 17, 100)) writer.database.put(key, value)
    expect(() => writer.finish()).toThrow('differs')
  })
})

describe('a file written by etcd', () => {
  const file = new Uint8Array(readFileSync(new URL('golden/etcd.db', import.meta.url)))

  test('is read bucket by bucket, skipping free pages', async () => {
    const content = await readContent(file.subarray(0, file.length - 32))
    expect(
      Object.fromEntries(Object.entries(content).map(([name, list]) => [name, list.length])),
    ).toEqual({
      alarm: 0,
      auth: 1,
      authRoles: 2,
      authUsers: 2,
      cluster: 1,
      key: 7,
      lease: 2,
      members: 1,
      members_removed: 0,
      meta: 6,
    })
  })

  test('either reads or throws FormatError when a byte is corrupted', {
    tags: 'slow',
  }, async () => {
    for (let at = 0; at < file.length; at += 7) {
      const broken = file.slice()
      broken[at] = (broken[at] ?? 0) ^ 0xff
      try {
        await readContent(broken)
      } catch (e) {
        expect(e).toBeInstanceOf(FormatError)
      }
    }
  })

  test('is rejected if two entries overlap, which would let a small file expand without bound', async () => {
    const shared = buildFile({ key: numbered(2, 17, 100) })
    const view = new DataView(shared.buffer)
    // The file offset of the field that holds the key position of the first leaf's second element.
    const at = 2 * BBOLT_PAGE_BYTES + 16 + 16 + 4
    view.setUint32(at, view.getUint32(at, true) - 100, true)
    await expect(readContent(shared)).rejects.toThrow(FormatError)
  })

  test('is rejected if it is truncated', async () => {
    await expect(readContent(file.subarray(0, 8192))).rejects.toThrow(FormatError)
    await expect(readContent(new Uint8Array(0))).rejects.toThrow(FormatError)
  })
})
