import {
  type ConfChange,
  type ConfChangeSingle,
  ConfChangeTransition,
  decodeConfChange,
} from '../../src/raft/confchange.ts'
import type { Entry } from '../../src/raft/index.ts'

/** A change of several members at once (V2). */
export function multiChange(
  changes: readonly ConfChangeSingle[],
  transition: ConfChangeTransition = ConfChangeTransition.Auto,
  context: Uint8Array = new Uint8Array(0),
): ConfChange {
  return { transition, changes, context }
}

/** The change in a ConfChange entry. */
export function confChangeOf(entry: Entry): ConfChange {
  return decodeConfChange(entry.data)
}
