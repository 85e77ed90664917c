/**
 * Every call over a session, by every kind of caller, has the same outcome as in etcd.
 * test/worker/identity/permissions has the table and runs it over HTTP.
 */
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { Api } from '../../harness/api.ts'
import { SessionClient } from '../../harness/session-client.ts'
import { type SharedCluster, sharedCluster } from '../../harness/shared-deployment.ts'
import { CALLS } from '../../worker/identity/permissions/calls.ts'
import { byCaller, expectedOutcomes } from '../../worker/identity/permissions/expected.ts'
import { permissionTable, type Transport } from '../../worker/identity/permissions/table.ts'
import { callByPath } from './session-json.ts'

const opened: SessionClient[] = []
afterAll(() => {
  for (const session of opened) session.cut()
})

/** All callers share one session, each with its own login. */
function bySession(cluster: SharedCluster): Transport {
  const session = new SessionClient(Number(new URL(cluster.origin).port), {
    path: `/clusters/${cluster.name}/v3/session`,
  })
  opened.push(session)
  const logins = new Map<string | undefined, number>([[undefined, 0]])
  return (path, body, token) => {
    const login = logins.get(token) ?? logins.size
    if (!logins.has(token) && token !== undefined) session.send({ logins: [{ login, token }] })
    logins.set(token, login)
    return callByPath(session, path, body, { login })
  }
}

/** An error in a session has a code but no HTTP status. */
const withoutStatus = (outcome: string): string => outcome.replace(/^\d+ (?=\d+ )/, '')

describe('over a session', () => {
  const outcomes = new Map<string, string[]>()
  beforeAll(async () => {
    const cluster = await sharedCluster()
    for await (const [call, ...row] of permissionTable(
      Api.at(cluster.url),
      CALLS,
      bySession(cluster),
    ))
      outcomes.set(call, row)
  }, 300_000)

  test.each(CALLS.map(([name]) => name))('%s', (name) => {
    expect(byCaller(outcomes.get(name)?.map(withoutStatus))).toEqual(
      byCaller(expectedOutcomes(name).map(withoutStatus)),
    )
  })
})
