/** What a key was before: as far back as the cluster has not compacted it. */

import type { Client, ConnectOptions, Entry, QuorateError } from '@quorate/client'
import { hasReason } from './reason.ts'

export type Version =
  | { readonly type: 'put'; readonly revision: bigint; readonly entry: Entry }
  | { readonly type: 'deleted'; readonly revision: bigint }
  /** What was before this revision, nobody knows any more. */
  | { readonly type: 'compacted'; readonly revision: bigint }

/** `flags/dark@17` is a key as it was at revision 17, `flags/dark` and `flags/dark@` as it is. */
export function keyAt(text: string): { readonly key: string; readonly revision?: bigint } {
  const [, key, revision] = /^(.*)@(\d*)$/s.exec(text) ?? []
  return key === undefined
    ? { key: text }
    : { key, ...(revision && { revision: BigInt(revision) }) }
}

/** One version after the other, the newest first, each asked for when it is wanted. */
export async function* versionsOf(client: Client, key: string): AsyncGenerator<Version> {
  let at: bigint | undefined
  let past: Deletions | undefined
  for (;;) {
    const entry = await getAt(client, key, at)
    if (entry === 'compacted') return yield { type: 'compacted', revision: (at ?? 0n) + 1n }
    const now = at ?? client.revision
    if (entry === null) past ??= await deletionsOf(client, key, now)
    const revision = entry?.revision ?? past?.deletions.findLast((one) => one <= now)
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

/** When a key was deleted. Nobody knows of what was before `since`. */
interface Deletions {
  readonly deletions: readonly bigint[]
  readonly since: bigint
}

/** A look at a key as it was does not tell when it went. History does, and a watch reads that. */
async function deletionsOf(
  client: Client,
  key: string,
  until: bigint,
  since = 1n,
): Promise<Deletions> {
  const watcher = client.watch(key, { startRevision: since, only: 'delete' })
  // Where no WebSocket opens nobody can be asked whether that was all, and silence has to say it.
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
    return deletionsOf(client, key, until, error.compactRevision)
  } finally {
    clearTimeout(silence)
  }
  return { deletions, since }
}

const PROGRESS = '{"progress_request":{}}'

/**
 * What `versionsOf` needs of its client: WebSockets that ask up to which revision all is told. An
 * etcd does not answer while it is still telling of the past, so they ask again and again.
 */
export function asking(): Pick<ConnectOptions, 'WebSocket'> {
  if (globalThis.WebSocket === undefined) return {}
  class Asking extends WebSocket {
    constructor(url: string, protocols: string[]) {
      super(url, protocols)
      const timer = setInterval(() => this.readyState === 1 && this.send(PROGRESS), 100)
      this.addEventListener('close', () => clearInterval(timer))
    }
  }
  return { WebSocket: Asking }
}
