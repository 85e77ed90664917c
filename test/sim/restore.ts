/**
 * Restores a snapshot into a second cluster on the same virtual clock. During the restore, steps
 * are lost or repeated, the edge gives up and starts over, and members crash. The new cluster must
 * end up with the snapshot's state.
 */

import { Code, Errors } from '../../src/errors/index.ts'
import { quorate } from '../../src/proto/generated/member.js'
import { type FaultCounts, violated } from '../harness/faults.ts'
import type { Loop } from '../harness/loop.ts'
import { Network } from '../harness/network.ts'
import { EPOCH, SimNode } from '../harness/node.ts'
import { Prng } from '../harness/prng.ts'
import type { ICall, ICallResponse } from '../harness/sim-member.ts'
import type { Trace } from '../harness/trace.ts'
import { etcd } from '../proto/generated/etcd.js'
import { createReplay, type RecordedSnapshot } from './backups.ts'
import { Chaos } from './chaos.ts'
import { checkFile, LONG_TTL, type State } from './check/state.ts'
import { StepChecker } from './check/steps.ts'
import { type ClientWorld, send } from './client.ts'
import { decode, encode, num } from './codec.ts'
import { type CallMember, type Edge, loadEdge } from './edge-loader.ts'
import type { Limits } from './limits.ts'
import type { CreateMember } from './real.ts'

const { Method } = quorate.member
const EMPTY = new Uint8Array(0)
const STEP_MS = 4000
const MAX_ATTEMPTS = 5
/** From this attempt on, no faults are injected at the edge. */
const FAULT_FREE_ATTEMPT = 5
const SERVE_TIMEOUT_MS = 120_000
const CONVERGE_TIMEOUT_MS = 60_000
/** How long it takes for all leases shorter than LONG_TTL to expire, even if the leader changes. */
const LEASE_EXPIRY_MS = 200_000
/** How long it may take for an alarm to clean up an abandoned restore. */
const CLEANUP_TIMEOUT_MS = 1_300_000

const MAX_STRAGGLERS = 20

/** Simulates an eviction of the edge. */
class EdgeEvicted extends Error {
  override name = 'EdgeEvicted'
}

export interface RestoreWorld {
  readonly loop: Loop
  readonly faults: FaultCounts
  readonly trace: Trace
  readonly createMember: CreateMember
  readonly limits: Limits
  readonly seed: bigint
}

/** Builds the file of a recorded snapshot and checks it against the log. */
export async function buildSnapshotFile(
  snapshot: RecordedSnapshot,
  state: State,
): Promise<Uint8Array> {
  const edge = await loadEdge()
  const label = `the snapshot from ${snapshot.member} at revision ${snapshot.revision}`
  const { revision, compacted } = state.model
  if (revision !== snapshot.revision || compacted !== snapshot.compacted)
    violated(
      `${label} is compacted at ${snapshot.compacted}, but at entry ${snapshot.index} the log gives revision ${revision}, compacted at ${compacted}`,
    )
  let file: Uint8Array
  try {
    file = await edge.snapshot(createReplay(snapshot))
  } catch (e) {
    violated(
      `${label} could not be written to a file: ${e instanceof Error ? (e.stack ?? e.message) : String(e)}`,
    )
  }
  await checkFile(label, file, state)
  return file
}

/** Runs the restore and checks the restored cluster. */
export class RestoreScenario {
  private readonly world: RestoreWorld
  private readonly snapshot: RecordedSnapshot
  private readonly state: State
  private readonly prng: Prng
  private readonly nodes: SimNode[] = []
  private readonly net: Network
  private readonly clients: ClientWorld
  private readonly checker = new StepChecker()
  private readonly chaos: Chaos
  private readonly stragglers: ICall[] = []
  /** The probability of a fault at each step. */
  private readonly rate: number
  private attempt = 0
  private creating = false
  private killsLeft: number
  /** The edge is evicted just before this step. If 0, no eviction is scheduled. */
  private evictAtStep: number
  private steps = 0

  constructor(world: RestoreWorld, snapshot: RecordedSnapshot, state: State) {
    const { loop, faults, trace, seed } = world
    this.world = world
    this.snapshot = snapshot
    this.state = state
    this.prng = new Prng(seed, 'restore')
    const { prng, nodes, checker } = this
    this.rate = prng.pick([0, 0.05, 0.2])
    this.killsLeft = prng.int(3)
    this.evictAtStep = prng.chance(0.5) ? prng.between(2, 30) : 0
    this.net = new Network(loop, new Prng(seed, 'restore network'), faults, trace)
    this.net.latencyMs = prng.pick([1, 5, 40])
    this.net.tap = { onSend: (from, to, body, kind) => checker.onSend(from, to, body, kind) }
    const initialMembers = prng.pick([1, 3, 3])
    for (let i = 1; i <= initialMembers; i++) this.addNode(`again/m${i}`)
    this.clients = {
      loop,
      prng: new Prng(seed, 'restore clients'),
      net: this.net,
      faults,
      trace,
      nodes,
      history: [],
      renewals: [],
      loss: 0,
      order: 0,
      authEnabled: false,
      root: { user: 'root', cluster: 'again' },
    }
    this.chaos = new Chaos(
      // Leave out the one-hour clock jump. On a sleeping member, it would expire leases that the
      // checks expect to find.
      {
        loop,
        net: this.net,
        faults,
        nodes,
        clients: this.clients,
        checker,
        clockJumps: [50, 1000, 10_000],
      },
      new Prng(seed, 'restore chaos'),
    )
  }

  private addNode(object: string): void {
    const { loop, faults, trace, createMember, limits, seed } = this.world
    const { checker, net } = this
    const node = new SimNode(object, {
      loop,
      prng: new Prng(seed, object),
      faults,
      trace,
      createMember: (ports, object) => createMember(ports, object, limits, node.incarnationCount),
      afterEvent: (n) => {
        checker.afterEvent(n)
        this.afterEvent(n)
      },
      afterBoot: (n) => checker.afterBoot(n),
      afterTermination: (n) => checker.afterDeath(n),
      afterDurable: (n) => checker.afterDurable(n),
      transportOf: (n) => net.transportOf(n),
      latency: () => net.latency() * 0.4,
    })
    this.nodes.push(node)
    net.nodes.set(object, node)
  }

  dispose(): void {
    for (const node of this.nodes) node.disk.dispose()
  }

  private get initialMember(): SimNode {
    return this.nodes[0] as SimNode
  }

  /**
   * Checks that no node is initialized before the cluster is created, and that no node campaigns
   * before it has the restored state.
   */
  private afterEvent(node: SimNode): void {
    const seen = node.incarnation?.member?.inspect()
    if (seen === undefined || seen.uninitialized) return
    const label = `${node.object}, restoring revision ${this.snapshot.revision},`
    if (!this.creating) violated(`${label} was initialized before the cluster was created`)
    if (seen.restoring) {
      if (seen.role !== 0) violated(`${label} campaigned without the state: role ${seen.role}`)
      if (this.killsLeft > 0 && this.prng.chance(0.3)) {
        this.killsLeft--
        this.world.loop.after(this.prng.float() * 20, () => {
          if (node.incarnation?.member?.inspect().restoring !== true || node.running) return
          this.world.faults.hit('crash during restore')
          node.terminate('crash')
          node.scheduleAlarm()
        })
      }
    } else if (seen.revision < this.snapshot.revision)
      violated(`${label} became a member at revision ${seen.revision}`)
  }

  // ---- the edge ----

  async run(file: Uint8Array): Promise<void> {
    const edge = await loadEdge()
    await this.upload(edge, file)
    this.world.faults.hit('restored')
    this.serve()
    await this.checkState(edge)
    this.checkLeaseExpiry()
  }

  /** Retries the restore until the cluster exists. */
  private async upload(edge: Edge, file: Uint8Array): Promise<void> {
    const { loop, faults, trace } = this.world
    for (this.attempt = 1; ; this.attempt++) {
      this.creating = false
      let result: string
      try {
        const { ok, text, code } = await edge.restore(
          file,
          (call) => this.sendStep(call),
          (restored) => this.create(restored),
          () => EPOCH + loop.now,
        )
        if (code === Code.InvalidArgument || code === Code.DataLoss)
          violated(`${this.initialMember.object} did not store the file intact: ${text}`)
        result = ok ? 'done' : text
      } catch (e) {
        if (!(e instanceof EdgeEvicted)) throw e
        result = e.message
      }
      trace.event(loop.now, 'restore', this.initialMember.object, this.attempt, result)
      if (this.isCreated()) return
      if (result === 'done') violated('a restore reported success, but the cluster does not exist')
      faults.hit('restore aborted')
      if (this.attempt >= FAULT_FREE_ATTEMPT) {
        this.chaos.heal()
        if (this.attempt > FAULT_FREE_ATTEMPT + 2)
          violated(`the restore failed without faults: ${result}`)
      }
      if (this.attempt === 1 && this.prng.chance(0.6)) this.abandon()
    }
  }

  /**
   * Waits for in-flight steps, then reports whether the cluster exists. This inspects the member
   * directly instead of relying on the restore's response.
   */
  private isCreated(): boolean {
    const { initialMember } = this
    const { loop } = this.world
    const exists = (): boolean =>
      initialMember.incarnation?.member?.inspect().uninitialized === false
    loop.run(loop.now + 10_000, exists)
    if (exists()) return true
    initialMember.downUntil = 0
    initialMember.disk.throwIn = 0
    initialMember.event('wake', () => {})
    // Check before running again, because the next event may terminate the member.
    if (!exists()) loop.run(loop.now + 100, exists)
    return exists()
  }

  /** Abandons the restore, and checks that its staged data is eventually deleted. */
  private abandon(): void {
    const { loop, faults } = this.world
    this.chaos.heal()
    const { disk, object, clockOffset } = this.initialMember
    // A backward clock jump delays the alarm.
    loop.run(loop.now + CLEANUP_TIMEOUT_MS + Math.max(0, -clockOffset))
    const tables = [...disk.query("SELECT name FROM sqlite_master WHERE type = 'table'")]
    if (tables.length > 0 || disk.alarm !== null)
      violated(
        `${object} still has ${tables.length} tables and alarm ${disk.alarm} from an abandoned restore`,
      )
    faults.hit('abandoned restore deleted')
  }

  private async create(restored: quorate.member.IRestored): Promise<ICallResponse> {
    const initialMembers = this.nodes.map((n) => ({
      name: n.object.split('/')[1] ?? '',
      object: n.object,
      region: 'wnam',
    }))
    const body = quorate.member.CreateRequest.encode({
      cluster: 'again',
      initialMembers,
      restored,
    }).finish()
    this.creating = true
    if (this.attempt < FAULT_FREE_ATTEMPT && this.prng.chance(0.7)) this.chaos.start()
    return this.sendStep({ method: Method.CREATE, body, timeoutMs: STEP_MS })
  }

  /** Sends one restore step with retries, injecting faults into the step and the initial member. */
  private async sendStep(call: ICall): Promise<ICallResponse> {
    const { prng, initialMember, stragglers } = this
    const { loop, faults } = this.world
    const hasFaults = this.attempt < FAULT_FREE_ATTEMPT
    const drawFault = (p = 1): boolean => hasFaults && this.rate > 0 && prng.chance(this.rate * p)
    if (++this.steps === this.evictAtStep || (hasFaults && prng.chance(this.rate / 16)))
      throw new EdgeEvicted('the edge was evicted')
    const create = call.method === Method.CREATE
    const attempts = create ? 1 : MAX_ATTEMPTS
    for (let i = 0; i < attempts; i++) {
      this.injectFaults(drawFault)
      if (drawFault(0.3)) {
        faults.hit('restore step lost')
        loop.run(loop.now + 300)
        continue
      }
      if (drawFault() && !create) {
        faults.hit('restore step duplicated')
        this.sendOnce(call, () => {})
      }
      if (drawFault(0.4) && stragglers.length > 0) {
        faults.hit('restore straggler')
        const late = prng.pick(stragglers)
        if (late.method === Method.CREATE) this.creating = true
        this.sendOnce(late, () => {})
      }
      let response: ICallResponse | null | undefined
      const { incarnationCount } = initialMember
      this.sendOnce(call, (a) => {
        response ??= a
      })
      loop.run(loop.now + STEP_MS, () => response !== undefined)
      if (drawFault(0.3)) {
        faults.hit('restore step lost')
        continue
      }
      if (response) {
        if (initialMember.incarnationCount > incarnationCount)
          faults.hit('restore survived restart')
        if (stragglers.length < MAX_STRAGGLERS || create) stragglers.push(call)
        return response
      }
      loop.run(loop.now + 100 * 4 ** i)
    }
    return { ...Errors.timeout().fields, unknown: true }
  }

  private injectFaults(drawFault: (p?: number) => boolean): void {
    const { initialMember, prng } = this
    if (drawFault(0.5)) initialMember.terminate('eviction')
    if (drawFault(0.3)) initialMember.terminate('crash')
    if (drawFault(0.3)) initialMember.disk.throwIn = prng.between(1, 25)
    if (drawFault(0.3)) prng.pick(this.nodes).terminate('crash')
  }

  private sendOnce(call: ICall, done: (response: ICallResponse | null) => void): void {
    send(this.clients, this.initialMember, call, done)
  }

  // ---- the cluster ----

  /**
   * Lets the faults continue for a while, then checks that all members accept writes and converge.
   */
  private serve(): void {
    const { loop } = this.world
    const { nodes, checker } = this
    loop.run(loop.now + this.prng.between(0, 6000))
    this.chaos.heal()
    const waiting = new Set(nodes)
    for (const node of nodes) this.put(node, () => waiting.delete(node))
    loop.run(loop.now + SERVE_TIMEOUT_MS, () => waiting.size === 0)
    if (waiting.size > 0)
      violated(
        `after the restore, no write succeeded at ${[...waiting].map((n) => n.object)}\n${this.describe()}`,
      )
    const isConverged = (): boolean =>
      nodes.every(
        (n) =>
          n.incarnation?.member?.inspect().restoring === false &&
          checker.last(n).applied === checker.lastCommit,
      )
    loop.run(loop.now + CONVERGE_TIMEOUT_MS, isConverged)
    if (!isConverged())
      violated(`after the restore, the members did not converge\n${this.describe()}`)
    const hashes = new Set(nodes.map((n) => n.incarnation?.member?.inspect().hashKV()))
    if (hashes.size > 1)
      violated(`after the restore, the members have different data\n${this.describe()}`)
  }

  private put(node: SimNode, done: () => void): void {
    const { loop } = this.world
    const request = {
      kind: 'put',
      key: 'after',
      value: node.object,
      lease: '0',
      prevKv: false,
    } as const
    const requestId = this.prng.bytes(16)
    let succeeded = false
    const startedAt = loop.now
    const attempt = (retry: boolean): void => {
      if (succeeded) return
      send(
        this.clients,
        node,
        {
          method: Method.PUT,
          body: encode(request, false),
          requestId,
          retry,
          ageMs: loop.now - startedAt,
          timeoutMs: 3000,
        },
        (a) => {
          if (a === null || a.code || succeeded) return
          succeeded = true
          done()
        },
      )
      loop.after(1500, () => attempt(true))
    }
    attempt(false)
  }

  private async checkState(edge: Edge): Promise<void> {
    const { snapshot, prng, nodes, state } = this
    const { revision } = snapshot
    const hashes = new Set(nodes.map((node) => this.hash(node)))
    if (snapshot.hash !== null) hashes.add(snapshot.hash)
    if (hashes.size > 1)
      violated(
        `after the restore, HashKV at revision ${revision} differs: ${[...hashes]}\n${this.describe()}`,
      )
    const node = prng.pick(nodes)
    const range = { ...EVERYTHING, revision }
    const response = this.read(node, { method: Method.RANGE, body: encode(range, false) })
    const found = JSON.stringify(decode(range, response.body ?? EMPTY).response)
    const expected = JSON.stringify(state.model.range(range, revision))
    // Skip a paged response. The file check below covers all of the data.
    if (!response.next?.length && found !== expected)
      violated(
        `after the restore, ${node.object} returned ${found.slice(0, 400)}\n  expected ${expected.slice(0, 400)}`,
      )
    const call: CallMember = async (call) => this.read(node, call)
    await checkFile(
      `the restored state of ${node.object}`,
      await edge.snapshot(call),
      state,
      revision,
    )
  }

  private hash(node: SimNode): number {
    const body = etcd.HashKVRequest.encode({ revision: this.snapshot.revision }).finish()
    const { hash, compactRevision } = etcd.HashKVResponse.decode(
      this.read(node, { method: Method.HASH_KV, body }).body ?? EMPTY,
    )
    if (num(compactRevision) !== this.snapshot.compacted)
      violated(
        `${node.object} was restored with compacted revision ${compactRevision}, expected ${this.snapshot.compacted}`,
      )
    return hash
  }

  /** Checks that short leases expire with their keys, and that all other keys and leases remain. */
  private checkLeaseExpiry(): void {
    const { loop } = this.world
    const { state, nodes, snapshot } = this
    const { leases } = state.model
    const long = (id: string): boolean => (leases.get(id) ?? 0) >= LONG_TTL
    loop.run(loop.now + LEASE_EXPIRY_MS)
    const node = this.prng.pick(nodes)
    const range = { ...EVERYTHING, keysOnly: true }
    const { body, next } = this.read(node, { method: Method.RANGE, body: encode(range, false) })
    const now = decode(range, body ?? EMPTY).response
    const then = state.model.range(
      { ...EVERYTHING, revision: snapshot.revision },
      snapshot.revision,
    )
    if (now.kind !== 'range' || then.kind !== 'range' || next?.length) return
    const expected = then.kvs.filter((kv) => kv.lease === '0' || long(kv.lease)).map((kv) => kv.key)
    const found = now.kvs.map((kv) => kv.key)
    if (JSON.stringify(found) !== JSON.stringify([...new Set([...expected, 'after'])].sort()))
      violated(
        `after short leases expired, restored member ${node.object} has keys ${found}; expected ${expected} and "after"`,
      )
    const listed = this.read(node, { method: Method.LEASE_LEASES, body: EMPTY }).body ?? EMPTY
    const ids = etcd.LeaseLeasesResponse.decode(listed).leases.map((l) => String(l.ID))
    const rest = [...leases.keys()].filter(long)
    if (ids.sort().join() !== rest.sort().join())
      violated(
        `after short leases expired, restored member ${node.object} has leases ${ids}; expected ${rest}`,
      )
  }

  /** Calls the healed cluster, which must respond within a few attempts. */
  private read(node: SimNode, call: ICall): ICallResponse {
    const { loop } = this.world
    let last: ICallResponse | null = null
    for (let attempts = 0; attempts < 5; attempts++) {
      let response: ICallResponse | null | undefined
      this.clients.net.loop.after(0, () =>
        send(this.clients, node, { ...call, timeoutMs: 5000 }, (a) => {
          response = a
        }),
      )
      loop.run(loop.now + 6000, () => response !== undefined)
      last = response ?? null
      if (last !== null && !last.code) return last
    }
    violated(
      `after the restore, method ${call.method} failed at ${node.object}: ${last?.message ?? 'no response'}\n${this.describe()}`,
    )
  }

  private describe(): string {
    const lines = this.nodes.map((n) => {
      const seen = n.incarnation?.member?.inspect()
      if (seen === undefined || seen.uninitialized)
        return `  ${n.object}: ${seen === undefined ? 'not in memory' : 'uninitialized'}, up ${n.up}`
      const { term, role, commit, applied, firstIndex, lastIndex, revision, restoring } = seen
      return `  ${n.object}: ${JSON.stringify({ term, role, commit, applied, firstIndex, lastIndex, revision, restoring })}`
    })
    return lines.join('\n')
  }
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
