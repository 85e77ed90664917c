/**
 * A turn must do a bounded amount of work for any request. A turn that runs too long kills the
 * member, and does so again on every restart because the entry is in the log.
 */
// @module-tag slow
import { expect, onTestFinished, test } from 'vitest'
import { AuthResult } from '../../../src/auth/index.ts'
import { PROPOSAL_TIMEOUT_MS } from '../../../src/limits.ts'
import { permitsRequest } from '../../../src/member/access/permissions.ts'
import { quorate } from '../../../src/proto/generated/member.js'
import { authRevision, type LeaseId } from '../../../src/types.ts'
import { Cluster } from '../../harness/cluster.ts'
import { latin1Bytes as bytes } from '../../harness/encoding.ts'
import { call, manyPuts, putOp } from '../../harness/requests.ts'
import { grant, put, txn } from '../../mvcc/requests.ts'
import { TestDb } from '../../mvcc/test-db.ts'
import { etcd } from '../../proto/generated/etcd.js'

const { Method } = quorate.member
const many = <T>(n: number, create: (i: number) => T): T[] =>
  Array.from({ length: n }, (_, i) => create(i))

test('a lease is checked once for all the puts of a transaction', () => {
  const lease = 7n as LeaseId
  const db = new TestDb()
  const { sql, store } = db
  db.apply(grant(lease))
  const permission = { type: 2, key: bytes('k'), rangeEnd: bytes('l') }
  for (const op of [
    { kind: 'userAdd', name: 'ann', password: bytes('hash'), noPassword: false },
    { kind: 'roleAdd', role: 'r' },
    { kind: 'userGrantRole', name: 'ann', role: 'r' },
    { kind: 'roleGrantPermission', role: 'r', permission },
    { kind: 'bootstrap', password: bytes('hash') },
  ] as const)
    db.apply({ kind: 'auth', op })
  const { query } = sql
  let lookups = 0
  sql.query = (text, ...values) => {
    if (text.includes('lease_key')) lookups++
    return query.call(sql, text, ...values)
  }
  const identity = { user: 'ann', revision: authRevision(store.auth.revision) }
  const puts = many(100, (i) => put(`k${i}`, '', { lease }))
  expect(permitsRequest(store, identity, txn([], puts))).toBe(AuthResult.Ok)
  expect(lookups).toBe(1)
})

test('a transaction with a slow compare completes instead of timing out', () => {
  const cluster = new Cluster({ size: 1, alwaysAwake: true })
  onTestFinished(() => cluster.dispose())
  const { m1 } = cluster
  for (let k = 0; k < 400; k++) m1.call(manyPuts(100, (i) => `k${k}-${i}`))
  const allExist = { key: bytes('k'), rangeEnd: bytes('l'), result: 1, version: 0 }
  const from = cluster.now
  const pending = m1.send(
    call(Method.TXN, etcd.TxnRequest, { compare: [allExist], success: [putOp('x')] }),
  )
  cluster.until(() => m1.liveEngine.applyLag > 0)
  m1.node.serviceTimeMs = 200
  cluster.until(() => pending.response !== undefined)
  expect(cluster.now - from).toBeGreaterThan(PROPOSAL_TIMEOUT_MS)
  expect(pending.response?.message ?? '').toBe('')
  expect(m1.has('x')).toBe(true)
})
