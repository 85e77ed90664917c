/** Reads and writes bbolt's file format. This module does no I/O itself. */
export { FormatError, isDatabase, PAGE_BYTES, SIGNATURE_BYTES } from './format.ts'
export { type Entry, type ReadAt, Reader } from './reader.ts'
export type { Sized } from './tree.ts'
export { type Database, layout, Writer } from './writer.ts'
