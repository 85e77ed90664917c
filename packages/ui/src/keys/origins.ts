/** Looks up when and by whom keys were last changed. */
import type { Client } from '@quorate/client'

export interface Origin {
  readonly revision: bigint
  /** Null if the revision is older than the cluster's records. */
  readonly time: Date | null
  /** Empty if authentication was disabled. */
  readonly user: string
  readonly message: string
}

export interface KeyVersion {
  readonly key: Uint8Array
  readonly modRevision: bigint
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
      const call = calls.get(version.modRevision) ?? readOrigin(client, version)
      calls.set(version.modRevision, call)
      return call
    }),
  )
}

async function readOrigin(client: Client, version: KeyVersion): Promise<Origin | null> {
  const options = { maxRevision: version.modRevision, limit: 1, keysOnly: true }
  const [found] = (await client.history(version.key, options)).revisions
  if (found?.revision !== version.modRevision) return null
  const { revision, time, user, message } = found
  return {
    revision,
    time: time === null ? null : new Date(time),
    user: user ?? '',
    message: message ?? '',
  }
}
