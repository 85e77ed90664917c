import {
  type ConfChange,
  type ConfChangeSingle,
  ConfChangeTransition,
  decodeConfChange,
} from '../../src/raft/confchange.ts'
import type { Entry } from '../../src/raft/index.ts'

/** Returns a change to several members at once (etcd's ConfChangeV2). */
export function multiChange(
  changes: readonly ConfChangeSingle[],
  transition: ConfChangeTransition = ConfChangeTransition.Auto,
  context: Uint8Array = new Uint8Array(0),
): ConfChange {
  return { transition, changes, context }
}

/** Decodes the change in a ConfChange entry. */
export function confChangeOf(entry: Entry): ConfChange {
  return decodeConfChange(entry.data)
}
