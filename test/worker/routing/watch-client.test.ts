import { expect, test } from 'vitest'
import { Errors } from '../../../src/errors.ts'
import { Method } from '../../../src/worker/context/contract.ts'
import { openMemberWatch } from '../../../src/worker/routing/watch-client.ts'
import { useJumpingClock } from '../../harness/timers.ts'
import {
  broken,
  clusterRecord,
  FakeSocket,
  fakeMembers,
  lookupResponse,
  respondWith,
} from '../fake.ts'

useJumpingClock()

type Kind = 'takes' | 'lost' | 'uninitialized' | 'restoring' | 'leaderless' | 'full'

const REJECTIONS = {
  uninitialized: Errors.uninitialized('it does not belong to a cluster yet').fields,
  restoring: { code: 14, message: 'later' },
  leaderless: Errors.noLeader().fields,
  full: { code: 8, message: 'full' },
} as const

/** Members of a cluster that behave as named, and the requests they got. */
function members(cluster: string, kinds: Readonly<Record<string, Kind>>) {
  const fake = fakeMembers()
  fake.members.set(
    'default/m1',
    respondWith(lookupResponse(clusterRecord(cluster, Object.keys(kinds)))),
  )
  for (const [name, kind] of Object.entries(kinds))
    if (kind === 'lost') fake.members.set(`${cluster}/${name}`, broken)
  fake.accept = (object) => {
    const kind = kinds[object.slice(cluster.length + 1)] ?? 'lost'
    if (kind === 'lost') throw new Error('gone')
    return kind === 'takes' ? Object.assign(new FakeSocket(), { member: object }) : REJECTIONS[kind]
  }
  const open = (member: string | null = null, token: string | null = null) =>
    openMemberWatch({ cluster, member }, fake.caller, {
      requireLeader: true,
      encoding: 'json',
      acks: false,
      token,
      verified: null,
      authRequired: false,
    })
  return { fake, open }
}

test.each<[Readonly<Record<string, Kind>>, string]>([
  [{ a: 'takes', b: 'takes' }, 'a'],
  [{ a: 'lost', b: 'takes' }, 'b'],
  [{ a: 'uninitialized', b: 'restoring', c: 'takes' }, 'c'],
  [{ a: 'leaderless', b: 'takes' }, 'b'],
])('a stream goes to the first member that takes it: %j', async (kinds, expected) => {
  const cluster = Object.values(kinds).join('-')
  const { open } = members(cluster, kinds)
  expect(await open()).toMatchObject({ member: `${cluster}/${expected}` })
})

test.each<[string, Readonly<Record<string, Kind>>, string]>([
  ['nobody can be reached', { a: 'lost', b: 'lost' }, 'etcdserver: request timed out'],
  ['all are blank', { a: 'uninitialized', b: 'uninitialized' }, 'have lost their data'],
  ['some are blank and none takes it', { a: 'uninitialized', b: 'restoring' }, 'later'],
  ['a refusal is final', { a: 'full', b: 'takes' }, 'full'],
])('no stream where %s', async (what, kinds, message) => {
  await expect(members(what.replaceAll(' ', '-'), kinds).open()).rejects.toThrow(message)
})

test('a named member is asked, and nobody else', async () => {
  const { open, fake } = members('named', { a: 'takes', b: 'lost' })
  await expect(open('b')).rejects.toThrow('etcdserver: request timed out')
  await expect(open('z')).rejects.toThrow('etcdserver: member not found')
  // Who the others are they may be asked, but not to watch.
  const opened = fake.upgrades
  expect(opened.length).toBeGreaterThan(0)
  expect(opened.every(({ url }) => url.includes('/named/b?'))).toBe(true)
})

test('nothing of the caller but leader and token goes with it, once the token is found to be good', async () => {
  const { open, fake } = members('plain', { a: 'takes' })
  fake.members.set('plain/a', (calls) => {
    expect(fake.upgrades).toEqual([])
    return calls.map(() => ({}))
  })
  await open(null, 'secret')
  expect(fake.sent.at(-1)?.calls).toMatchObject([{ method: Method.AUTH_ADMIT, token: 'secret' }])
  const [{ url, headers }] = fake.upgrades as [Request]
  expect(url).toBe('http://door.quorate.internal/plain/a?watch&leader')
  expect(JSON.parse(decodeURIComponent(headers.get('quorate-who') ?? ''))).toEqual({
    token: 'secret',
  })
})
