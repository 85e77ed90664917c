import { expect, test } from 'vitest'
import { Errors } from '../../../src/errors/index.ts'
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

type Kind = 'accepts' | 'unreachable' | 'uninitialized' | 'restoring' | 'leaderless' | 'full'

const REJECTIONS = {
  uninitialized: Errors.uninitialized('it does not belong to a cluster yet').fields,
  restoring: { code: 14, message: 'later' },
  leaderless: Errors.noLeader().fields,
  full: { code: 8, message: 'full' },
} as const

/**
 * Scripts the members of a cluster according to `kinds`. Returns the fake and a function that opens
 * a watch stream.
 */
function members(cluster: string, kinds: Readonly<Record<string, Kind>>) {
  const fake = fakeMembers()
  fake.members.set(
    'default/m1',
    respondWith(lookupResponse(clusterRecord(cluster, Object.keys(kinds)))),
  )
  for (const [name, kind] of Object.entries(kinds))
    if (kind === 'unreachable') fake.members.set(`${cluster}/${name}`, broken)
  fake.accept = (object) => {
    const kind = kinds[object.slice(cluster.length + 1)] ?? 'unreachable'
    if (kind === 'unreachable') throw new Error('gone')
    return kind === 'accepts'
      ? Object.assign(new FakeSocket(), { member: object })
      : REJECTIONS[kind]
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
  [{ a: 'accepts', b: 'accepts' }, 'a'],
  [{ a: 'unreachable', b: 'accepts' }, 'b'],
  [{ a: 'uninitialized', b: 'restoring', c: 'accepts' }, 'c'],
  [{ a: 'leaderless', b: 'accepts' }, 'b'],
])('opens the stream at the first member that accepts it: %j', async (kinds, expected) => {
  const cluster = Object.values(kinds).join('-')
  const { open } = members(cluster, kinds)
  expect(await open()).toMatchObject({ member: `${cluster}/${expected}` })
})

test.each<[string, Readonly<Record<string, Kind>>, string]>([
  [
    'no member is reachable',
    { a: 'unreachable', b: 'unreachable' },
    'etcdserver: request timed out',
  ],
  [
    'all members are uninitialized',
    { a: 'uninitialized', b: 'uninitialized' },
    'have lost their data',
  ],
  [
    'some members are uninitialized and none accepts it',
    { a: 'uninitialized', b: 'restoring' },
    'later',
  ],
  ['an error is not retryable', { a: 'full', b: 'accepts' }, 'full'],
])('fails to open a stream if %s', async (label, kinds, message) => {
  await expect(members(label.replaceAll(' ', '-'), kinds).open()).rejects.toThrow(message)
})

test('does not fail over if the caller names a member', async () => {
  const { open, fake } = members('named', { a: 'accepts', b: 'unreachable' })
  await expect(open('b')).rejects.toThrow('etcdserver: request timed out')
  await expect(open('z')).rejects.toThrow('etcdserver: member not found')
  // Other members may be called for the member list, but never for the watch.
  const opened = fake.upgrades
  expect(opened.length).toBeGreaterThan(0)
  expect(opened.every(({ url }) => url.includes('/named/b?'))).toBe(true)
})

test('validates the token first, then forwards only the token and the leader requirement', async () => {
  const { open, fake } = members('plain', { a: 'accepts' })
  fake.members.set('plain/a', (calls) => {
    expect(fake.upgrades).toEqual([])
    return calls.map(() => ({}))
  })
  await open(null, 'secret')
  expect(fake.sent.at(-1)?.calls).toMatchObject([{ method: Method.AUTH_ADMIT, token: 'secret' }])
  const [{ url, headers }] = fake.upgrades as [Request]
  expect(url).toBe('http://door.quorate.internal/plain/a?watch&leader')
  expect(JSON.parse(decodeURIComponent(headers.get('quorate-identity') ?? ''))).toEqual({
    token: 'secret',
  })
})
