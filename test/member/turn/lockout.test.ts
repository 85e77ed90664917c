/** Whatever one account sends, the calls of others wait for a bounded amount of its work. */
// @module-tag slow
import { afterAll, expect, onTestFailed, test } from 'vitest'
import { RPCS } from '../../../src/etcd/generated/rpcs.ts'
import { MAX_APPLY_LAG, SLICE_BYTES, SLICE_ROWS, SMALL_WRITE_OPS } from '../../../src/limits.ts'
import type { SqlValue } from '../../../src/ports.ts'
import { requestFromJSON } from '../../../src/proto/json/protojson.ts'
import * as auth from '../../harness/auth-cluster.ts'
import { Cluster } from '../../harness/cluster.ts'
import type { Disk } from '../../harness/disk.ts'
import { bytes } from '../../harness/encoding.ts'
import {
  ATTACKS,
  type Attack,
  attackerData,
  byVersion,
  fillFolder,
  folder,
  type JsonCall,
  LIVE_KEYS,
  times,
} from '../../harness/expensive-calls.ts'
import { type CallMetadata, keepAlive, Method, put } from '../../harness/requests.ts'
import type { ICall } from '../../harness/sim-member.ts'

/** Skipping this many rows in a query costs as much as returning one. */
const SKIPPED_PER_ROW = 25

/** The most work that one member may do while a call waits, in rows. */
const MAX_WORK = 1.5 * LIVE_KEYS
/** The default for `Attack.count`. */
const BURST = 200
/** Every turn takes this long, so that a member runs only a few slices per round trip. */
const TURN_MS = 2
/** Enough time for the attacker's calls to reach the log. */
const HEAD_START_MS = 10 * TURN_MS
const VICTIM_LEASE = 1_000_000
/** Any other outcome means that the attack is malformed, and so tests nothing. */
const OUTCOMES = ['ok', 'scanTooLarge', 'notAnInteger', 'tooManyRequests']

function toCall([rpc, request]: JsonCall): ICall {
  return {
    method: rpc === 'LeaseKeepAlive' ? Method.LEASE_KEEP_ALIVE : RPCS[rpc].member,
    body: requestFromJSON(RPCS[rpc].request, bytes(JSON.stringify(request))),
  }
}

/**
 * Returns a function that reports a disk's work so far, in rows. Bytes, and the rows that SQLite
 * only skips or counts, have the same weight as in a slice.
 */
function meter(disk: Disk): () => number {
  let extra = 0
  function* weigh(rows: Iterable<SqlValue[]>, sql: string, bindings: SqlValue[]) {
    for (const row of rows) {
      for (const value of row)
        if (value instanceof Uint8Array) extra += (value.length * SLICE_ROWS) / SLICE_BYTES
      if (sql.endsWith('OFFSET +?')) extra += Number(bindings.at(-1)) / SKIPPED_PER_ROW
      else if (sql.startsWith('SELECT count(')) extra += Number(row[0]) / SKIPPED_PER_ROW
      yield row
    }
  }
  const query = disk.query.bind(disk)
  disk.query = (sql, ...bindings) => weigh(query(sql, ...bindings), sql, bindings)
  return () => disk.statementsRun + disk.rows.read + disk.rows.written + extra
}

/** A cluster with the attacker's data. Each user may use the folder of its name. */
class Target {
  readonly cluster = new Cluster({ exact: true, alwaysAwake: true, latencyMs: 1 })
  readonly #meters = this.cluster.members.map(({ disk }) => meter(disk))
  #keys = 0

  constructor() {
    const { leader, members } = this.cluster
    for (const step of [...attackerData(), fillFolder('good', 125)])
      for (let i = 0; i < step.length; i += 100) leader.batch(step.slice(i, i + 100).map(toCall))
    leader.grant(VICTIM_LEASE, 86_400)
    for (const name of ['root', 'good', 'evil']) {
      leader.call(auth.addRole(name))
      leader.call(
        toCall(['RoleGrantPermission', { name, perm: { permType: 'READWRITE', ...folder(name) } }]),
      )
    }
    for (const name of ['root', 'good']) this.addUser(name)
    leader.call(auth.enable())
    for (const { node } of members) node.serviceTimeMs = TURN_MS
  }

  addUser(name: string, root: CallMetadata = {}): void {
    this.cluster.m1.call(auth.addUser(name, root))
    this.cluster.m1.call(auth.grantRole(name, name, root))
  }

  /** Returns what the edge adds to a user's calls. */
  logIn(name: string): CallMetadata {
    return { ...auth.login(this.cluster, name), accountPool: 'default', accountName: name }
  }

  /** Like `logIn`, with a new API key. */
  withApiKey(user: string, root: CallMetadata): CallMetadata {
    const response = this.cluster.m1.call(auth.createApiKey(`key${++this.#keys}`, user, root))
    return { token: auth.tokenOf(response), accountPool: 'default', accountName: user }
  }

  /** Returns a function that reports the work of the busiest member from now on. */
  startCounting(): () => number {
    const before = this.#meters.map((read) => read())
    return () => Math.max(...this.#meters.map((read, i) => read() - (before[i] ?? 0)))
  }

  /** Sends one batch to every member. Returns the outcomes, as they arrive. */
  attack({ call, count = BURST }: Attack, evil: CallMetadata): Set<string> {
    const { cluster } = this
    const { revision } = cluster.leader
    const [rpc] = call(0, revision)
    const id = () => (RPCS[rpc].write ? { requestId: cluster.nextRequestId() } : {})
    const outcomes = new Set<string>()
    for (const [i, member] of cluster.members.entries()) {
      const calls = times(count, (n) => call(i * count + n, revision))
      const encoded = new Map([...new Set(calls)].map((json) => [json, toCall(json)]))
      if (rpc === 'Watch') member.watchAs(evil, ...calls.map(([, request]) => request))
      else
        member.node.call(
          calls.map((json) => ({ ...id(), ...evil, ...encoded.get(json) })),
          (_, response) => outcomes.add(response?.reason || response?.message || 'ok'),
        )
    }
    return outcomes
  }

  /** Sends the calls, and expects them to succeed before `work` exceeds the bound. */
  expectServed(calls: Record<string, ICall>, work: () => number, members = this.cluster.members) {
    const sent = Object.entries(calls).flatMap(([name, call]) =>
      members.map((member) => ({ name: `${name} at ${member.name}`, call: member.send(call) })),
    )
    this.cluster.until(() => work() > MAX_WORK || sent.every(({ call }) => call.response))
    const failures = sent
      .filter(({ call }) => !call.response || call.response.code)
      .map(({ name, call }) => `${name}: ${call.response?.message ?? 'still waiting'}`)
    expect(failures).toEqual([])
    expect(work()).toBeLessThanOrEqual(MAX_WORK)
  }
}

let target: Target | undefined
function discard(): void {
  target?.cluster.dispose()
  target = undefined
}
afterAll(discard)

/** More writes than MAX_APPLY_LAG. The benchmark cannot send that many, with a connection each. */
const SMALL_WRITES: Attack = {
  name: 'small writes',
  count: 0.6 * MAX_APPLY_LAG,
  call: (n) => [
    'Txn',
    {
      success: times(SMALL_WRITE_OPS - 1, (i) => ({
        request_put: { key: btoa(`evil/${n}/${i}`) },
      })),
    },
  ],
}

const each = test.for([...ATTACKS, SMALL_WRITES].map((attack) => [attack.name, attack] as const))

each('no one is locked out by %s', { timeout: 120_000 }, ([, attack]) => {
  // Loading takes seconds, so the tests share a cluster until an attack succeeds.
  target ??= new Target()
  onTestFailed(discard)
  const { cluster } = target
  const root = target.logIn('root')
  target.addUser('evil', root)
  const keyed = target.withApiKey('good', root)
  const [good, evil] = [target.logIn('good'), target.logIn('evil')]
  const guarded = {
    compare: [byVersion(folder('good')), ...times(8, () => byVersion(folder('good/empty')))],
    success: [{ request_put: { key: btoa('good/guarded') } }],
  }
  const refresh = { ...folder('good'), serializable: true, quorate_cache: {} }
  const calls = {
    'password lookup': auth.authRecord('good'),
    login: auth.authenticate(cluster, 'good'),
    put: put('good/key', 'v', good),
    'guarded put': { ...toCall(['Txn', guarded]), ...good },
    keepalive: keepAlive(VICTIM_LEASE, good),
    'cache refresh': { ...toCall(['Range', refresh]), ...good },
    'cache refresh with an API key': { ...toCall(['Range', refresh]), ...keyed },
    "the attacker's own put": put('evil/key', 'v', evil),
  }
  cluster.leader.as(evil).batch((attack.setup ?? []).map(toCall))
  const retry = attack.isRetried ? { requestId: cluster.nextRequestId(), retry: true } : null
  if (retry !== null) cluster.leader.call({ ...toCall(attack.call(0, 0)), ...evil, ...retry })
  cluster.run(100)

  const work = target.startCounting()
  const outcomes = target.attack(attack, { ...evil, ...retry })
  cluster.loop.run(cluster.now + HEAD_START_MS, () => work() > MAX_WORK)
  target.expectServed(calls, work)
  // Writes may take a while to reach the log, so go on for one round after their first response.
  for (let isLast = attack.count === undefined; !isLast; ) {
    isLast = outcomes.size > 0
    target.expectServed(calls, target.startCounting())
  }
  expect([...outcomes].filter((outcome) => !OUTCOMES.includes(outcome))).toEqual([])
  const deletion = auth.deleteUser('evil', root)
  target.expectServed({ deletion }, target.startCounting(), [cluster.follower])

  // A restart drops the rest of the burst.
  cluster.evict()
})
