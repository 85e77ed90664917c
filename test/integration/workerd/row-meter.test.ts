/** The simulated bills rely on the harness's row meter. This compares it with workerd's counts. */
import { Miniflare } from 'miniflare'
import { expect, onTestFinished, test } from 'vitest'
import type { SqlValue } from '../../../src/ports.ts'
import { Cluster } from '../../harness/cluster.ts'
import { Disk } from '../../harness/disk.ts'
import { bytes } from '../../harness/encoding.ts'
import { workerConfig } from '../../harness/miniflare.ts'
import { call, Method, manyPuts } from '../../harness/requests.ts'
import type { Rows } from '../../harness/row-meter.ts'
import { etcd } from '../../proto/generated/etcd.js'

interface Statement {
  readonly sql: string
  readonly bindings: readonly SqlValue[]
  /** How many rows the caller asked for, or 0 for a write. */
  steps: number
}

/** Returns the list to which the disk's statements are added from now on. */
function record(disk: Disk): Statement[] {
  const statements: Statement[] = []
  const [query, run] = [disk.query.bind(disk), disk.run.bind(disk)]
  disk.run = (sql, ...bindings) => {
    statements.push({ sql, bindings: structuredClone(bindings), steps: 0 })
    run(sql, ...bindings)
  }
  disk.query = function* (sql, ...bindings) {
    const statement = { sql, bindings: structuredClone(bindings), steps: 1 }
    if (!sql.startsWith('PRAGMA')) statements.push(statement)
    for (const row of query(sql, ...bindings)) {
      yield row
      statement.steps++
    }
  }
  return statements
}

function meteredRows(statements: readonly Statement[]): Rows[] {
  const disk = new Disk()
  disk.startMeter()
  return statements.map(({ sql, bindings, steps }) => {
    const { read, written } = disk.rows
    let left = steps
    if (steps === 0) disk.run(sql, ...bindings)
    else for (const _ of disk.query(sql, ...bindings)) if (--left === 0) break
    return { read: disk.rows.read - read, written: disk.rows.written - written }
  })
}

async function billedRows(statements: readonly Statement[]): Promise<Rows[]> {
  const worker = workerConfig(
    'meter',
    './test/integration/workerd/row-meter.worker.ts',
    { DATABASE: { type: 'durable-object', worker: 'meter', exportName: 'Database' } },
    { Database: { type: 'durable-object', storage: 'sqlite' } },
  )
  const options = { telemetry: { enabled: false }, workers: [worker] }
  const miniflare = new Miniflare(options as ConstructorParameters<typeof Miniflare>[0])
  onTestFinished(() => miniflare.dispose())
  const body = JSON.stringify(statements, (_, value) =>
    value instanceof Uint8Array ? [...value] : value,
  )
  const response = await miniflare.dispatchFetch('http://meter', { method: 'POST', body })
  return (await response.json()) as Rows[]
}

function statementsOfMember(): Statement[] {
  const cluster = new Cluster({ size: 1, exact: true, created: false })
  const { m1 } = cluster
  const statements = record(m1.disk)
  cluster.create()
  const putKeys = (group: number) => m1.call(manyPuts(100, (i) => `k/${group}/${i}`))
  const range = (options: etcd.IRangeRequest) =>
    m1.call(
      call(Method.RANGE, etcd.RangeRequest, {
        key: bytes('k/'),
        rangeEnd: bytes('k0'),
        ...options,
      }),
    )
  const restart = () => {
    cluster.sleep()
    cluster.evict()
  }
  for (let group = 0; group < 10; group++) putKeys(group)
  range({ countOnly: true })
  restart()
  putKeys(9)
  m1.del('k/1', { rangeEnd: 'k/8' })
  const { revision } = m1
  for (let lease = 1; lease <= 40; lease++) {
    m1.grant(lease, 1000)
    m1.put(`k/5/${lease}`, 'v', { lease })
    restart()
    m1.keepAlive(lease)
    if (lease % 2 === 0) m1.revoke(lease)
  }
  for (const at of [0, revision])
    for (const options of [{}, { limit: 10 }, { countOnly: true }, { limit: 10, sortOrder: 2 }])
      range({ revision: at, ...options })
  m1.compact(m1.revision)
  cluster.run(2_000_000)
  return statements
}

test("the meter counts a member's rows as workerd does", async () => {
  const statements = statementsOfMember()
  const [metered, billed] = [meteredRows(statements), await billedRows(statements)]
  // Whether a scan reads the row after its range depends on where the table ends.
  const differences = statements
    .map(({ sql }, i) => ({ sql, ours: metered[i] as Rows, theirs: billed[i] as Rows }))
    .filter(({ sql }) => !sql.startsWith('CREATE'))
    .filter(
      ({ ours, theirs }) =>
        Math.abs(ours.read - theirs.read) > 1 || ours.written !== theirs.written,
    )
  expect(differences).toEqual([])
})

test('the meter bills a partial index only for the entries that it gains', async () => {
  const statements = [
    'CREATE TABLE t(k PRIMARY KEY, live, v) WITHOUT ROWID',
    'CREATE INDEX present ON t(k) WHERE live > 0',
    'INSERT INTO t VALUES (1, 1, 0), (2, 0, 0)',
    'INSERT OR REPLACE INTO t VALUES (1, 1, 1)',
    'INSERT INTO t VALUES (1, 1, 2) ON CONFLICT(k) DO UPDATE SET v = excluded.v',
    'UPDATE t SET live = 1 WHERE k = 2',
    'INSERT OR REPLACE INTO t VALUES (1, 0, 0)',
    'DELETE FROM t WHERE k = 2',
  ].map((sql) => ({ sql, bindings: [], steps: 0 }))
  for (const rows of [meteredRows(statements), await billedRows(statements)])
    expect(rows.slice(2).map(({ written }) => written)).toEqual([3, 2, 1, 2, 1, 1])
})
