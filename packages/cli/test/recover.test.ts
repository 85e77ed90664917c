import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, onTestFinished, test, vi } from 'vitest'
import { run } from '../src/program.ts'

/** The last entry in each member's log, or null if the member is unreachable. */
const LAST_ENTRIES: Readonly<Record<string, readonly [term: number, index: number] | null>> = {
  m1: [4, 120],
  m2: [5, 90],
  m3: [5, 101],
  m4: null,
  m5: [5, 100],
}

test('recovers from the member whose log has every surviving acknowledged write', async () => {
  const postedUrls: string[] = []
  const server = createServer(({ method, url = '' }, response) => {
    const [, name = ''] = /\/members\/(\w+)\//.exec(url) ?? []
    if (method === 'POST') {
      postedUrls.push(url)
      response.end(JSON.stringify({ revision: '7', lost_members: ['m1', 'm2', 'm4', 'm5'] }))
    } else if (name === '') {
      response.end(
        Object.keys(LAST_ENTRIES)
          .map((member) => `quorate_member_region{member="${member}",region="wnam"} 1\n`)
          .join(''),
      )
    } else {
      const [term, index] = LAST_ENTRIES[name] ?? []
      if (term === undefined) response.destroy()
      // m1 has the highest commit index, although its log is not the most up to date.
      else
        response.end(
          `etcd_server_proposals_committed_total ${name === 'm1' ? 95 : 90}\nquorate_log_last_term ${term}\nquorate_log_last_index ${index}\n`,
        )
    }
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  onTestFinished(() => void server.close())
  const stderr = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
  vi.spyOn(process.stdout, 'write').mockReturnValue(true)
  await run(['--endpoints', `127.0.0.1:${(server.address() as AddressInfo).port}`, 'recover', '-y'])
  const text = stderr.mock.calls.join('')
  vi.restoreAllMocks()
  expect(text).toContain('m3        last log index 101, term 5\n')
  expect(text).toContain('m4        unreachable\n')
  expect(postedUrls).toEqual(['/clusters/default/members/m3/recover'])
})
