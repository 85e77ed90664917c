/**
 * The record of what pushes have done to a prefix. It is outside the prefix, so that readers do not
 * download it, and neither a rollback of the prefix nor its writers can change it.
 *
 * It has a hash of each value in the last file. A push may replace only a value that the file
 * _owns_, because a push wrote it. Copying a stored value into the file does not suffice, or else
 * an older file could undo an emergency change as soon as a newer one had agreed with it.
 */
import { isDeepStrictEqual } from 'node:util'
import { type Client, op, QuorateError } from '@quorate/client'
import type { ConfigWriteOptions } from '@quorate/client/internal'
import { CommandError, EXIT } from '../errors.ts'
import { shellWord, suggest } from '../output/shell.ts'
import { hashOf, type Patch, parseValue } from './stored.ts'

const KEY_PREFIX = '_quorate/pushes/'
/** Precedes the hash of a value that the file had, but does not own. */
const COPIED = '!'

export interface Push {
  /** The fields on which the file and the cluster agree after the push. */
  readonly values: Patch
  /** The fields that the file owns from now on. */
  readonly owned: readonly string[]
}

/** In each method, an undefined `json` stands for an absent field. */
export interface PushRecord {
  readonly key: string
  readonly names: readonly string[]
  owns(name: string, json: Uint8Array | undefined): boolean
  wasInFile(name: string, json: Uint8Array | undefined): boolean
  /** Returns what a transaction needs to record a push. */
  update(push: Push): ConfigWriteOptions
}

export class HiddenRecord extends CommandError {}

export async function readPushRecord(client: Client, prefix: string): Promise<PushRecord> {
  const key = KEY_PREFIX + prefix
  const entry = await client.get(key).catch((error) => {
    if (!(error instanceof QuorateError && error.code === 'PERMISSION_DENIED')) throw error
    throw new HiddenRecord(
      `you may not read ${key}, which records the last push.`,
      EXIT.error,
      `As root, run this, with "read" if the role only compares:\n  ${suggest(`role grant-permission ROLE readwrite ${shellWord(key)}`)}`,
    )
  })
  const { version, hashes } = Object(parseValue(entry?.value))
  // A rollback of all keys restores an older record, which would hide that rollback. Such a copy
  // has the wrong version. Like a malformed record, it vouches for nothing, not even an absence.
  const isIntact = !entry || (version === entry.version && Object(hashes) === hashes)
  const recorded = new Map(
    Object.entries(hashes ?? {}).map(([name, hash]) => [name, isIntact ? String(hash) : COPIED]),
  )
  const hash = (json: Uint8Array | undefined) => hashOf(json) ?? ''
  const has = (name: string, text: string) => isIntact && (recorded.get(name) ?? '') === text
  const hashesAfter = ({ values, owned }: Push) => {
    const next = new Map(recorded)
    for (const [name, json] of values)
      next.set(name, (owned.includes(name) || has(name, hash(json)) ? '' : COPIED) + hash(json))
    return Object.fromEntries([...next].filter(([, text]) => text !== ''))
  }
  return {
    key,
    names: [...recorded.keys()],
    owns: (name, json) => has(name, hash(json)),
    wasInFile: (name, json) => has(name, hash(json)) || has(name, COPIED + hash(json)),
    update(push) {
      const next = { version: (entry?.version ?? 0) + 1, hashes: hashesAfter(push) }
      const isCurrent = isIntact && isDeepStrictEqual(next.hashes, hashes)
      return {
        conditions: [op.compare(key, 'mod', '==', entry?.revision ?? 0n)],
        operations: isCurrent ? [] : [op.put(key, JSON.stringify(next))],
      }
    },
  }
}
