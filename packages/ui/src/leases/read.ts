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
  readonly endsMs: number
  readonly keys: readonly Raw[]
}

/** A lock or an election. Their keys look the same, so the dashboard cannot tell them apart. */
export interface Queue {
  readonly name: Raw
  /** The holder, followed by the waiters. */
  readonly places: readonly Entry[]
}

export interface Leases {
  readonly count: number
  readonly leases: readonly Lease[]
  readonly queues: readonly Queue[]
}

/** Reads up to `limit` leases, with one request each. */
export async function readLeases(session: Session, most: number): Promise<Leases> {
  const { leases } = await session.client.call(LeaseLeases, {})
  const asked = leases.slice(0, most).map(({ ID }) => readLease(session, ID))
  const found = (await Promise.all(asked)).flatMap((lease) => lease ?? [])
  const names = new Set(
    found.flatMap(({ id, keys }) => keys.flatMap((key) => queueOf(key, id) ?? [])),
  )
  const queues = [...names].sort().map(async (name): Promise<Queue> => {
    const places = await session.client.getAll({ prefix: toBytes(`${name}/`) }, { sort: 'create' })
    const isPlace = ({ keyBytes, lease }: Entry) => queueOf(toRaw(keyBytes), lease) === name
    return { name, places: places.filter(isPlace) }
  })
  return {
    count: leases.length,
    leases: found.sort((a, b) => a.endsMs - b.endsMs),
    queues: (await Promise.all(queues)).filter(({ places }) => places.length > 0),
  }
}

/** Returns null if the lease has expired. */
async function readLease({ client }: Session, id: bigint): Promise<Lease | null> {
  const ask = (keys: boolean) => client.call(LeaseTimeToLive, { ID: id, keys })
  // A user who may not read the lease's keys may still read its TTL.
  const { TTL, grantedTTL, keys } = await ask(true).catch(() => ask(false))
  if (TTL < 0n) return null
  const endsMs = Date.now() + Number(TTL) * 1000
  return { id, ttl: Number(grantedTTL), endsMs, keys: keys.map(toRaw) }
}

/** Returns the lock or election that a key belongs to. etcd clients use `<name>/<lease in hex>`. */
function queueOf(key: Raw, lease: bigint): Raw | null {
  const end = `/${lease.toString(16)}`
  return lease !== 0n && key.endsWith(end) ? key.slice(0, -end.length) : null
}
