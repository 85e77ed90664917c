/** The Leases tab: leases with their keys, and the locks and elections built on them. */

import { useState } from 'preact/hooks'
import { formatKey } from '../keys/raw.ts'
import { summarize } from '../keys/summary.ts'
import { Failure } from '../parts/dialog.tsx'
import { useActiveEffect } from '../parts/idle.ts'
import { Card, PageHeader } from '../parts/layout.tsx'
import { usePolled } from '../parts/polling.ts'
import { Table } from '../parts/table.tsx'
import type { Session } from '../session.ts'
import { formatDuration } from './expiry.ts'
import { type Lease, type Queue, readLeases } from './read.ts'

/** The poll interval, in milliseconds. */
const POLL_MS = 5000
/** The number of leases loaded at a time. Each takes one request. */
const PAGE_SIZE = 100
/** The maximum number of keys listed per lease. */
const MAX_LISTED_KEYS = 5

export function LeasesView({ session }: { readonly session: Session }) {
  const [limit, setLimit] = useState(PAGE_SIZE)
  const { found, error } = usePolled(() => readLeases(session, limit), POLL_MS, [session, limit])
  const header = (
    <PageHeader
      title="Leases"
      description="Keys that expire, and the locks and elections built on them."
    />
  )
  if (found === null)
    return (
      <div class="page">
        {header}
        {error === null ? <p class="loading">Loading…</p> : <Failure>{error}</Failure>}
      </div>
    )
  return (
    <div class="page">
      {header}
      {error !== null && <Failure>{error}</Failure>}
      <Card title="Locks and elections" isFlush>
        <Queues queues={found.queues} />
      </Card>
      <Card title="Active leases" isFlush>
        <LeaseTable leases={found.leases} />
        {found.count > limit && (
          <button type="button" onClick={() => setLimit(limit + PAGE_SIZE)}>
            Show more ({found.count.toLocaleString('en')} total)
          </button>
        )}
      </Card>
    </div>
  )
}

function Queues({ queues }: { readonly queues: readonly Queue[] }) {
  return (
    <Table
      items={queues}
      keyOf={({ name }) => name}
      empty="No active locks or elections."
      columns={[
        { title: 'Name', className: 'mono', cell: ({ name }) => formatKey(name) },
        {
          title: "Holder's lease",
          className: 'mono',
          cell: ({ entries: [holder] }) => holder?.lease.toString(16),
        },
        {
          title: 'Value',
          className: 'cut',
          cell: ({ entries: [holder] }) => holder && summarize(holder).preview,
        },
        { title: 'Waiters', className: 'number', cell: ({ entries }) => entries.length - 1 },
      ]}
    />
  )
}

function LeaseTable({ leases }: { readonly leases: readonly Lease[] }) {
  const [now, setNow] = useState(Date.now)
  // Without polls, a lease that is being renewed would appear to expire.
  useActiveEffect(() => {
    setNow(Date.now())
    const timer = setInterval(() => setNow(Date.now()), 1000)
    return () => clearInterval(timer)
  }, [])
  return (
    <Table
      items={leases}
      keyOf={({ id }) => id}
      empty="No active leases."
      columns={[
        { title: 'ID', className: 'mono', cell: ({ id }) => id.toString(16) },
        {
          title: 'Expires in',
          className: 'number',
          cell: ({ expiresAtMs }) =>
            formatDuration(Math.max(0, Math.round((expiresAtMs - now) / 1000))),
        },
        { title: 'Granted TTL', className: 'number', cell: ({ ttl }) => formatDuration(ttl) },
        {
          title: 'Keys',
          className: 'mono cut',
          cell: ({ keys }) =>
            (keys.slice(0, MAX_LISTED_KEYS).map(formatKey).join(', ') || 'none') +
            (keys.length > MAX_LISTED_KEYS ? ` and ${keys.length - MAX_LISTED_KEYS} more` : ''),
          tooltip: ({ keys }) => keys.map(formatKey).join('\n'),
        },
      ]}
    />
  )
}
