/** Finds the results of rollouts in the history. */
import type { Entry } from '@quorate/client'
import {
  isResultKey,
  parseResult,
  RESULT_KEY,
  type RolloutResult as Stored,
} from '../../../../src/rollout/index.ts'
import { type Raw, toRaw } from '../keys/raw.ts'

export { isResultKey }

export interface RolloutResult extends Stored {
  readonly prefix: Raw
}

interface Change {
  readonly keyBytes: Uint8Array
  readonly entry: Pick<Entry, 'value'> | null
}

/** Returns the result that a change records, if it is the end of a rollout. */
export function resultOf({ keyBytes, entry }: Change): RolloutResult | undefined {
  const key = toRaw(keyBytes)
  const result = entry && isResultKey(key) ? parseResult(entry.value) : undefined
  return result && { ...result, prefix: key.slice(0, -RESULT_KEY.length) }
}
