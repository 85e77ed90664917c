/** Plants exceptions in the apply path of a `Cluster`'s members. */
import { onTestFinished, vi } from 'vitest'
import { textOf } from '../../src/base/bytes.ts'
import { VersionWriter } from '../../src/mvcc/state/writer.ts'
import type { Cluster } from './cluster.ts'
import type { ClusterMember } from './member.ts'

export interface ApplyBug {
  /** The members that run the faulty code. */
  members: readonly ClusterMember[]
  /** How many more times it throws. */
  remaining: number
  error: Error
  /** Throws if the member that is running has the bug. */
  trigger(): void
}

/** Creates a bug that throws whenever the test calls its `trigger`. */
export function createBug(members: readonly ClusterMember[]): ApplyBug {
  const bug: ApplyBug = {
    members,
    remaining: Number.POSITIVE_INFINITY,
    error: new TypeError('planted bug'),
    trigger() {
      const running = bug.members.find(({ node }) => node.running)
      if (running === undefined || bug.remaining-- <= 0) return
      running.disk.threw = true
      throw bug.error
    },
  }
  return bug
}

/** Makes every put of the key `poison` throw, after the put has changed the store. */
export function plantPutBug(cluster: Cluster, members = [...cluster.members]): ApplyBug {
  const bug = createBug(members)
  const { put } = VersionWriter.prototype
  const spy = vi.spyOn(VersionWriter.prototype, 'put')
  spy.mockImplementation(function (this: VersionWriter, ...args) {
    const result = put.apply(this, args)
    if (textOf(args[0].key) === 'poison') bug.trigger()
    return result
  })
  onTestFinished(() => spy.mockRestore())
  return bug
}
