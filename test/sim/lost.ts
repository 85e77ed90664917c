/**
 * Who sends a full snapshot is lost for ever in the middle of it, and so are all others but its
 * receiver: that one has what it had, and the cluster begins anew from it. Then it grows again, and
 * those that were given up for lost come back: they hear that they are none any more, and forget.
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
const RESPONSE_WITHIN = 10_000
const RECEIVES_WITHIN = 30_000
const RECOVERS_WITHIN = 60_000
const HEARD_WITHIN = 120_000
const FORGOTTEN_WITHIN = 120_000
/** More rows than the shortest logs keep; a longer one brings the receiver up to date without us. */
const WRITES = 50

export interface LostWorld {
  readonly clients: ClientWorld
  readonly client: Client
  readonly checker: StepChecker
  readonly faults: FaultCounts
  readonly prng: Prng
  /** Who is in the cluster and well. */
  readonly members: readonly SimNode[]
  /** What the cluster holds. */
  readonly model: Model
  /** Whether the lost ones come back. */
  readonly comeBack: boolean
}

export function loseSender(world: LostWorld): void {
  const { clients, checker, faults, prng, members } = world
  const { loop } = clients
  const seen = (node: SimNode) => node.incarnation?.member?.inspect()
  const leader = members.find((node) => seen(node)?.role === LEADER)
  const voters = leader === undefined ? [] : (seen(leader)?.conf.voters ?? [])
  const followers = members.filter((n) => n !== leader && voters.includes(seen(n)?.id ?? 0n))
  if (leader === undefined || followers.length * 2 <= voters.length) return
  const receiver = prng.pick(followers)
  const others = members.filter((node) => node !== receiver)
  leave(receiver)
  let revision = 0
  for (let i = 0; i < WRITES; i++) {
    const put = { kind: 'put', key: 'lost', value: `${i}`, lease: '0', prevKv: false } as const
    revision = write(world, leader, put) ?? revision
  }
  write(world, leader, { kind: 'compact', revision, physical: false })
  receiver.downUntil = 0
  const receives = () => seen(receiver)?.longWork === 'snapshot being received'
  // Then the log had been enough.
  const isUpToDate = () => (seen(receiver)?.revision ?? 0) >= revision
  const until = loop.now + RECEIVES_WITHIN
  while (loop.now < until && !receives() && !isUpToDate()) {
    const put = { kind: 'put', key: 'lost', value: 'more', lease: '0', prevKv: false } as const
    write(world, leader, put, receives)
  }
  if (!receives()) return
  faults.hit('sender lost for ever')
  // From here on one member says alone what is committed.
  checker.disabled = true
  for (const node of others) leave(node)
  const had = seen(receiver)?.revision ?? 0
  const again = recover(clients, receiver)
  if (again < had) violated(`${receiver.object} had revision ${had}, and goes on from ${again}`)
  if (world.comeBack) goOn(world, receiver, others)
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
/** What was written here, and by whoever looked for rot. */
const OURS = ['lost', 'rot']

function goOn(world: LostWorld, receiver: SimNode, others: readonly SimNode[]): void {
  const { clients, client, faults, model } = world
  const { loop, nodes } = clients
  const waitFor = (ms: number, what: string, done: () => boolean): void => {
    loop.run(loop.now + ms, done)
    if (!done()) violated(`${receiver.object} began anew, and ${what} within ${ms / 1000} s`)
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
  waitFor(RESPONSE_WITHIN, 'answers no read', () => response !== null)
  const [found, right] = [response, model.range(EVERYTHING, model.revision)].map(keptOf)
  if (found !== right)
    violated(`${receiver.object} began anew with ${found?.slice(0, 600)}\n  right ${right}`)
  faults.hit('lost members came back')
  for (const node of others) {
    node.downUntil = 0
    node.event('look', () => {})
  }
  const heard = (): boolean => others.every((n) => n.incarnation?.member?.inspect().removedMember)
  waitFor(HEARD_WITHIN, 'not all that it left behind heard of it', heard)
  const add = etcd.MemberAddRequest.encode({ peerURLs: ['http://anew.weur:2380'] }).finish()
  const call = { method: Method.MEMBER_ADD, body: add, timeoutMs: 5000 }
  send(clients, receiver, { ...call, requestId: clients.prng.bytes(16) }, () => {})
  const hash = (node?: SimNode) => node?.incarnation?.member?.inspect().hashKV() ?? null
  const newcomer = () => nodes.find(({ object }) => object.startsWith('default/anew'))
  waitFor(RECOVERS_WITHIN, 'no newcomer had its state', () => {
    const own = hash(newcomer())
    return own !== null && own === hash(receiver)
  })
  const rows = (node: SimNode): number =>
    [...node.disk.query("SELECT name FROM sqlite_master WHERE type = 'table'")].length
  waitFor(FORGOTTEN_WITHIN, 'those that it left behind keep data', () =>
    others.every((node) => rows(node) === 1),
  )
}

/** As text, without what the judge has written himself. */
function keptOf(response: Op['response']): string {
  const kvs = response?.kind === 'range' ? response.kvs : []
  return JSON.stringify(kvs.filter(({ key }) => !OURS.includes(key)))
}

function leave(node: SimNode): void {
  node.downUntil = Number.POSITIVE_INFINITY
  node.terminate('crash')
}

/** The revision that it made; null: nobody knows. `enough`: its answer is not waited for. */
function write(
  { clients: { loop }, client }: LostWorld,
  at: SimNode,
  request: ModelOp,
  enough = () => false,
): number | null {
  let made: number | null | undefined
  client.invoke({ request, serializable: false, minRevision: 0 }, at, 1, 3000, (op) => {
    made = op.outcome === 'ok' ? op.revision : null
  })
  loop.run(loop.now + RESPONSE_WITHIN, () => made !== undefined || enough())
  return made ?? null
}

/** The revision with which the cluster begins anew. */
function recover(clients: ClientWorld, node: SimNode): number {
  const { loop, prng } = clients
  const until = loop.now + RECOVERS_WITHIN
  let told = 'no answer'
  while (loop.now < until) {
    let revision: number | null = null
    const body = RecoverRequest.encode({}).finish()
    const call = { method: Method.RECOVER, body, timeoutMs: 5000, requestId: prng.bytes(16) }
    send(clients, node, call, (response) => {
      told = response?.message ?? 'cut'
      if (response !== null && !response.code)
        revision = Number(Recovered.decode(response.body ?? new Uint8Array(0)).revision)
    })
    loop.run(loop.now + RESPONSE_WITHIN, () => revision !== null)
    if (revision !== null) return revision
  }
  violated(`${node.object} can't go on with what it had before a snapshot came: ${told}`)
}
