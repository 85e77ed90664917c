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
import type { Input, KeyValue } from '@quorate/client/rpc'
import { PUSH_KEY_PREFIX } from '../../../../src/rollout/index.ts'
import { CommandError, EXIT } from '../errors.ts'
import { shellWord, suggest } from '../output/shell.ts'
import { hashOf, type Patch, parseValue } from './stored.ts'

/** Precedes the hash of a value that the file had, but does not own. */
const COPIED = '!'
const MAX_ATTEMPTS = 64

/** A value that `push --rollout` has tried. Unlike a rollout's result, it survives compaction. */
type Attempt = readonly [name: string, hash: string, revision: number]

export interface Push {
  /** The fields on which the file and the cluster agree after the push. */
  readonly values: Patch
  /** The fields that the file owns from now on. */
  readonly owned: readonly string[]
  /** The changes that it is about to roll out, and the revision that it has read. */
  readonly attempt?: { readonly changes: Patch; readonly revision: bigint }
}

/** In each method, an undefined `json` stands for an absent field. */
export interface PushRecord {
  readonly key: string
  readonly names: readonly string[]
  owns(name: string, json: Uint8Array | undefined): boolean
  wasInFile(name: string, json: Uint8Array | undefined): boolean
  /** Returns the revision at which a push tried to roll out a value, if none has replaced it. */
  triedAt(name: string, json: Uint8Array | undefined): number | undefined
  /** Returns what a transaction needs to record a push. */
  update(push: Push): ConfigWriteOptions
  /** Returns the same for a rollout, whose promotion puts the record. */
  companion(push: Push): Input<KeyValue>
}

export class HiddenRecord extends CommandError {}

export async function readPushRecord(client: Client, prefix: string): Promise<PushRecord> {
  const key = PUSH_KEY_PREFIX + prefix
  const entry = await client.get(key).catch((error) => {
    if (!(error instanceof QuorateError && error.code === 'PERMISSION_DENIED')) throw error
    throw new HiddenRecord(
      `you may not read ${key}, which records the last push.`,
      EXIT.error,
      `As root, run this, with "read" if the role only compares:\n  ${suggest(`role grant-permission ROLE readwrite ${shellWord(key)}`)}`,
    )
  })
  const { version, hashes, attempts } = Object(parseValue(entry?.value))
  // A rollback of all keys restores an older record, which would hide that rollback. Such a copy
  // has the wrong version. Like a malformed record, it vouches for nothing, not even an absence.
  const isIntact = !entry || (version === entry.version && Object(hashes) === hashes)
  const recorded = new Map(
    Object.entries(hashes ?? {}).map(([name, hash]) => [name, isIntact ? String(hash) : COPIED]),
  )
  const tried: Attempt[] = [attempts].flat().filter((each) => Number.isInteger(each?.[2]))
  const hash = (json: Uint8Array | undefined) => hashOf(json) ?? ''
  const has = (name: string, text: string) => isIntact && (recorded.get(name) ?? '') === text
  const after = ({ values, owned, attempt }: Push) => {
    const next = new Map(recorded)
    for (const [name, json] of values)
      next.set(name, (owned.includes(name) || has(name, hash(json)) ? '' : COPIED) + hash(json))
    const kept = tried.filter(([name, text]) => !owned.includes(name) || next.get(name) === text)
    for (const [name, json] of attempt?.changes ?? [])
      kept.push([name, hash(json), Number(attempt?.revision)])
    const hashes = Object.fromEntries([...next].filter(([, text]) => text !== ''))
    return { hashes, attempts: kept.slice(-MAX_ATTEMPTS) }
  }
  const encode = (push: Push) =>
    Buffer.from(JSON.stringify({ version: (entry?.version ?? 0) + 1, ...after(push) }))
  const mod_revision = entry?.revision ?? 0n
  return {
    key,
    names: [...recorded.keys()],
    owns: (name, json) => has(name, hash(json)),
    wasInFile: (name, json) => has(name, hash(json)) || has(name, COPIED + hash(json)),
    triedAt: (name, json) =>
      tried.findLast(([field, text]) => field === name && text === hash(json))?.[2],
    update(push) {
      const isCurrent = isIntact && isDeepStrictEqual(after(push), { hashes, attempts: tried })
      return {
        conditions: [op.compare(key, 'mod', '==', mod_revision)],
        operations: isCurrent ? [] : [op.put(key, encode(push))],
      }
    },
    companion: (push) => ({ key: Buffer.from(key), value: encode(push), mod_revision }),
  }
}
