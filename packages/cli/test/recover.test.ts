/** How `recover` and `doctor` judge the members of a cluster that cannot serve. */
import { expect, test } from 'vitest'
import { quorate, serve } from './run.ts'

interface Log {
  readonly term?: number
  readonly index?: number
  readonly isLearner?: boolean
  readonly safeModeIndex?: number
}

/** A member's log, or the reason of its error. */
type Members = Readonly<Record<string, Log | string>>

const LEARNER = { isLearner: true }
const SAFE = { safeModeIndex: 9 }

/** Runs a command against an edge that can serve only the members' metrics and a recovery. */
async function run(members: Members, ...args: string[]) {
  const recovered: string[] = []
  const url = await serve(({ url: path = '' }, response) => {
    const [, name = '', call] = /\/members\/([\w-]+)\/(\w+)/.exec(path) ?? []
    const member = members[name] ?? 'failedPrecondition'
    response.setHeader('quorate-version', '0')
    if (call === 'recover') {
      recovered.push(name)
      response.end(JSON.stringify({ revision: '7', lost_members: [] }))
    } else if (path === '/clusters/default/metrics') {
      const names = Object.keys(members)
      response.end(
        names.map((m) => `quorate_member_region{member="${m}",region="oc"} 1\n`).join(''),
      )
    } else if (typeof member === 'string') {
      response.writeHead(name === '' ? 400 : 503, { 'quorate-reason': member })
      response.end(JSON.stringify({ code: 9, message: `error ${member}` }))
    } else {
      const { term = 1, index = 10, isLearner = false, safeModeIndex = 0 } = member
      const log = `quorate_log_last_term ${term}\nquorate_log_last_index ${index}\n`
      response.end(
        `${log}etcd_server_is_learner ${Number(isLearner)}\nquorate_safe_mode_index ${safeModeIndex}\n`,
      )
    }
  })
  return {
    ...(await quorate(['--endpoints', url, '--command-timeout', '60s', ...args])),
    recovered,
  }
}

test.each<[string, string, Members]>([
  [
    'the log that has every surviving acknowledged write',
    'm3',
    {
      m1: { term: 4, index: 120 },
      m2: { term: 5, index: 90 },
      m3: { term: 5, index: 101 },
      m4: 'timeout',
      m5: { term: 5, index: 100 },
    },
  ],
  ['a voter if the logs are equal', 'z', { 'replica-oc': LEARNER, z: {}, m1: 'timeout' }],
  [
    'a replica if it has more writes',
    'replica-oc',
    { m1: {}, 'replica-oc': { ...LEARNER, index: 11 } },
  ],
  ['a member that can apply its log', 'm2', { m1: SAFE, m2: {}, m3: 'uninitialized' }],
])('recover chooses %s', async (_, best, members) => {
  expect(await run(members, 'recover', '-y')).toMatchObject({ recovered: [best], code: 0 })
})

test('recover does not choose if a member has data that it cannot report', async () => {
  const members = { m1: {}, m2: 'unavailable', m3: 'timeout' }
  const { err, code, recovered } = await run(members, 'recover', '-y')
  expect(err).toMatch(/m1 +last log index 10, term 1\n +m2 +error unavailable\n +m3 +unreachable\n/)
  expect([code, recovered]).toEqual([1, []])
  expect((await run(members, 'recover', 'm1', '-y')).recovered).toEqual(['m1'])
})

test.each<[boolean, Members]>([
  [true, { m1: {}, m2: 'timeout', m3: 'uninitialized' }],
  [true, { m1: {}, m2: 'timeout', m3: 'timeout', a: LEARNER, b: LEARNER }],
  [false, { m1: {}, m2: {}, m3: {} }],
  [false, { m1: {}, m2: {}, m3: 'timeout', 'replica-oc': 'timeout' }],
  [false, { m1: SAFE, m2: SAFE, m3: 'timeout' }],
  [false, { m1: {}, m2: 'unavailable', m3: 'unavailable' }],
  [false, { m1: {}, m2: 'overloaded', m3: 'timeout' }],
])('doctor suggests a recovery (%s) only if most voters are lost: %j', async (isLost, members) => {
  const { out, code } = await run(members, 'doctor')
  expect([code, out.includes('quorate recover')], out).toEqual([5, isLost])
})
