/** Creates one invoice per order, however many callers request it at the same time. */
import { env, waitUntil } from 'cloudflare:workers'
import { type Binding, connect, QuorateError } from '@quorate/client'

const { QUORATE, BILLING_URL } = env as { readonly QUORATE: Binding; readonly BILLING_URL: string }
const q = connect(QUORATE)

/** How long a result is kept. After that, the work runs again. */
const RESULT_TTL_SECONDS = 24 * 3600
/** How long the lock of a caller that has died delays the others. */
const LOCK_TTL_SECONDS = 10
const MAX_WAIT_MS = 30_000
const POLL_MS = 500

/**
 * Returns the stored result for `name`. If there is none, one caller runs `work` while the others
 * wait. Only one result is stored, but `work` runs again if it throws or its caller dies.
 */
async function once<T>(name: string, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
  // Escape slashes, so that one name's keys cannot be under those of another.
  const keys = q.namespace(`once/${encodeURIComponent(name)}/`)
  for (const deadline = Date.now() + MAX_WAIT_MS; Date.now() < deadline; ) {
    const entries = await keys.getAll({ prefix: '' })
    const result = entries.find(({ key }) => key === 'result')
    if (result) return result.json<{ value: T }>().value

    // Waiters only read. Queuing for the lock would make them return one at a time.
    await using lock =
      entries.length === 0 ? await keys.tryLock('lock', { ttl: LOCK_TTL_SECONDS }) : null
    if (lock === null) await scheduler.wait(POLL_MS)
    // Another caller may have finished between the read and the lock.
    else if ((await keys.get('result')) === null) {
      const json = JSON.stringify({ value: await work(lock.lost) })
      try {
        await keys.put('result', json, { if: lock.guard(), ttl: RESULT_TTL_SECONDS })
        return JSON.parse(json).value
      } catch (error) {
        // If the lock has expired, discard this result and use that of the next holder.
        if (!(error instanceof QuorateError && error.code === 'FAILED_PRECONDITION')) throw error
      }
    }
  }
  throw new Error(`${name} has no result after ${MAX_WAIT_MS / 1000} s`)
}

async function createInvoice(order: string, signal: AbortSignal): Promise<unknown> {
  // The key is the same in every run, so the other system can recognize a repeated request.
  const headers = { 'idempotency-key': `invoice-${order}` }
  const response = await fetch(BILLING_URL, {
    method: 'POST',
    headers,
    // The lock is renewed for as long as the work runs, so the work needs a timeout.
    signal: AbortSignal.any([signal, AbortSignal.timeout(20_000)]),
  })
  if (!response.ok) throw new Error(`billing responded with status ${response.status}`)
  return response.json()
}

export default {
  async fetch(request: Request): Promise<Response> {
    const order = /^\/invoices\/(\w{1,64})$/.exec(new URL(request.url).pathname)?.[1]
    if (request.method !== 'POST' || !order) return new Response('Not found\n', { status: 404 })

    // Authenticate the caller here before you deploy this Worker.
    const response = once(`invoices/${order}`, (signal) => createInvoice(order, signal)).then(
      (invoice) => Response.json(invoice),
      (error) => {
        console.error(error)
        return new Response('Try again later\n', { status: 503 })
      },
    )
    // Finish the work even if this caller disconnects.
    waitUntil(response)
    return response
  },
}
