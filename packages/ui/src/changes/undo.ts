/** Undoes the user's own save, but never a later change. */
import { op } from '@quorate/client'
import { GetRollout } from '@quorate/client/rpc'
import { mayInclude, trialOf } from '../config/trial.ts'
import { folderOf, type Raw, toBytes } from '../keys/raw.ts'
import { hasReason } from '../reason.ts'
import type { Session } from '../session.ts'

/** A key that a save has changed. */
export interface SavedKey {
  readonly key: Raw
  /** Null if the save created the key. */
  readonly before: { readonly value: Uint8Array | string; readonly lease?: bigint } | null
  readonly isDeleted: boolean
}

/** Nothing was undone, and a retry would not help. */
export class UndoConflict extends Error {}

const CHANGED = 'Nothing was undone, because a value has changed again since this save.'
const IN_ROLLOUT = 'Nothing was undone, because that could end a rollout that is in progress.'

/** Restores all keys of the save at `revision`, or none. Returns the new revision. */
export async function undoSave(
  { client }: Session,
  revision: bigint,
  saved: readonly SavedKey[],
): Promise<bigint> {
  // A comparison cannot tell that a deleted key has since been written and deleted again.
  const checkDeleted = async ({ key }: SavedKey) => {
    const { revisions } = await client.history(toBytes(key), { limit: 1, keysOnly: true })
    if (revisions.some((later) => later.revision > revision)) throw new UndoConflict(CHANGED)
  }
  const checkRollout = async (prefix: Raw) => {
    const response = await client.call(GetRollout, { prefix: toBytes(prefix) }).catch((error) => {
      // The prefix is too long to have a rollout.
      if (!hasReason(error, 'invalidRollout')) throw error
    })
    const trial = trialOf(response?.rollout)
    if (saved.some(({ key }) => mayInclude(trial, key.slice(prefix.length))))
      throw new UndoConflict(IN_ROLLOUT)
  }
  await Promise.all([
    ...saved.filter(({ isDeleted }) => isDeleted).map(checkDeleted),
    ...[...new Set(saved.map(({ key }) => folderOf(key)))].map(checkRollout),
  ])
  let transaction = client.txn()
  for (const { key, isDeleted } of saved)
    transaction = transaction.if(op.compare(toBytes(key), 'mod', '==', isDeleted ? 0n : revision))
  const writes = saved.map(({ key, before }) =>
    before === null
      ? op.delete(toBytes(key))
      : op.put(toBytes(key), before.value, { lease: before.lease }),
  )
  const result = await transaction.then(...writes).commit({ message: `Undo revision ${revision}` })
  if (!result.succeeded) throw new UndoConflict(CHANGED)
  return result.revision
}
