/** Looks up when and by whom keys were last changed. */
import type { Client, HistoryRevision } from '@quorate/client'
import { type Raw, toBytes } from './raw.ts'

export type Origin = Pick<HistoryRevision, 'time' | 'user' | 'message'>

export interface KeyVersion {
  readonly raw: Raw
  readonly revision: bigint
}

/**
 * Returns the origin of each version, or null if the version has been compacted. It makes one call
 * per distinct revision, and the calls share a batch. Pass only the rows that are on screen. An
 * origin never changes, so callers can cache it by revision.
 */
export function readOrigins(
  client: Client,
  versions: readonly KeyVersion[],
): Promise<(Origin | null)[]> {
  const calls = new Map<bigint, Promise<Origin | null>>()
  return Promise.all(
    versions.map((version) => {
      const call = calls.get(version.revision) ?? readOrigin(client, version)
      calls.set(version.revision, call)
      return call
    }),
  )
}

async function readOrigin(client: Client, version: KeyVersion): Promise<Origin | null> {
  const options = { maxRevision: version.revision, limit: 1, keysOnly: true }
  const [found] = (await client.history(toBytes(version.raw), options)).revisions
  return found?.revision === version.revision ? found : null
}
