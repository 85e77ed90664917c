/**
 * Fuzzes a member's internal API, which only the edge and peers can reach. Unexpected input (from
 * another version, a bug, or corruption in transit) must be rejected without changing any state.
 */
// @module-tag slow

import { expect, test } from 'vitest'
import { encodeListChange } from '../../src/cluster/list-wire.ts'
import { CallServer } from '../../src/durable/call-server.ts'
import { Code } from '../../src/errors/index.ts'
import type { Rpc } from '../../src/etcd/generated/rpcs.ts'
import { RPCS } from '../../src/etcd/generated/rpcs.ts'
import { quorate } from '../../src/proto/generated/member.js'
import { requestFromJSON } from '../../src/proto/json/protojson.ts'
import { Cluster } from '../harness/cluster.ts'
import type { ClusterMember } from '../harness/member.ts'
import { useJumpingClock } from '../harness/timers.ts'
import { fuzz } from './fuzz.ts'
import { SEEDS } from './mutate.ts'

useJumpingClock()

const { ResponseBatch, CallBatch, Method, PeerBatch } = quorate.member
type Call = quorate.member.ICall

const MALFORMED_BATCH = 'malformed batch'
/** The calls that the edge would send for the recorded requests. */
const CALLS: readonly Call[] = SEEDS.flatMap(([path, body]) => {
  const rpc = Object.values<Rpc>(RPCS).find(({ paths }) => paths.includes(path))
  return rpc?.member == null
    ? []
    : [
        {
          method: rpc.member,
          body: requestFromJSON(rpc.request, Buffer.from(JSON.stringify(body))),
        },
      ]
})
const METHODS = Object.values(Method).filter(
  (m): m is quorate.member.Method => typeof m === 'number' && m !== Method.CREATE,
)

fuzz('responds to every call with a malformed body', 2500, 400_000, (mutator, times, seed) => {
  const { int, chance, pick } = mutator.random
  let cluster = Cluster.single()
  const codes = new Map<number, number>()
  for (let i = 0; i < times; i++) {
    if (i % 500 === 499) cluster = Cluster.single()
    const { m1 } = cluster
    const call = CALLS[int(CALLS.length)] ?? {}
    const mutated: Call = {
      method: chance(80)
        ? (call.method ?? 0)
        : pick<quorate.member.Method>(0, 200 as quorate.member.Method, ...METHODS),
      body: chance(80) ? mutator.bytes(call.body ?? new Uint8Array(0)) : (call.body ?? null),
      ...(chance(90)
        ? { requestId: Uint8Array.from({ length: chance(95) ? 16 : int(40) }, () => int(256)) }
        : {}),
      ...(chance(5) ? { minRevision: pick(0, 1, 2 ** 40) } : {}),
      ...(chance(5)
        ? {
            token: pick(
              '',
              'x',
              'aaaaaaaaaaaaaaaa.1',
              `${'a'.repeat(16)}.99999999999999999999`,
              'a.-1',
            ),
          }
        : {}),
      ...(chance(5) ? { verified: { user: pick('', 'root', 'x'), revision: pick(0, 1, 99) } } : {}),
      ...(chance(5) ? { authRequired: true } : {}),
      timeoutMs: pick(0, 1, 50, 2 ** 32 - 1),
    }
    const label = `seed ${seed}, call ${i}: ${JSON.stringify({ ...mutated, body: Buffer.from(mutated.body ?? []).toString('hex'), requestId: Buffer.from(mutated.requestId ?? []).toString('hex') })}`
    let code = -1
    m1.instance.calls([mutated], (_, response) => {
      code = response.code ?? 0
    })
    expect(m1.aborts, label).toEqual([])
    for (let ms = 0; code === -1 && ms < 70_000; ms += 50) cluster.run(50)
    expect(code, label).not.toBe(-1)
    codes.set(code, (codes.get(code) ?? 0) + 1)
  }
  expect(codes.size).toBeGreaterThan(4)
})

test('rejects a write without a 16-byte request ID', () => {
  const cluster = Cluster.single()
  const { m1 } = cluster
  cluster.run(1000)
  const { PUT, DELETE_RANGE, COMPACT, MEMBER_ADD, CLUSTER_CHANGE, LEASE_GRANT } = Method
  const url = (name: string) =>
    Buffer.from(JSON.stringify({ peerURLs: [`http://${name}.weur:2380`] }))
  const bodies = new Map<number, Uint8Array>([
    [MEMBER_ADD, requestFromJSON('MemberAddRequest', url('m9'))],
    [CLUSTER_CHANGE, encodeListChange({ kind: 'remove', name: 'x' })],
  ])
  for (const method of [PUT, DELETE_RANGE, COMPACT, MEMBER_ADD, CLUSTER_CHANGE, LEASE_GRANT]) {
    for (const requestId of [null, ...[0, 1, 15, 17, 32].map((length) => new Uint8Array(length))]) {
      const codes: number[] = []
      m1.instance.calls(
        [{ method, body: bodies.get(method) ?? new Uint8Array(0), requestId }],
        (_, { code }) => codes.push(code ?? 0),
      )
      cluster.run(1000)
      expect(codes, `${Method[method]} with ${requestId?.length}`).toEqual([Code.InvalidArgument])
    }
  }
})

fuzz('rejects malformed call batches', 1000, 50_000, async (mutator, times, seed) => {
  const cluster = Cluster.single()
  const { m1 } = cluster
  const server = new CallServer(m1.instance)
  const validBatch = CallBatch.encode({
    calls: CALLS.slice(0, 5).map((call) => ({ ...call, requestId: new Uint8Array(16) })),
  }).finish()
  let rejected = 0
  for (let i = 0; i < times; i++) {
    const body = mutator.bytes(validBatch)
    const response = server.handleBatch(body).then(
      async (response) => ResponseBatch.decode(new Uint8Array(await response.arrayBuffer())),
      () => null,
    )
    cluster.run(1000)
    if (
      (await Promise.race([
        response,
        new Promise((resolve) => setTimeout(resolve, 300, undefined)),
      ])) === null
    )
      rejected++
    expect(m1.aborts, `seed ${seed}, batch ${i}: ${Buffer.from(body).toString('hex')}`).toEqual([])
  }
  expect(rejected).toBeGreaterThan(times / 20)
})

fuzz(
  'rejects malformed or misaddressed peer batches without changing state',
  2500,
  200_000,
  (mutator, times, seed) => {
    const { int, chance } = mutator.random
    const cluster = Cluster.single()
    const { m1 } = cluster
    cluster.run(1000)
    const before = JSON.stringify(state(m1))
    const entry = { term: 9, index: 1, type: 0, data: new Uint8Array(20) }
    const message = {
      type: 3,
      to: 1,
      from: 2,
      term: 9,
      logTerm: 1,
      index: 1,
      commit: 5,
      entries: [entry, entry],
      context: new Uint8Array(8),
    }
    const shapes: quorate.member.IPeerBatch[] = [
      { messages: [message] },
      {
        messages: [
          { ...message, type: 7, snapshot: { index: 99, term: 9, conf: { voters: [1, 2] } } },
        ],
        wantsSnapshot: true,
      },
      { sleep: {} },
      { lease: {} },
      {
        snapshot: {
          transfer: new Uint8Array(16),
          header: new Uint8Array(30),
          data: new Uint8Array(200),
          message,
        },
      },
    ]
    let malformed = 0
    let rejected = 0
    for (let i = 0; i < times; i++) {
      const id = (): number => (chance(50) ? 0 : 1 + int(1000))
      const envelope = {
        version: chance(80) ? 1 : int(5),
        cluster: id(),
        from: id(),
        to: id(),
        boot: id(),
      }
      const batch = PeerBatch.encode({ ...envelope, ...shapes[int(shapes.length)] }).finish()
      const body = chance(40) ? batch : mutator.bytes(batch)
      const response = quorate.member.PeerResponse.decode(m1.instance.peer(body))
      if (response.rejection === MALFORMED_BATCH) malformed++
      else if (response.rejection !== '') rejected++
      const label = `seed ${seed}, batch ${i}: ${Buffer.from(body).toString('hex')}`
      expect(m1.aborts, label).toEqual([])
    }
    expect(rejected).toBeGreaterThan(times / 4)
    expect(malformed).toBeGreaterThan(0)
    cluster.run(1000)
    expect(JSON.stringify(state(m1))).toBe(before)
  },
)

function state(m1: ClusterMember): unknown {
  const inspected = m1.instance.inspect()
  if (inspected.uninitialized) return 'uninitialized'
  const { term, role, commit, applied, lastIndex, revision, compactRevision, restoring } = inspected
  return { term, role, commit, applied, lastIndex, revision, compactRevision, restoring }
}
