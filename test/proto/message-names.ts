import { MESSAGES, type MessageName } from '../../src/proto/generated/etcd-schema.ts'

/** Returns the names of all messages in etcd.proto. */
export function messageNames(): MessageName[] {
  return Object.keys(MESSAGES) as MessageName[]
}
