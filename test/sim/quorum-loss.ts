/**
 * Simulates a loss of quorum during a full snapshot transfer. Every member except the receiver goes
 * down, including the sender. The receiver must still have its previous state, and we force a new
 * cluster from that state. When the lost members return, they must find out that they were removed
 * and delete their data. The new cluster must also be able to add members.
 */
import { quorate } from '../../src/proto/generated/member.js'
import { type FaultCounts, violated } from '../harness/faults.ts'
import type { SimNode } from '../harness/node.ts'
import type { Prng } from '../harness/prng.ts'
import { etcd } from '../proto/generated/etcd.js'
import type { StepChecker } from './check/steps.ts'
import { type Client, type ClientWorld, send } from './client.ts'
import type { Op } from './history.ts'
import type { Model, ModelOp } from './model.ts'

const { Method, RecoverRequest, Recovered } = quorate.member
const LEADER = 2
const RESPONSE_TIMEOUT_MS = 10_000
const SNAPSHOT_TIMEOUT_MS = 30_000
const RECOVERY_TIMEOUT_MS = 60_000
const NOTIFY_TIMEOUT_MS = 120_000
const WIPE_TIMEOUT_MS = 120_000
/**
 * More entries than the log retains under the smallest limits. In runs with a longer log, the
 * receiver catches up without a snapshot.
 */
const WRITES = 50

export interface QuorumLossWorld {
  readonly clients: ClientWorld
  readonly client: Client
  readonly checker: StepChecker
  readonly faults: FaultCounts
  readonly prng: Prng
  /** The healthy members. */
  readonly members: readonly SimNode[]
  /** The cluster's expected contents. */
  readonly model: Model
  /** Whether the lost members return. */
  readonly membersReturn: boolean
  /** Whether they cannot reach the receiver at first, so that it has to notify them. */
  readonly areMuted: boolean
}

export function loseSender(world: QuorumLossWorld): void {
  const { clients, checker, faults, prng, members } = world
  const { loop } = clients
  const inspect = (node: SimNode) => node.incarnation?.member?.inspect()
  const leader = members.find((node) => inspect(node)?.role === LEADER)
  const voters = leader === undefined ? [] : (inspect(leader)?.conf.voters ?? [])
  const followers = members.filter((n) => n !== leader && voters.includes(inspect(n)?.id ?? 0n))
  if (leader === undefined || followers.length * 2 <= voters.length) return
  const receiver = prng.pick(followers)
  const others = members.filter((node) => node !== receiver)
  takeDown(receiver)
  let revision = 0
  for (let i = 0; i < WRITES; i++) {
    const put = { kind: 'put', key: 'lost', value: `${i}`, lease: '0', prevKv: false } as const
    revision = write(world, leader, put) ?? revision
  }
  write(world, leader, { kind: 'compact', revision, physical: false })
  receiver.downUntil = 0
  const isReceiving = () => inspect(receiver)?.longWork === 'snapshot being received'
  // The receiver caught up from the log, without a snapshot.
  const isUpToDate = () => (inspect(receiver)?.revision ?? 0) >= revision
  const until = loop.now + SNAPSHOT_TIMEOUT_MS
  while (loop.now < until && !isReceiving() && !isUpToDate()) {
    const put = { kind: 'put', key: 'lost', value: 'more', lease: '0', prevKv: false } as const
    write(world, leader, put, isReceiving)
  }
  if (!isReceiving()) return
  faults.hit('snapshot sender lost')
  // Forcing a new cluster breaks Raft's invariants on purpose.
  checker.disabled = true
  for (const node of others) takeDown(node)
  const previous = inspect(receiver)?.revision ?? 0
  const recovered = recover(clients, receiver)
  if (recovered < previous)
    violated(`${receiver.object} had revision ${previous}, but recovered at ${recovered}`)
  if (world.membersReturn) checkRecovery(world, receiver, others)
}

const EVERYTHING = {
  kind: 'range',
  key: '\0',
  end: '\0',
  limit: 0,
  revision: 0,
  order: 'none',
  keysOnly: false,
  countOnly: false,
} as const
/** The keys written by this file and by the corruption test. */
const CHECKER_KEYS = ['lost', 'rot']

function checkRecovery(
  world: QuorumLossWorld,
  receiver: SimNode,
  others: readonly SimNode[],
): void {
  const { clients, client, faults, model } = world
  const { loop, net, nodes } = clients
  const waitFor = (ms: number, problem: string, done: () => boolean): void => {
    loop.run(loop.now + ms, done)
    if (!done()) violated(`after recovery on ${receiver.object}, ${problem} within ${ms / 1000} s`)
  }
  let response: Op['response'] = null
  client.invoke(
    { request: EVERYTHING, serializable: false, minRevision: 0 },
    receiver,
    1,
    5000,
    (op) => {
      response = op.response
    },
  )
  waitFor(RESPONSE_TIMEOUT_MS, 'no read succeeded', () => response !== null)
  const [found, expected] = [response, model.range(EVERYTHING, model.revision)].map(serializeKeys)
  if (found !== expected)
    violated(`${receiver.object} recovered with ${found?.slice(0, 600)}\n  expected ${expected}`)
  faults.hit('lost members returned')
  for (const node of others) {
    if (world.areMuted) net.blocked.add(`${node.object}>${receiver.object}`)
    node.downUntil = 0
    node.event('wake', () => {})
  }
  const allNotified = (): boolean =>
    others.every((n) => n.incarnation?.member?.inspect().removedMember)
  waitFor(NOTIFY_TIMEOUT_MS, 'some former members did not learn of their removal', allNotified)
  net.blocked.clear()
  const add = etcd.MemberAddRequest.encode({ peerURLs: ['http://added.weur:2380'] }).finish()
  const call = { method: Method.MEMBER_ADD, body: add, timeoutMs: 5000 }
  send(clients, receiver, { ...call, requestId: clients.prng.bytes(16) }, () => {})
  const hash = (node?: SimNode) => node?.incarnation?.member?.inspect().hashKV() ?? null
  const newcomer = () => nodes.find(({ object }) => object.startsWith('default/added'))
  waitFor(RECOVERY_TIMEOUT_MS, 'the new member did not catch up', () => {
    const newcomerHash = hash(newcomer())
    return newcomerHash !== null && newcomerHash === hash(receiver)
  })
  const countTables = (node: SimNode): number =>
    [...node.disk.query("SELECT name FROM sqlite_master WHERE type = 'table'")].length
  waitFor(WIPE_TIMEOUT_MS, 'some former members did not delete their data', () =>
    others.every((node) => countTables(node) === 1),
  )
}

/** Serializes a range response without the keys that the checks wrote. */
function serializeKeys(response: Op['response']): string {
  const kvs = response?.kind === 'range' ? response.kvs : []
  return JSON.stringify(kvs.filter(({ key }) => !CHECKER_KEYS.includes(key)))
}

function takeDown(node: SimNode): void {
  node.downUntil = Number.POSITIVE_INFINITY
  node.terminate('crash')
}

/**
 * Returns the write's revision, or null if it did not succeed. Stops waiting once `stop` is true.
 */
function write(
  { clients: { loop }, client }: QuorumLossWorld,
  at: SimNode,
  request: ModelOp,
  stop = () => false,
): number | null {
  let result: number | null | undefined
  client.invoke({ request, serializable: false, minRevision: 0 }, at, 1, 3000, (op) => {
    result = op.outcome === 'ok' ? op.revision : null
  })
  loop.run(loop.now + RESPONSE_TIMEOUT_MS, () => result !== undefined || stop())
  return result ?? null
}

/** Forces a new cluster from the node's state, and returns the new cluster's revision. */
function recover(clients: ClientWorld, node: SimNode): number {
  const { loop, prng } = clients
  const until = loop.now + RECOVERY_TIMEOUT_MS
  let lastError = 'no response'
  while (loop.now < until) {
    let revision: number | null = null
    const body = RecoverRequest.encode({}).finish()
    const call = { method: Method.RECOVER, body, timeoutMs: 5000, requestId: prng.bytes(16) }
    send(clients, node, call, (response) => {
      lastError = response?.message ?? 'connection cut'
      if (response !== null && !response.code)
        revision = Number(Recovered.decode(response.body ?? new Uint8Array(0)).revision)
    })
    loop.run(loop.now + RESPONSE_TIMEOUT_MS, () => revision !== null)
    if (revision !== null) return revision
  }
  violated(
    `${node.object} cannot recover from the state that it had before the snapshot: ${lastError}`,
  )
}
