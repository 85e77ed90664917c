/**
 * The file format of bbolt, etcd's database. A file consists of fixed-size pages. Two meta pages
 * point to the root of a B+tree, whose leaves hold key-value pairs or nested trees (buckets).
 * Numbers are little-endian. See https://github.com/etcd-io/bbolt.
 */

/** Thrown if a file is corrupt or is not a bbolt database. */
export class FormatError extends Error {
  constructor(detail: string) {
    super(`invalid bbolt database: ${detail}`)
    this.name = 'FormatError'
  }
}

/** The page size used for writing. Files that are read may use a different size. */
export const BBOLT_PAGE_BYTES = 4096
export const PAGE_HEADER_BYTES = 16
/** The size of an element header, in both leaf and branch pages. */
export const ELEMENT_BYTES = 16
/** The size of a bucket header: its root page and its sequence number. */
export const BUCKET_BYTES = 16
export const META_PAGES = 2

export const PageFlag = { Branch: 0x01, Leaf: 0x02, Meta: 0x04 } as const
/** Marks a leaf element whose value is a bucket. */
export const IS_BUCKET = 0x01

const MAGIC = 0xed0cdaed
const VERSION = 2
/**
 * Marks a file without a freelist, like etcd's NoFreelistSync. The next writer finds free pages by
 * walking the tree.
 */
const NO_FREELIST = 0xffff_ffff_ffff_ffffn
const META_BYTES = 64
const CHECKED_BYTES = 56

export interface Meta {
  readonly pageSize: number
  /** The root page of the root bucket. */
  readonly root: number
  /** The high-water mark: all pages in use have a lower ID. */
  readonly highWater: number
  readonly txid: bigint
}

/** FNV-1a, 64 bits. */
function fnv64a(bytes: Uint8Array): bigint {
  let hash = 0xcbf29ce484222325n
  for (const byte of bytes) hash = BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100000001b3n)
  return hash
}

export interface PageHeader {
  readonly id: number
  readonly flags: number
  readonly count: number
  /** The number of overflow pages that follow this page. */
  readonly overflow: number
}

export function writePageHeader(
  view: DataView,
  at: number,
  { id, flags, count, overflow }: PageHeader,
): void {
  view.setBigUint64(at, BigInt(id), true)
  view.setUint16(at + 8, flags, true)
  view.setUint16(at + 10, count, true)
  view.setUint32(at + 12, overflow, true)
}

export function readHeader(view: DataView, at = 0): PageHeader {
  return {
    id: Number(view.getBigUint64(at, true)),
    flags: view.getUint16(at + 8, true),
    count: view.getUint16(at + 10, true),
    overflow: view.getUint32(at + 12, true),
  }
}

/** Encodes both meta pages of a newly written file. */
export function encodeMetaPages(root: number, highWater: number): Uint8Array {
  const pages = new Uint8Array(META_PAGES * BBOLT_PAGE_BYTES)
  const view = new DataView(pages.buffer)
  for (let id = 0; id < META_PAGES; id++) {
    const page = id * BBOLT_PAGE_BYTES
    writePageHeader(view, page, { id, flags: PageFlag.Meta, count: 0, overflow: 0 })
    const at = page + PAGE_HEADER_BYTES
    view.setUint32(at, MAGIC, true)
    view.setUint32(at + 4, VERSION, true)
    view.setUint32(at + 8, BBOLT_PAGE_BYTES, true)
    view.setBigUint64(at + 16, BigInt(root), true)
    view.setBigUint64(at + 32, NO_FREELIST, true)
    view.setBigUint64(at + 40, BigInt(highWater), true)
    view.setBigUint64(at + 48, BigInt(id), true)
    view.setBigUint64(at + 56, fnv64a(pages.subarray(at, at + CHECKED_BYTES)), true)
  }
  return pages
}

/**
 * How many bytes from the start of a file are needed to recognize it as a database. This works even
 * if the first meta page is torn.
 */
export const SIGNATURE_BYTES = PAGE_HEADER_BYTES + 8

export function isDatabase(head: Uint8Array): boolean {
  if (head.length < SIGNATURE_BYTES) return false
  const view = new DataView(head.buffer, head.byteOffset + PAGE_HEADER_BYTES, 8)
  return view.getUint32(0, true) === MAGIC && view.getUint32(4, true) === VERSION
}

/** Decodes the meta page at the start of `bytes`. Returns null if it is invalid. */
export function readMeta(bytes: Uint8Array): Meta | null {
  if (bytes.length < PAGE_HEADER_BYTES + META_BYTES) return null
  const view = new DataView(bytes.buffer, bytes.byteOffset + PAGE_HEADER_BYTES, META_BYTES)
  if (view.getUint32(0, true) !== MAGIC || view.getUint32(4, true) !== VERSION) return null
  const checked = bytes.subarray(PAGE_HEADER_BYTES, PAGE_HEADER_BYTES + CHECKED_BYTES)
  if (view.getBigUint64(56, true) !== fnv64a(checked)) return null
  const pageSize = view.getUint32(8, true)
  const [root, highWater] = [view.getBigUint64(16, true), view.getBigUint64(40, true)]
  const isValidSize = pageSize >= 512 && pageSize <= 1 << 20 && (pageSize & (pageSize - 1)) === 0
  if (
    !isValidSize ||
    highWater > BigInt(Number.MAX_SAFE_INTEGER) / BigInt(pageSize) ||
    root >= highWater
  )
    return null
  return {
    pageSize,
    root: Number(root),
    highWater: Number(highWater),
    txid: view.getBigUint64(48, true),
  }
}
