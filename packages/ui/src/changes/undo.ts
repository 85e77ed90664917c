/** Undoes the user's own save, but never a later change. */
import { op } from '@quorate/client'
import { type Raw, toBytes } from '../keys/raw.ts'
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
  await Promise.all(saved.filter(({ isDeleted }) => isDeleted).map(checkDeleted))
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
