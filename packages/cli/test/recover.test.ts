import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, onTestFinished, test, vi } from 'vitest'
import { run } from '../src/program.ts'

/** Each member's log ends with this entry; null: it does not answer. */
const ENDS: Readonly<Record<string, readonly [term: number, index: number] | null>> = {
  m1: [4, 120],
  m2: [5, 90],
  m3: [5, 101],
  m4: null,
  m5: [5, 100],
}

test('the cluster begins anew from the log that has every acknowledged write that is left', async () => {
  const asked: string[] = []
  const server = createServer(({ method, url = '' }, response) => {
    const [, name = ''] = /\/members\/(\w+)\//.exec(url) ?? []
    if (method === 'POST') {
      asked.push(url)
      response.end(JSON.stringify({ revision: '7', lost_members: ['m1', 'm2', 'm4', 'm5'] }))
    } else if (name === '') {
      response.end(
        Object.keys(ENDS)
          .map((member) => `quorate_member_region{member="${member}",region="wnam"} 1\n`)
          .join(''),
      )
    } else {
      const [term, index] = ENDS[name] ?? []
      if (term === undefined) response.destroy()
      // All of them know as much to be committed, and m1 most.
      else
        response.end(
          `etcd_server_proposals_committed_total ${name === 'm1' ? 95 : 90}\nquorate_log_last_term ${term}\nquorate_log_last_index ${index}\n`,
        )
    }
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  onTestFinished(() => void server.close())
  const said = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
  vi.spyOn(process.stdout, 'write').mockReturnValue(true)
  await run(['--endpoints', `127.0.0.1:${(server.address() as AddressInfo).port}`, 'recover', '-y'])
  const text = said.mock.calls.join('')
  vi.restoreAllMocks()
  expect(text).toContain('m3        last log index 101, term 5\n')
  expect(text).toContain('m4        unreachable\n')
  expect(asked).toEqual(['/clusters/default/members/m3/recover'])
})
