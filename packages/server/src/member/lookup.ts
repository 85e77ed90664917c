/** Resolves the host names of peers. */
import type { LookupAddress } from 'node:dns'
import { lookup } from 'node:dns/promises'
import type { LookupFunction } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'

/** How long to wait for DNS before using a cached result, in milliseconds. */
const TIMEOUT_MS = 500

type Addresses = readonly LookupAddress[]

/**
 * Returns a DNS lookup function that runs at most one query per name at a time. If DNS is slow or
 * fails, it falls back to the last result.
 *
 * Node runs all lookups on two threads, and a query for a dead machine can take ten seconds to
 * fail. Repeating that query for every call would block the lookups for live peers.
 */
export function peerLookup(
  resolveName: (name: string) => Promise<Addresses> = (name) => lookup(name, { all: true }),
): LookupFunction {
  const pending = new Map<string, Promise<Addresses>>()
  const cache = new Map<string, Addresses>()
  const resolveAndCache = async (name: string): Promise<Addresses> => {
    const addresses = await resolveName(name).finally(() => pending.delete(name))
    cache.set(name, addresses)
    return addresses
  }
  const find = (name: string): Promise<Addresses> => {
    const fresh = pending.get(name) ?? resolveAndCache(name)
    pending.set(name, fresh)
    const last = cache.get(name)
    if (last === undefined) return fresh
    return Promise.race([fresh.catch(() => last), sleep(TIMEOUT_MS, last)])
  }
  return (name, { all }, done) =>
    void find(name).then(
      (found) => done(null, all ? [...found] : (found[0]?.address ?? ''), found[0]?.family),
      (error) => done(error, ''),
    )
}
