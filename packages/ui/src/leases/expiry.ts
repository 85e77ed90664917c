/** Describes when a lease expires. */
import { LeaseTimeToLive } from '@quorate/client/rpc'
import { useEffect, useState } from 'preact/hooks'
import { startPolling } from '../parts/polling.ts'
import type { Session } from '../session.ts'

/** The poll interval, in milliseconds. No watch reports a renewal. */
const POLL_MS = 5000

/** Returns the time until a key with this lease expires, as text, and keeps it current. */
export function useExpiry({ client }: Session, lease: bigint): string {
  const [found, setFound] = useState({ lease, text: '…' })
  useEffect(() => {
    if (lease === 0n) return
    const poll = async (isStopped: () => boolean) => {
      const { TTL } = await client.call(LeaseTimeToLive, { ID: lease })
      if (!isStopped())
        setFound({ lease, text: TTL > 0n ? `In ${formatDuration(Number(TTL))}` : 'Now' })
    }
    return startPolling(poll, POLL_MS, (error) => error && setFound({ lease, text: 'Unknown' }))
  }, [client, lease])
  if (lease === 0n) return 'Never'
  return found.lease === lease ? found.text : '…'
}

export function formatDuration(seconds: number): string {
  if (seconds < 60) return `${seconds} s`
  const minutes = Math.floor(seconds / 60)
  if (minutes < 60) return `${minutes} min ${seconds % 60} s`
  const hours = Math.floor(minutes / 60)
  if (hours < 24) return `${hours} h ${minutes % 60} min`
  return `${Math.floor(hours / 24)} d ${hours % 24} h`
}
