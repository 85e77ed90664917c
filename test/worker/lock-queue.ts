import { toNumber } from '../../src/proto/int64.ts'
import { text } from '../harness/encoding.ts'
import { get } from '../harness/requests.ts'
import { etcd } from '../proto/generated/etcd.js'
import { Deployment } from './deployment.ts'

/**
 * A deployment with the leases 1, 2 and 3, for tests of locks and elections. The methods act as
 * another client that does not use this edge.
 */
export class LockQueue {
  readonly d = Deployment.single({ QUORATE_OPEN: 'true' })
  readonly m1 = this.d.cluster.m1

  constructor() {
    for (const lease of [1, 2, 3]) this.m1.grant(lease, 3600)
  }

  /** All keys that start with a letter, in order of creation. */
  get order(): string[] {
    const { body } = this.m1.call(get('a', { rangeEnd: '{', serializable: true }))
    return etcd.RangeResponse.decode(body ?? new Uint8Array(0))
      .kvs.toSorted((a, b) => toNumber(a.createRevision) - toNumber(b.createRevision))
      .map(({ key }) => text(key))
  }

  put(key: string, value = ''): void {
    this.m1.put(key, value, { lease: 1 })
    this.d.deliverEvents()
  }

  delete(key: string): void {
    this.m1.del(key)
    this.d.deliverEvents()
  }
}
