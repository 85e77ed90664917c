/** Reads the history of a key, back to the last compaction. */

import type { Client, ConnectOptions, Entry, QuorateError } from '@quorate/client'
import { hasReason } from './reason.ts'

export type Version =
  | { readonly type: 'put'; readonly revision: bigint; readonly entry: Entry }
  | { readonly type: 'deleted'; readonly revision: bigint }
  /** The history before this revision has been compacted. */
  | { readonly type: 'compacted'; readonly revision: bigint }

/** Yields the versions of a key, newest first, fetching each on demand. */
export async function* keyHistory(client: Client, key: string): AsyncGenerator<Version> {
  let at: bigint | undefined
  let past: Deletions | undefined
  for (;;) {
    const entry = await getAt(client, key, at)
    if (entry === 'compacted') return yield { type: 'compacted', revision: (at ?? 0n) + 1n }
    const now = at ?? client.revision
    if (entry === null) past ??= await findDeletions(client, key, now)
    const revision = entry?.revision ?? past?.deletions.findLast((deletedAt) => deletedAt <= now)
    if (revision !== undefined)
      yield entry === null ? { type: 'deleted', revision } : { type: 'put', revision, entry }
    else if (past !== undefined && past.since > 1n)
      yield { type: 'compacted', revision: past.since }
    if (revision === undefined || revision === 1n) return
    at = revision - 1n
  }
}

async function getAt(client: Client, key: string, revision: bigint | undefined) {
  try {
    return await client.get(key, { revision })
  } catch (error) {
    if (isCompacted(error)) return 'compacted'
    throw error
  }
}

function isCompacted(error: unknown): error is QuorateError {
  return hasReason(error, 'compacted')
}

/** The revisions at which a key was deleted. History before `since` is compacted. */
interface Deletions {
  readonly deletions: readonly bigint[]
  readonly since: bigint
}

/** Finds deletions with a watch, because a historical read does not show when a key was deleted. */
async function findDeletions(
  client: Client,
  key: string,
  until: bigint,
  since = 1n,
): Promise<Deletions> {
  const watcher = await client.watch(key, { startRevision: since, only: 'delete' })
  // Without a WebSocket there are no progress requests, so treat silence as the end of the history.
  const silence = setTimeout(() => watcher.close(), 3000)
  const deletions: bigint[] = []
  try {
    for await (const { revision, changes } of watcher.batches()) {
      silence.refresh()
      deletions.push(...changes.map((change) => change.revision))
      if (revision >= until) break
    }
  } catch (error) {
    if (!isCompacted(error) || error.compactRevision === undefined) throw error
    return findDeletions(client, key, until, error.compactRevision)
  } finally {
    clearTimeout(silence)
  }
  return { deletions, since }
}

const PROGRESS = '{"progress_request":{}}'

/**
 * Returns the client options that `keyHistory` needs. They make each WebSocket request watch
 * progress repeatedly, because etcd ignores a progress request while a watch is catching up.
 */
export function progressPolling(): Pick<ConnectOptions, 'WebSocket'> {
  if (globalThis.WebSocket === undefined) return {}
  class ProgressWebSocket extends WebSocket {
    constructor(url: string, protocols: string[]) {
      super(url, protocols)
      const timer = setInterval(() => this.readyState === 1 && this.send(PROGRESS), 100)
      this.addEventListener('close', () => clearInterval(timer))
    }
  }
  return { WebSocket: ProgressWebSocket }
}
