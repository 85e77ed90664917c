/**
 * The record of a prefix's last push, with a hash of each field. It is outside the prefix, so that
 * readers do not download it, and neither a rollback of the prefix nor its writers can change it.
 */
import { type Client, op, QuorateError } from '@quorate/client'
import type { ConfigWriteOptions } from '@quorate/client/internal'
import type { Input, KeyValue } from '@quorate/client/rpc'
import { PUSH_KEY_PREFIX } from '../../../../src/rollout/index.ts'
import { CommandError, EXIT } from '../errors.ts'
import { shellWord, suggest } from '../output/shell.ts'
import { hashOf, type Patch, parseValue } from './stored.ts'

export interface PushRecord {
  /** Reports whether the last push left a field with this value, or absent. */
  matches(name: string, json: Uint8Array | undefined): boolean
  /** Returns what a transaction needs to record a push of these values. */
  update(values: Patch): ConfigWriteOptions
  /** Returns the same for a rollout, whose promotion puts the record. */
  companion(values: Patch): Input<KeyValue>
}

export async function readPushRecord(client: Client, prefix: string): Promise<PushRecord> {
  const key = PUSH_KEY_PREFIX + prefix
  const entry = await client.get(key).catch((error) => {
    if (!(error instanceof QuorateError && error.code === 'PERMISSION_DENIED')) throw error
    throw new CommandError(
      `Nothing was written, because you may not read ${key}, which records the last push.`,
      EXIT.error,
      `As root, run this, with "read" if the role only compares:\n  ${suggest(`role grant-permission ROLE readwrite ${shellWord(key)}`)}`,
    )
  })
  const { version, hashes } = Object(parseValue(entry?.value))
  // A rollback of all keys restores an older record, which would hide that rollback. Such a copy
  // has the wrong version. Like a malformed record, it vouches for nothing, not even an absence.
  const isIntact = !entry || (version === entry.version && Object(hashes) === hashes)
  const recorded = new Map(Object.entries(isIntact ? (hashes ?? {}) : {}))
  const mod_revision = entry?.revision ?? 0n
  const recordOf = (values: Patch) => {
    const hashes = Object.fromEntries(Array.from(values, ([name, json]) => [name, hashOf(json)]))
    return Buffer.from(JSON.stringify({ version: (entry?.version ?? 0) + 1, hashes }))
  }
  return {
    matches: (name, json) => isIntact && recorded.get(name) === hashOf(json),
    update(values) {
      const isCurrent =
        values.size === recorded.size &&
        [...values].every(([name, json]) => recorded.get(name) === hashOf(json))
      return {
        conditions: [op.compare(key, 'mod', '==', mod_revision)],
        operations: isCurrent ? [] : [op.put(key, recordOf(values))],
      }
    },
    companion: (values) => ({ key: Buffer.from(key), value: recordOf(values), mod_revision }),
  }
}
