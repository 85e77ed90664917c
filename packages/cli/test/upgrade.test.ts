import { text } from 'node:stream/consumers'
import { expect, test } from 'vitest'
import { quorate, serve } from './run.ts'

type State = 'finalized' | 'ready' | 'blocked' | 'down'

const M1 = { name: 'm1', release: '0.2.0', max_format: 5 }

/** Serves the admin API for clusters in these states, and records the calls that finalize. */
async function deployment(states: Record<string, State>) {
  const finalized: string[] = []
  const url = await serve(async (request, response) => {
    const [, , cluster = ''] = (request.url ?? '').split('/')
    if (request.method === 'POST') {
      finalized.push(`${cluster} ${await text(request)}`)
      states[cluster] = 'finalized'
    }
    const state = states[cluster]
    const clusters = Object.keys(states).map((name) => ({ name, state: 'ready' }))
    const upgrade = {
      cluster,
      state,
      format: state === 'finalized' ? 5 : 4,
      target_format: 5,
      rollback_possible: state !== 'finalized',
      oldest_release: state === 'finalized' ? '0.2.0' : '0.1.0',
      problems: state === 'blocked' ? ['member m2 is unreachable'] : [],
      members: [M1],
    }
    if (state === 'down') response.writeHead(503).end('{"message":"request timed out"}')
    else if (cluster !== '') response.end(JSON.stringify(upgrade))
    else response.end(JSON.stringify({ clusters: [...clusters, { name: 'x', state: 'deleting' }] }))
  })
  const run = (...args: string[]) => quorate(['--endpoints', url, 'upgrade', ...args])
  return { run, finalized }
}

test('status shows every cluster, even if one is down', async () => {
  const { run } = await deployment({ default: 'ready', a: 'down', b: 'finalized' })
  expect((await run('status')).out).toBe(
    `default: format 4, ready to finalize format 5. Rollback is possible
  m1        release 0.2.0, supports format 5
a: request timed out
b: format 5, finalized. No rollback to a release before 0.2.0
  m1        release 0.2.0, supports format 5
`,
  )
  expect(JSON.parse((await run('status', '--json')).out)).toMatchObject({
    rollback_possible: false,
    clusters: [{ state: 'ready' }, { state: 'unknown' }, { state: 'finalized' }],
  })
})

test('finalize needs confirmation, and finalizes the default cluster last', async () => {
  const { run, finalized } = await deployment({ default: 'ready', a: 'ready', b: 'finalized' })
  expect(await run('finalize')).toMatchObject({ code: 1, err: expect.stringContaining('--yes') })
  expect(finalized).toEqual([])
  expect((await run('finalize', '--yes')).out).toContain('default: format 5, finalized')
  expect((await run('finalize')).code).toBe(0)
  expect(finalized).toEqual(['a {"format":5}', 'default {"format":5}'])
})

test.each([
  ['blocked', 'a: member m2 is unreachable'],
  ['down', 'a: request timed out'],
] as const)('finalize changes nothing if a cluster is %s', async (state, problem) => {
  const { run, finalized } = await deployment({ default: 'ready', a: state, b: 'ready' })
  expect(await run('finalize', '-y')).toMatchObject({
    code: 1,
    err: expect.stringContaining(problem),
  })
  expect(finalized).toEqual([])
  await run('finalize', '-y', '--cluster-name', 'b')
  expect(finalized).toEqual(['b {"format":5}'])
})
