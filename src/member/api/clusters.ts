/**
 * Handles calls on the cluster list, which the default cluster stores. Only the edge makes these
 * calls, after it has authorized the client.
 */

import { textOf } from '../../base/bytes.ts'
import { assertNever } from '../../base/invariant.ts'
import type { ClusterList, ClusterRecord } from '../../cluster/list.ts'
import { decodeListChange, encodeList, encodeListChange } from '../../cluster/list-wire.ts'
import { clusterJurisdiction } from '../../cluster/membership.ts'
import { DEFAULT_CLUSTER } from '../../cluster/names.ts'
import { Code, EtcdError } from '../../errors/index.ts'
import type { MethodOf } from '../../etcd/methods.ts'
import { WIPE_WAIT_MS } from '../../limits.ts'
import type { Clock } from '../../ports.ts'
import { quorate } from '../../proto/generated/member.js'
import { clusterId } from '../../types.ts'
import { clusterListError } from '../apply/cluster-list.ts'
import type { Engine } from '../engine/engine.ts'
import type { PendingWrite } from '../proposal/pending-writes.ts'
import { deriveMemberId } from '../storage/conf-entry.ts'
import type { ListRequest } from '../storage/log-entry.ts'
import { requireRequestId } from '../turn/ids.ts'
import { errorResponse, type Reply } from '../turn/reply.ts'
import type { HandlerContext } from './context.ts'

const Method = quorate.member.Method
type Call = quorate.member.ICall

export class ClusterCalls {
  readonly #engine: Engine
  readonly #clock: Clock
  readonly #context: Pick<HandlerContext, 'requireState' | 'read' | 'write' | 'whenMemoryAvailable'>

  constructor(
    engine: Engine,
    ports: { readonly clock: Clock },
    context: Pick<HandlerContext, 'requireState' | 'read' | 'write' | 'whenMemoryAvailable'>,
  ) {
    this.#engine = engine
    this.#clock = ports.clock
    this.#context = context
  }

  /** Handles one call within a turn. Errors are either thrown or passed to `reply`. */
  handle(call: Call, method: MethodOf<'clusters'>, body: Uint8Array, reply: Reply): void {
    if (this.#engine.identity.clusterName !== DEFAULT_CLUSTER) {
      throw new EtcdError(
        Code.FailedPrecondition,
        'quorate: only the default cluster stores the cluster list',
      )
    }
    this.#context.requireState()
    switch (method) {
      case Method.CLUSTER_FIND:
        this.#list(call, body, reply)
        return
      case Method.CLUSTER_LIST:
        this.#context.read(call, true, reply, () => this.#list(call, body, reply))
        return
      case Method.CLUSTER_CHANGE: {
        const change = decodeListChange(body)
        // Deriving the cluster ID from the request ID makes it unique, and stable across retries.
        const id = clusterId(deriveMemberId(requireRequestId(call)))
        const logged = encodeListChange(change.kind === 'create' ? { ...change, id } : change)
        this.#context.write(call, method, logged, reply)
        return
      }
      default:
        assertNever(method)
    }
  }

  /**
   * The response is a few hundred bytes for one name, but up to hundreds of KiB for all clusters.
   */
  #list(call: Call, body: Uint8Array, reply: Reply): void {
    const list = () => ({ body: encodeList(this.#recordsFor(textOf(body))) })
    if (body.length > 0) reply(list())
    else this.#context.whenMemoryAvailable(call, reply, list)
  }

  /**
   * Responds to an applied change. For a deletion, the response is delayed until the cluster's
   * members have been notified or WIPE_WAIT_MS has passed.
   */
  respond({ replies }: Pick<PendingWrite, 'replies'>, request: ListRequest, result: number): void {
    const { change } = request
    const error = clusterListError(result, request)
    const respondWith = (name: string): void => {
      const response =
        error === null ? { body: encodeList(this.#recordsFor(name)) } : errorResponse(error)
      for (const reply of replies) reply(response)
    }
    if (error !== null || change.kind === 'deletionRound') respondWith('')
    else if (change.kind === 'inherit') respondWith(DEFAULT_CLUSTER)
    else if (change.kind === 'remove') {
      const { name } = change
      this.#engine.clusterDeletion.wait({
        name,
        deadline: this.#clock.now() + WIPE_WAIT_MS,
        done: () => respondWith(name),
      })
    } else if (change.kind === 'create') respondWith(change.name)
    else
      respondWith(
        this.#engine.clusters.list.clusters.find((c) => c.generation === change.generation)?.name ??
          '',
      )
  }

  /**
   * Returns the records for `name`. An empty name returns all records, the default cluster first.
   */
  #recordsFor(name: string): ClusterList {
    const { lastGeneration, clusters, deleted } = this.#engine.clusters.list
    const all = [this.#defaultRecord, ...clusters]
    if (name === '') return { lastGeneration, clusters: all, deleted }
    const deploymentFormat = this.#engine.flags.format
    return {
      lastGeneration,
      clusters: all
        .filter((c) => c.name === name)
        .map((c) => (c.ready ? c : { ...c, deploymentFormat })),
      deleted: deleted.filter((g) => g.name === name),
    }
  }

  /** The default cluster's own record, with its current members. */
  get #defaultRecord(): ClusterRecord {
    const { identity, membership } = this.#engine
    const initialMembers = membership.members.map(({ name, region, clientURLs }) => ({
      name,
      region,
      clientUrl: clientURLs[0] ?? '',
    }))
    return {
      name: identity.clusterName,
      generation: identity.generation,
      id: identity.cluster,
      ready: true,
      restored: identity.restored,
      jurisdiction: clusterJurisdiction(membership),
      initialMembers,
    }
  }
}
