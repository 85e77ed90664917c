import { MESSAGES, type MessageName } from '../../src/proto/generated/etcd-schema.ts'

/** Returns the names of all messages in etcd.proto, without those of snapshot.proto. */
export function messageNames(): MessageName[] {
  return Object.keys(MESSAGES).filter((name) => !name.startsWith('Stored')) as MessageName[]
}
