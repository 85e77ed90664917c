/**
 * Who may do what: every call of etcd's API as nobody, with a bad token, as a user without a role,
 * with ranges, with all keys, and as root. Each must come to what it came to at a real etcd 3.7.3
 * (`attacks/record.ts`), but for what is meant to differ, below with its reason.
 */
import { readFileSync } from 'node:fs'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { address, start, temporaryDir } from '../../harness/processes.ts'
import { SessionClient } from '../../harness/session-client.ts'
import { CALLS, WHO, type Who } from './attacks/calls.ts'
import { byHTTP, type Door, type Row, table } from './attacks/table.ts'
import { callByPath, isOfMember } from './session-json.ts'

const recorded = readFileSync('test/integration/workerd/attacks/calls.ndjson', 'utf8')
  .trimEnd()
  .split('\n')
const ETCD = new Map(
  recorded.map((line) => JSON.parse(line) as Row).map(([call, ...told]) => [call, told]),
)

/** Call; who; what ours says; why. */
const MEANT: readonly (readonly [call: string, who: Who, ours: string, why: string])[] = [
  ...CALLS.filter(([, path]) => path === '/v3/watch').map(
    ([call]) =>
      [
        call,
        'bad',
        '401 16 etcdserver: invalid auth token',
        'no stream is opened for a token that nobody has; etcd cancels in it',
      ] as const,
  ),
  [
    'observe z',
    'none',
    '200 2 etcdserver: user name is empty',
    'etcd ends the stream and says nothing',
  ],
  [
    'observe z',
    'bad',
    '200 2 etcdserver: invalid auth token',
    'etcd ends the stream and says nothing',
  ],
  [
    'observe z',
    'low',
    '200 2 etcdserver: permission denied',
    'etcd ends the stream and says nothing',
  ],
  [
    'observe z',
    'alice',
    '200 2 etcdserver: permission denied',
    'etcd ends the stream and says nothing',
  ],
]

/** All callers on one session, each under a login of its own. */
function bySession(url: string): Door {
  const session = new SessionClient(Number(new URL(url).port))
  const logins = new Map<string | undefined, number>([[undefined, 0]])
  return (path, body, token) => {
    const login = logins.get(token) ?? logins.size
    if (!logins.has(token) && token !== undefined) session.send({ logins: [{ login, token }] })
    logins.set(token, login)
    return callByPath(session, path, body, { login })
  }
}

/**
 * Each caller on a session of his own at one member. By HTTP what such a session does not carry,
 * and who gets none: a token that nobody has opens nothing.
 */
function byMember(url: string): Door {
  const port = Number(new URL(url).port)
  const sessions = new Map<string | undefined, SessionClient>()
  return async (path, body, token) => {
    if (!isOfMember(path)) return byHTTP(url)(path, body, token)
    const headers: Record<string, string> = token === undefined ? {} : { authorization: token }
    const session =
      sessions.get(token) ?? new SessionClient(port, { path: '/members/m1/session', headers })
    sessions.set(token, session)
    const { status } = await session.opened
    if (status === 101) return callByPath(session, path, body)
    expect(status).toBe(401)
    return byHTTP(url)(path, body, token)
  }
}

const DOORS = { HTTP: byHTTP, 'a session': bySession, 'a session at a member': byMember } as const
type DoorName = keyof typeof DOORS
const cleanUps: (() => Promise<void>)[] = []
const ours: Record<DoorName, Map<string, string[]>> = {
  HTTP: new Map(),
  'a session': new Map(),
  'a session at a member': new Map(),
}
beforeAll(async () => {
  for (const name of Object.keys(DOORS) as DoorName[]) {
    const dir = temporaryDir((cleanUp) => cleanUps.push(cleanUp))
    const url = await address(start(['--port', '0', '--data-dir', dir], { direct: true }))
    for await (const [call, ...told] of table(url, CALLS, DOORS[name](url)))
      ours[name].set(call, told)
  }
}, 540_000)
afterAll(async () => {
  for (const cleanUp of cleanUps) await cleanUp()
})

test('the record is of these calls', () => {
  expect([...ETCD.keys()]).toEqual(CALLS.map(([name]) => name))
})

/** A session has no status of HTTP beside a refusal's code. */
const withoutStatus = (told = ''): string => told.replace(/^\d+ (?=\d+ )/, '')

describe.each(Object.keys(DOORS) as DoorName[])('as at etcd, each for himself, by %s:', (door) => {
  test.each(CALLS.map(([name]) => name))('%s', (name) => {
    const wanted = WHO.map(
      (who, i) =>
        MEANT.find((row) => row[0] === name && row[1] === who)?.[2] ?? ETCD.get(name)?.[i],
    )
    const shown = door === 'HTTP' ? (told?: string) => told : withoutStatus
    expect(
      Object.fromEntries(WHO.map((who, i) => [who, shown(ours[door].get(name)?.[i])])),
    ).toEqual(Object.fromEntries(WHO.map((who, i) => [who, shown(wanted[i])])))
  })
})
