/** An open stream ends when its credentials are revoked, and not when they merely get old. */
import { expect, it } from 'vitest'
import { TOKEN_TTL_MS } from '../../../src/limits.ts'
import {
  authRevision,
  changePassword,
  createAuthCluster,
  deleteUser,
  login,
} from '../../harness/auth-cluster.ts'
import { Cluster } from '../../harness/cluster.ts'
import { b64 } from '../../harness/encoding.ts'

const CREATE = { create_request: { key: b64('a') } }
const ROOT = { verified: { user: 'root' } }
const BINDING = { verified: { user: 'ann' } }

/** Returns what a socket has received after its watch was created. */
const outcomes = ({ received }: { readonly received: readonly string[] }) =>
  received.slice(1).map((text) => JSON.parse(text).error?.reason ?? 'event')

it.each([false, true])("a new password ends its user's earlier logins (restart: %s)", (restart) => {
  const { cluster } = createAuthCluster()
  const { m1, m3 } = cluster
  const open = () =>
    [
      login(cluster, 'ann', m3),
      { verified: { user: 'ann', revision: authRevision(m1) } },
      BINDING,
    ].map((credentials) => m3.watchAs(credentials, CREATE))
  const earlier = open()
  cluster.run(2 * TOKEN_TTL_MS)
  m3.as(ROOT).call(changePassword('root'))
  m3.as(ROOT).put('a')
  if (restart) m3.restart()
  // The member applies the new password and the next event in one turn.
  m3.partition()
  m1.as(ROOT).call(changePassword('ann'))
  m1.as(ROOT).put('a')
  m3.heal()
  cluster.run(5000)
  const ended = ['event', 'invalidAuthToken']
  expect(earlier.map(outcomes)).toEqual([ended, ended, ['event', 'event']])

  const later = open()
  m3.as(ROOT).call(changePassword('root'))
  m3.as(ROOT).put('a')
  expect(later.map(outcomes)).toEqual([['event'], ['event'], ['event']])
})

it("a read-only binding's stream ends when its user is deleted", () => {
  const { m1 } = createAuthCluster(Cluster.single()).cluster
  const socket = m1.watchWith({ credentials: BINDING, readOnly: true })
  m1.as(ROOT).call(deleteUser('ann'))
  expect(socket.received.map((text) => JSON.parse(text).error.reason)).toEqual(['permissionDenied'])
})
