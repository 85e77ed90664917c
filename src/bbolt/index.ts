/** Reads and writes bbolt's file format. This module does no I/O itself. */
export { BBOLT_PAGE_BYTES, FormatError, isDatabase, SIGNATURE_BYTES } from './format.ts'
export { type BucketEntry, type ReadAt, Reader } from './reader.ts'
export type { Sized } from './tree.ts'
export { type Database, layout, Writer } from './writer.ts'
