/**
 * Plays the deployment's owner, who finalizes an upgrade once every member runs the new code. This
 * changes the format in the middle of a run, under load and faults.
 */
import { ELECTION_TICKS, PROPOSAL_TIMEOUT_MS } from '../../src/limits.ts'
import { ClusterFormat } from '../../src/member/background/cluster-format.ts'
import type { Part } from '../../src/member/turn/part.ts'

/**
 * Checks once per election timeout whether a leader is ready to finalize, and if so makes the same
 * request as the admin API. Running in the leader's tick adds no events to the simulation.
 */
export function finalizeUpgrades(): void {
  const part: Part = ClusterFormat.prototype
  const { tick } = ClusterFormat.prototype
  const pending = new WeakSet<ClusterFormat>()
  part.tick = function (this: ClusterFormat, now, ticks) {
    tick.call(this)
    const format = ticks % ELECTION_TICKS === 0 && !pending.has(this) ? this.readyFormat : null
    if (format === null) return
    pending.add(this)
    this.raise(format, now + PROPOSAL_TIMEOUT_MS, () => void pending.delete(this))
  }
}
