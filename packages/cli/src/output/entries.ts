/** Formats key-value pairs for each output format. */
import type { Entry } from '@quorate/client'
import type { KeyValue, ResponseHeader } from '@quorate/client/rpc'
import { quoted } from './fields.ts'
import type { Parts } from './show.ts'

export interface EntryStyle {
  readonly hex?: boolean | undefined
  readonly valueOnly?: boolean | undefined
}

/** Returns one line for each key and one for each value. */
export function kvLines(kvs: readonly KeyValue[], { hex, valueOnly }: EntryStyle): Parts {
  const bytes = (value: Uint8Array) => (hex ? escapedBytes(value) : value)
  return kvs.flatMap(({ key, value }) =>
    valueOnly ? [bytes(value), '\n'] : [bytes(key), '\n', bytes(value), '\n'],
  )
}

function escapedBytes(bytes: Uint8Array): string {
  return Array.from(bytes, (byte) => `\\x${byte.toString(16).padStart(2, '0')}`).join('')
}

/**
 * Formats a key-value pair for `-w fields`. Pass `Prev` as the `prefix` for a previous key-value
 * pair.
 */
export function kvFields(kv: KeyValue, hex = false, prefix = ''): string {
  const lease = hex ? kv.lease.toString(16).padStart(16, '0') : kv.lease
  return [
    `"${prefix}Key" : ${quoted(kv.key)}`,
    `"${prefix}CreateRevision" : ${kv.create_revision}`,
    `"${prefix}ModRevision" : ${kv.mod_revision}`,
    `"${prefix}Version" : ${kv.version}`,
    `"${prefix}Value" : ${quoted(kv.value)}`,
    `"${prefix}Lease" : ${lease}\n`,
  ].join('\n')
}

export function headerFields(header: ResponseHeader | undefined, hex = false): string {
  const { cluster_id = 0n, member_id = 0n, revision = 0n, raft_term = 0n } = header ?? {}
  const id = (value: bigint) => (hex ? value.toString(16) : value)
  return [
    `"ClusterID" : ${id(cluster_id)}\n`,
    `"MemberID" : ${id(member_id)}\n`,
    // Only responses about keys have a revision.
    revision > 0n ? `"Revision" : ${revision}\n` : '',
    `"RaftTerm" : ${raft_term}\n`,
  ].join('')
}

/** Converts a client entry to etcd's KeyValue. */
export function toKeyValue(entry: Entry): KeyValue {
  return {
    key: entry.keyBytes,
    value: entry.value,
    mod_revision: entry.revision,
    create_revision: entry.createRevision,
    version: BigInt(entry.version),
    lease: entry.lease,
  }
}
