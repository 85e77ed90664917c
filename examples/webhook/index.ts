/** Posts every change under a prefix to a webhook, in order and at least once. */
import { env } from 'cloudflare:workers'
import { type Binding, type Change, connect, type HistoryRevision } from '@quorate/client'

const { QUORATE, PREFIX, WEBHOOK_URL } = env as {
  readonly QUORATE: Binding
  readonly PREFIX: string
  readonly WEBHOOK_URL: string
}
const q = connect(QUORATE)

/** The key that holds the last revision that needs no more delivery, and when that was saved. */
const CURSOR = 'webhook/cursor'
/** Keeps a run below the free plan's limit of 50 requests to other hosts. */
const MAX_EVENTS_PER_RUN = 40
/** How often the cursor moves without any change, so that it stays ahead of compaction. */
const IDLE_SAVE_MS = 3_600_000

/** Leased keys are locks and registrations, rather than decisions. */
function isReported({ key, entry, previous }: Change): boolean {
  return key !== CURSOR && (entry?.lease === 0n || previous?.lease === 0n)
}

/** Returns the oldest revisions after `cursor` that have something to report, oldest first. */
async function readBacklog(cursor: bigint) {
  let page = await q.history({ prefix: PREFIX }, { limit: 20 })
  const { revision: head } = page
  let revisions: HistoryRevision[] = []
  // The history is newest first, so read back to the cursor.
  for (let pages = 1; ; pages++) {
    const unsent = page.revisions
      .map((item) => ({ ...item, changes: item.changes.filter(isReported) }))
      .filter((item) => item.revision > cursor && (item.changes.length > 0 || item.truncated))
    revisions = [...unsent.reverse(), ...revisions].slice(0, MAX_EVENTS_PER_RUN)
    if (page.next === null || page.next <= cursor)
      return { revisions, head, pages, compacted: page.compactRevision }
    page = await q.history({ prefix: PREFIX }, { maxRevision: page.next, limit: 1000 })
  }
}

function toEvent({ revision, time, user, message, changes, truncated }: HistoryRevision) {
  const values = changes.map(({ key, previous, entry }) => ({
    key,
    before: previous?.text() ?? null,
    after: entry?.text() ?? null,
  }))
  return { type: 'change', revision: `${revision}`, time, user, message, values, truncated }
}

async function post(event: object, signal: AbortSignal): Promise<void> {
  const response = await fetch(WEBHOOK_URL, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(event),
    // A redirect to a login page must not count as a delivery.
    redirect: 'manual',
    signal: AbortSignal.any([signal, AbortSignal.timeout(10_000)]),
  })
  await response.body?.cancel()
  if (!response.ok) throw new Error(`the webhook responded with status ${response.status}`)
}

/** Delivers the backlog. If it throws, the next run continues from the cursor. */
async function notify(): Promise<void> {
  const stored = await q.get(CURSOR)
  const saved = stored?.json<{ revision: string; time: number }>()
  // The first run starts from the present.
  const cursor = BigInt(saved?.revision ?? q.revision)
  const { revisions, head, pages, compacted } = await readBacklog(cursor)
  const hasGap = compacted > cursor
  const isSaveDue = saved === undefined || pages > 1 || Date.now() - saved.time > IDLE_SAVE_MS
  if (revisions.length === 0 && !hasGap && !isSaveDue) return

  await using lock = await q.tryLock('webhook/lock')
  // Stop if another run is delivering, or has done so since this run read the cursor.
  if (lock === null || (await q.get(CURSOR))?.revision !== stored?.revision) return
  const save = (revision: bigint) =>
    q.put(CURSOR, JSON.stringify({ revision: `${revision}`, time: Date.now() }), {
      if: lock.guard(),
    })

  if (hasGap) await post({ type: 'gap', from: `${cursor + 1n}`, to: `${compacted}` }, lock.lost)
  for (const item of revisions) {
    await post(toEvent(item), lock.lost)
    await save(item.revision)
  }
  if (revisions.length < MAX_EVENTS_PER_RUN) await save(head)
}

export default { scheduled: notify }
