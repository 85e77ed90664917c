/** A wake reads a bounded number of rows, whatever the size and age of the store. */
// @module-tag slow
import { expect, test, vi } from 'vitest'
import { SLEEP_ENTRIES, TOKEN_TTL_MS } from '../../../src/limits.ts'
import { TRIM_EVERY } from '../../../src/mvcc/model/limits.ts'
import { authenticate, createAuthCluster } from '../../harness/auth-cluster.ts'
import { Cluster } from '../../harness/cluster.ts'
import { fixedId, grant, grantFixed, manyPuts, put } from '../../harness/requests.ts'

vi.setConfig({ testTimeout: 60_000 })

const MAX_ROWS = 500

function createCluster(): Cluster {
  const cluster = Cluster.single()
  cluster.m1.disk.losesTurns = false
  return cluster
}

/** Returns the rows that the member reads from its start, through `call`, until it sleeps. */
function rowsPerWake(cluster: Cluster, call = put('a')): number {
  const { m1 } = cluster
  cluster.sleep(3000)
  cluster.evict()
  m1.disk.startMeter()
  const before = m1.disk.rows.read
  m1.call(call)
  cluster.sleep(3000)
  return m1.disk.rows.read - before
}

test('a member that stayed warm wakes cheaply, with 15,000 leases and a full window', () => {
  const cluster = createCluster()
  const { m1 } = cluster
  for (let n = 0; n < 30; n++)
    m1.batch(Array.from({ length: 500 }, () => (n % 2 === 0 ? grant : grantFixed)(0, 86_400)))
  const first = m1.put('a', 'v', { requestId: fixedId(9) })
  for (let i = 0; i < 700; i++) {
    m1.put('a')
    m1.liveEngine.store.flush()
  }
  expect(rowsPerWake(cluster)).toBeLessThanOrEqual(MAX_ROWS)
  m1.liveEngine.store.flush()
  for (let i = 0; i < SLEEP_ENTRIES; i++) m1.put(`b${i}`)
  expect(rowsPerWake(cluster)).toBeLessThanOrEqual(MAX_ROWS)
  expect(m1.put('a', 'v', { requestId: fixedId(9) })).toBe(first)
})

test('a wake does not replay large transactions', () => {
  const cluster = createCluster()
  const txns = Array.from({ length: 6 }, (_, n) => manyPuts(100, (i) => `${n}/${i}`))
  cluster.m1.batch(txns)
  cluster.m1.liveEngine.store.flush()
  cluster.m1.batch(txns)
  expect(rowsPerWake(cluster)).toBeLessThanOrEqual(MAX_ROWS)
})

test('a wake does not count the tokens', () => {
  const { cluster, ann } = createAuthCluster(createCluster())
  const login = authenticate(cluster, 'ann')
  for (let i = 0; i < 6; i++) cluster.m1.batch(Array.from({ length: 100 }, () => login))
  cluster.sleep(TOKEN_TTL_MS * 0.75)
  cluster.m1.restart()
  expect(cluster.m1.liveEngine.store.auth.tokenCount).toBe(602)
  // This put renews its token.
  expect(rowsPerWake(cluster, put('a', 'v', ann))).toBeLessThanOrEqual(MAX_ROWS)
})

test('entries that change no keys do not reread the history rows of earlier ones', () => {
  const { m1 } = createCluster()
  for (let id = 1; id <= 2 * MAX_ROWS; id++) m1.call(grant(id, 3600))
  m1.disk.startMeter()
  const before = m1.disk.rows.read
  for (let i = 0; i < TRIM_EVERY; i++) m1.call(grant(0, 3600))
  expect(m1.disk.rows.read - before).toBeLessThanOrEqual(MAX_ROWS)
})
