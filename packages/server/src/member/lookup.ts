/** The addresses of peers that have names. */
import type { LookupAddress } from 'node:dns'
import { lookup } from 'node:dns/promises'
import type { LookupFunction } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'

/** How long a name server is waited for where it has answered before. */
const TIMEOUT_MS = 500

type Addresses = readonly LookupAddress[]

/**
 * Looks for each name once at a time. Node has two threads for all names, and a name server may
 * take ten seconds to give up on that of a machine which is gone: asked with every call, it would
 * hold up the names of those that live. Where it is slow or fails, its last answer serves.
 */
export function peerLookup(
  ask: (name: string) => Promise<Addresses> = (name) => lookup(name, { all: true }),
): LookupFunction {
  const asking = new Map<string, Promise<Addresses>>()
  const known = new Map<string, Addresses>()
  const askAndKeep = async (name: string): Promise<Addresses> => {
    const addresses = await ask(name).finally(() => asking.delete(name))
    known.set(name, addresses)
    return addresses
  }
  const find = (name: string): Promise<Addresses> => {
    const fresh = asking.get(name) ?? askAndKeep(name)
    asking.set(name, fresh)
    const last = known.get(name)
    if (last === undefined) return fresh
    return Promise.race([fresh.catch(() => last), sleep(TIMEOUT_MS, last)])
  }
  return (name, { all }, done) =>
    void find(name).then(
      (found) => done(null, all ? [...found] : (found[0]?.address ?? ''), found[0]?.family),
      (error) => done(error, ''),
    )
}
