/** Writes a nightly report under a lock, so that overlapping or stalled runs cannot conflict. */
import { env } from 'cloudflare:workers'
import { type Binding, connect, QuorateError } from '@quorate/client'

const { QUORATE } = env as { readonly QUORATE: Binding }
const q = connect(QUORATE)

async function writeReport(seconds: number): Promise<string> {
  await using lock = await q.tryLock('report-lock')
  if (lock === null) return 'Skipped: another run holds the lock'
  await scheduler.wait(seconds * 1000) // Stands in for the real work.
  try {
    await q.put('report', `written by run ${lock.fence}`, { if: lock.guard() })
    return `Run ${lock.fence} wrote the report`
  } catch (error) {
    if (!(error instanceof QuorateError && error.code === 'FAILED_PRECONDITION')) throw error
    return `Run ${lock.fence} was rejected: it lost the lock`
  }
}

export default {
  async scheduled(): Promise<void> {
    console.log(await writeReport(0))
  },

  /** Routes for trying the example by hand. */
  async fetch(request: Request): Promise<Response> {
    const { pathname, searchParams } = new URL(request.url)
    if (pathname === '/run')
      return new Response(`${await writeReport(Number(searchParams.get('seconds')))}\n`)
    // Simulates the lock expiring while its holder is stalled.
    if (pathname === '/expire') await q.delete({ prefix: 'report-lock/' })
    return new Response(`Report: ${(await q.get('report').text()) ?? 'none yet'}\n`)
  },
}
