/** The commands available to tests in addition to etcd's API. */
import { memberStub } from '../durable/stub.ts'
import { type Env, edge } from '../worker/edge.ts'
import { type Faults, faultsOf, withFaults } from './faults.ts'
import type { QuorateMember } from './member.ts'

export type Command =
  /** Creates a cluster with this many members and a unique name. */
  | { readonly do: 'create'; readonly members: number }
  | { readonly do: 'delete' }
  /** Waits for a leader and returns its name. */
  | { readonly do: 'leader' }
  /** Makes these members unreachable. */
  | { readonly do: 'cutOff'; readonly members: readonly string[] }
  /** Makes all members reachable again. */
  | { readonly do: 'heal' }
  /** Kills the leader, waits for a new one, and returns the old leader's name. */
  | { readonly do: 'killLeader' }
  /** Advances the clock by `ms` milliseconds, and waits until expired leases have been revoked. */
  | { readonly do: 'advance'; readonly ms: number }

export interface CommandResponse {
  /** The reason why the command failed. */
  readonly error?: string
  readonly cluster?: string
  readonly members?: readonly string[]
  readonly leader?: string
}

/** How long to wait for a leader, in milliseconds. */
const LEADER_TIMEOUT_MS = 15_000
const POLL_MS = 20
const POLLS_PER_WAKE = 50

/** An error caused by the calling test. It is returned to the test in the command response. */
class CommandError extends Error {}

let created = 0

/** Runs commands for one request. */
export class Commands {
  readonly #env: Env
  readonly #ctx: ExecutionContext

  constructor(env: Env, ctx: ExecutionContext) {
    this.#env = env
    this.#ctx = ctx
  }

  async run(cluster: string, command: Command): Promise<CommandResponse> {
    try {
      return await this.#execute(cluster, command)
    } catch (e) {
      if (e instanceof CommandError) return { error: e.message }
      throw e
    }
  }

  async #execute(cluster: string, command: Command): Promise<CommandResponse> {
    switch (command.do) {
      case 'create':
        return this.#create(command.members)
      case 'delete':
        // Reconnect all members first, because a deleted cluster still counts until every member
        // has been notified.
        faultsOf(cluster)?.unreachable.clear()
        await this.#call('DELETE', `/clusters/${cluster}`)
        return {}
      case 'leader':
        return { leader: await this.#leader(cluster) }
      case 'cutOff':
        return this.#cutOff(cluster, command.members)
      case 'heal':
        faultsOf(cluster)?.unreachable.clear()
        return {}
      case 'killLeader':
        return this.#killLeader(cluster)
      case 'advance':
        return this.#advance(cluster, command.ms)
    }
  }

  async #create(count: number): Promise<CommandResponse> {
    const cluster = `test-${++created}`
    const members = Array.from({ length: count }, (_, i) => `m${i + 1}`)
    const body = JSON.stringify({ members, regions: members.map(() => 'auto') })
    const response = await this.#call('POST', `/clusters/${cluster}`, body)
    if (!response.ok) throw new Error(await response.text())
    return { cluster, members }
  }

  async #cutOff(cluster: string, members: readonly string[]): Promise<CommandResponse> {
    const { unreachable, objects } = await this.#faults(cluster)
    for (const member of members)
      if (!objects.has(member))
        throw new CommandError(
          `unknown member ${member}. Valid members: ${[...objects.keys()].join(', ')}`,
        )
    for (const member of members) unreachable.add(member)
    await Promise.all(members.map((member) => this.#kill(cluster, member)))
    return {}
  }

  async #killLeader(cluster: string): Promise<CommandResponse> {
    const faults = await this.#faults(cluster)
    const { unreachable } = faults
    const leader = await this.#leader(cluster)
    unreachable.add(leader)
    await this.#kill(cluster, leader)
    // If the remaining members cannot form a quorum to elect a new leader, let the old leader
    // restart.
    if (!hasMajority(faults)) unreachable.delete(leader)
    await this.#leader(cluster)
    unreachable.delete(leader)
    return { leader }
  }

  async #advance(cluster: string, ms: number): Promise<CommandResponse> {
    const leader = this.#stub(cluster, await this.#leader(cluster))
    await leader.advance(ms)
    while (await leader.isExpiring) await scheduler.wait(POLL_MS)
    return {}
  }

  async #leader(cluster: string): Promise<string> {
    const faults = await this.#faults(cluster)
    // Fail immediately. Otherwise, the test would time out without showing the cause, or polling
    // could find an old leader that has not yet detected the loss of its quorum.
    if (!hasMajority(faults)) throw new CommandError('no leader: too many members are cut off')
    const { unreachable, objects } = faults
    for (let poll = 0; poll < LEADER_TIMEOUT_MS / POLL_MS; poll++) {
      // A sleeping cluster has no leader until a request wakes it.
      if (poll % POLLS_PER_WAKE === 0) this.#ctx.waitUntil(this.#wake(cluster))
      for (const member of objects.keys())
        if (!unreachable.has(member) && (await this.#stub(cluster, member).isLeader)) return member
      await scheduler.wait(POLL_MS)
    }
    throw new CommandError(`no leader after ${LEADER_TIMEOUT_MS / 1000} s`)
  }

  async #faults(cluster: string): Promise<Faults> {
    if (faultsOf(cluster) === undefined) await this.#wake(cluster)
    const faults = faultsOf(cluster)
    if (faults === undefined) throw new CommandError(`cluster ${cluster} does not exist`)
    return faults
  }

  #stub(cluster: string, member: string): DurableObjectStub<QuorateMember> {
    const object = faultsOf(cluster)?.objects.get(member) ?? ''
    return memberStub(this.#env.MEMBERS, { object, region: '' }) as DurableObjectStub<QuorateMember>
  }

  async #kill(cluster: string, member: string): Promise<void> {
    // The call always fails, because the object aborts before it can respond.
    await this.#stub(cluster, member)
      .kill()
      .catch(() => {})
  }

  async #wake(cluster: string): Promise<void> {
    const response = await this.#call('GET', `/clusters/${cluster}/health`)
    await response.body?.cancel()
  }

  /** Calls the edge with admin access. */
  async #call(method: string, path: string, body: string | null = null): Promise<Response> {
    const request = new Request(`http://localhost${path}`, { method, body })
    type Incoming = Parameters<typeof edge.fetch>[0]
    return edge.fetch(request as Incoming, withFaults(this.#env), this.#ctx)
  }
}

function hasMajority({ unreachable, objects }: Faults): boolean {
  return unreachable.size < objects.size / 2
}
