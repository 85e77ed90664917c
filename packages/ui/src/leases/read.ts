/** Loads leases with their keys, and the holders and waiters of locks and elections. */
import type { Entry } from '@quorate/client'
import { LeaseLeases, LeaseTimeToLive } from '@quorate/client/rpc'
import { type Raw, toBytes, toRaw } from '../keys/raw.ts'
import type { Session } from '../session.ts'

export interface Lease {
  readonly id: bigint
  /** The granted TTL in seconds. */
  readonly ttl: number
  /** When the lease expires unless it is renewed, as a `Date.now()` timestamp. */
  readonly expiresAtMs: number
  readonly keys: readonly Raw[]
}

/** A lock or an election. Their keys look the same, so the dashboard cannot tell them apart. */
export interface Queue {
  readonly name: Raw
  /** The holder, followed by the waiters. */
  readonly entries: readonly Entry[]
}

export interface Leases {
  readonly count: number
  readonly leases: readonly Lease[]
  readonly queues: readonly Queue[]
}

/** Reads up to `limit` leases, with one request each. */
export async function readLeases(session: Session, limit: number): Promise<Leases> {
  const { leases } = await session.client.call(LeaseLeases, {})
  const requests = leases.slice(0, limit).map(({ ID }) => readLease(session, ID))
  const active = (await Promise.all(requests)).flatMap((lease) => lease ?? [])
  const names = new Set(
    active.flatMap(({ id, keys }) => keys.flatMap((key) => queueName(key, id) ?? [])),
  )
  const queues = [...names].sort().map(async (name): Promise<Queue> => {
    const entries = await session.client.getAll({ prefix: toBytes(`${name}/`) }, { sort: 'create' })
    const isInQueue = ({ keyBytes, lease }: Entry) => queueName(toRaw(keyBytes), lease) === name
    return { name, entries: entries.filter(isInQueue) }
  })
  return {
    count: leases.length,
    leases: active.sort((a, b) => a.expiresAtMs - b.expiresAtMs),
    queues: (await Promise.all(queues)).filter(({ entries }) => entries.length > 0),
  }
}

/** Returns null if the lease has expired. */
async function readLease({ client }: Session, id: bigint): Promise<Lease | null> {
  const fetchTtl = (keys: boolean) => client.call(LeaseTimeToLive, { ID: id, keys })
  // A user who may not read the lease's keys may still read its TTL.
  const { TTL, grantedTTL, keys } = await fetchTtl(true).catch(() => fetchTtl(false))
  if (TTL < 0n) return null
  const expiresAtMs = Date.now() + Number(TTL) * 1000
  return { id, ttl: Number(grantedTTL), expiresAtMs, keys: keys.map(toRaw) }
}

/** Returns the lock or election that a key belongs to. etcd clients use `<name>/<lease in hex>`. */
function queueName(key: Raw, lease: bigint): Raw | null {
  const end = `/${lease.toString(16)}`
  return lease !== 0n && key.endsWith(end) ? key.slice(0, -end.length) : null
}
