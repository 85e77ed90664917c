/**
 * Every call over a session, by every kind of caller, has the same outcome as in etcd.
 * test/worker/identity/permissions has the table and runs it over HTTP.
 */
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { Api } from '../../harness/api.ts'
import { SessionClient, type SessionOptions } from '../../harness/session-client.ts'
import { type SharedCluster, sharedCluster } from '../../harness/shared-deployment.ts'
import { CALLS } from '../../worker/identity/permissions/calls.ts'
import { byCaller, expectedOutcomes } from '../../worker/identity/permissions/expected.ts'
import { byHTTP, type Transport, table } from '../../worker/identity/permissions/table.ts'
import { callByPath, isOfMember } from './session-json.ts'

const opened: SessionClient[] = []
afterAll(() => {
  for (const session of opened) session.cut()
})

function open(cluster: SharedCluster, path: string, headers: SessionOptions['headers'] = {}) {
  const session = new SessionClient(Number(new URL(cluster.origin).port), {
    path: `/clusters/${cluster.name}${path}`,
    headers,
  })
  opened.push(session)
  return session
}

/** All callers share one session, each with its own login. */
function bySession(cluster: SharedCluster): Transport {
  const session = open(cluster, '/v3/session')
  const logins = new Map<string | undefined, number>([[undefined, 0]])
  return (path, body, token) => {
    const login = logins.get(token) ?? logins.size
    if (!logins.has(token) && token !== undefined) session.send({ logins: [{ login, token }] })
    logins.set(token, login)
    return callByPath(session, path, body, { login })
  }
}

/**
 * Each caller has its own session with one member. HTTP carries the calls that such a session does
 * not support, and those with an invalid token, which cannot open a session.
 */
function byMemberSession(cluster: SharedCluster): Transport {
  const http = byHTTP(Api.at(cluster.url))
  const sessions = new Map<string | undefined, SessionClient>()
  return async (path, body, token) => {
    if (!isOfMember(path)) return http(path, body, token)
    const headers = token === undefined ? {} : { authorization: token }
    const session = sessions.get(token) ?? open(cluster, '/members/m1/session', headers)
    sessions.set(token, session)
    const { status } = await session.opened
    if (status === 101) return callByPath(session, path, body)
    expect(status).toBe(401)
    return http(path, body, token)
  }
}

/** An error in a session has a code but no HTTP status. */
const withoutStatus = (outcome: string): string => outcome.replace(/^\d+ (?=\d+ )/, '')

describe.concurrent.each([
  ['a session', bySession],
  ['a member session', byMemberSession],
])('over %s', (_, transport) => {
  const outcomes = new Map<string, string[]>()
  beforeAll(async () => {
    const cluster = await sharedCluster()
    for await (const [call, ...row] of table(Api.at(cluster.url), CALLS, transport(cluster)))
      outcomes.set(call, row)
  }, 300_000)

  test.each(CALLS.map(([name]) => name))('%s', (name) => {
    expect(byCaller(outcomes.get(name)?.map(withoutStatus))).toEqual(
      byCaller(expectedOutcomes(name).map(withoutStatus)),
    )
  })
})
