/**
 * The cluster list, which is part of the default cluster's replicated state. It is stored in one
 * row, modified by log entries and included in snapshots.
 */
import {
  applyListChange,
  type ClusterList,
  checkListChange,
  listErrorFromCode,
  NO_CLUSTERS,
} from '../../cluster/list.ts'
import { listFromWire, listToWire } from '../../cluster/list-wire.ts'
import type { EtcdError } from '../../errors/index.ts'
import { Result } from '../../mvcc/index.ts'
import type { Ports } from '../../ports.ts'
import type { quorate } from '../../proto/generated/member.js'
import { toNumber } from '../../proto/int64.ts'
import type { ListRequest } from '../storage/log-entry.ts'
import { loadClusters, STORAGE_FORMAT, saveClusters } from '../storage/member-table.ts'

/** The offset added to a rejection reason when it is stored under a request ID. */
const FIRST_RESULT = Result.CallerDefined + 200

/** Converts a stored result to an error, or returns null if the change succeeded. */
export function clusterListError(result: number, { change }: ListRequest): EtcdError | null {
  return listErrorFromCode(Math.max(0, result - FIRST_RESULT), change)
}

/** The cluster list as of this member's applied index. */
export class Clusters {
  readonly #sql: Ports['sql']
  readonly #logLine: Ports['host']['log']
  #list: ClusterList = NO_CLUSTERS
  #changes = 0

  constructor({ sql, host }: Pick<Ports, 'sql' | 'host'>) {
    this.#sql = sql
    this.#logLine = (level, event, fields) => host.log(level, event, fields)
    this.#load(loadClusters(sql))
  }

  #load(wire: quorate.member.IClusters | null): void {
    this.#list = wire === null ? NO_CLUSTERS : listFromWire(wire)
    this.#changes = toNumber(wire?.changes)
  }

  get list(): ClusterList {
    return this.#list
  }

  /** Applies one entry in the applier's transaction. */
  apply({ change }: ListRequest): number {
    const reason = checkListChange(this.#list, change)
    const list = reason === 0 ? applyListChange(this.#list, change) : this.#list
    if (list !== this.#list) {
      this.#list = list
      this.#changes++
      saveClusters(this.#sql, this.toWire())
      const generation = 'generation' in change ? change.generation : list.lastGeneration
      const subject = 'name' in change ? { name: change.name } : { generation }
      this.#logLine('debug', 'clusters', { change: change.kind, ...subject })
    }
    return FIRST_RESULT + reason
  }

  toWire(): quorate.member.IClusters {
    return { version: STORAGE_FORMAT, changes: this.#changes, ...listToWire(this.#list) }
  }

  /**
   * Replaces the list with the list from a snapshot. Runs in the turn that receives the last chunk.
   */
  restore(wire: quorate.member.IClusters | null): void {
    this.#load(wire)
    if (wire !== null) saveClusters(this.#sql, this.toWire())
  }
}
