/** Measures request latency from this browser through each member. */
import { type Client, op, QuorateError } from '@quorate/client'
import { MemberList } from '@quorate/client/rpc'
import type { Session } from '../session.ts'

export const KINDS = {
  read: 'Serializable read',
  newest: 'Linearizable read',
  write: 'Write',
  watch: 'Watch event',
} as const
export type Kind = keyof typeof KINDS

export const ROUNDS = 5
/**
 * The lease TTL in seconds. The lease ensures that the key is removed if the page is closed early.
 */
const TTL = 60
/** A member that does not respond within this time counts as unreachable. */
const TIMEOUT_MS = 5000

/** Routes to the nearest member, as an app's requests do. */
export const NEAREST = 'nearest'

export interface Sample {
  /** A member name or NEAREST. */
  readonly by: string
  readonly kind: Kind
  readonly ms: number
}

/** Returns the names of the voters that have started. A learner cannot serve writes. */
export async function readMembers({ client }: Session): Promise<readonly string[]> {
  const { members } = await client.call(MemberList, { linearizable: false })
  return members.flatMap(({ name, isLearner }) => (isLearner ? [] : name || [])).sort()
}

/**
 * Measures the members one at a time, so that the measurements do not affect each other. `key` must
 * not exist, and is deleted afterward. If a single member fails, the error is passed to
 * `onFailure`. Other errors are thrown.
 */
export async function measure(
  session: Session,
  members: readonly string[],
  key: string,
  signal: AbortSignal,
  onSample: (sample: Sample) => void,
  onFailure: (by: string, error: unknown) => void,
): Promise<void> {
  const lease = await session.client.lease(TTL, { signal })
  const put = op.put(key, '', { lease })
  try {
    const { succeeded } = await session.client
      .if(key, 'create', '==', 0n)
      .then(put)
      .commit()
      .catch((error) => {
        if (!(error instanceof QuorateError && error.code === 'PERMISSION_DENIED')) throw error
        throw new Error(`You do not have permission to read and write ${key}. Choose another key.`)
      })
    if (!succeeded) throw new Error(`The key ${key} already exists. Choose another key.`)
    for (const by of [NEAREST, ...members]) {
      const client = session.member(by === NEAREST ? null : by)
      try {
        await measureOne(client, key, lease.id, signal, (kind, ms) => onSample({ by, kind, ms }))
      } catch (error) {
        if (signal.aborted) return
        onFailure(by, error)
      } finally {
        client.close()
      }
    }
  } finally {
    await lease.revoke()
  }
}

async function measureOne(
  client: Client,
  key: string,
  lease: bigint,
  signal: AbortSignal,
  onSample: (kind: Kind, ms: number) => void,
): Promise<void> {
  const options = { signal, timeout: TIMEOUT_MS }
  // Establish the connection before measuring.
  await client.get(key, { ...options, consistency: 'serializable' })
  const watcher = client.watch(key, { signal })
  const changes = watcher[Symbol.asyncIterator]()
  /** Waits for this value. A lagging member may deliver older changes first. */
  const waitForValue = async (value: string): Promise<void> => {
    for (;;) {
      const { done, value: change } = await changes.next()
      if (done || change.entry?.text() === value) return
    }
  }
  try {
    await watcher.started
    for (let round = 0; round < ROUNDS; round++) {
      onSample('read', await timed(client.get(key, { ...options, consistency: 'serializable' })))
      onSample('newest', await timed(client.get(key, options)))
      const value = `${round} ${performance.now()}`
      const watchLatency = timed(waitForValue(value))
      onSample('write', await timed(client.put(key, value, { ...options, lease })))
      onSample('watch', await watchLatency)
    }
  } finally {
    watcher.close()
  }
}

/** Returns the time in milliseconds until a call that has just started completes. */
async function timed(call: PromiseLike<unknown>): Promise<number> {
  const startedAt = performance.now()
  await call
  return performance.now() - startedAt
}
