import { blob } from '../../src/base/sql.ts'
import { quorate } from '../../src/proto/generated/member.js'
import type { ClusterMember } from './member.ts'

const { Identity, RemovedMember } = quorate.member

/** Evicts a member, and sets the version of its identity or its removal record. */
export function setStorageFormat(member: ClusterMember, version: number): void {
  const { disk } = member
  member.evict()
  const rewrites = {
    identity: (row: Uint8Array) => Identity.encode({ ...Identity.decode(row), version }),
    departed: (row: Uint8Array) => RemovedMember.encode({ ...RemovedMember.decode(row), version }),
  }
  for (const [name, rewrite] of Object.entries(rewrites))
    for (const [row] of [...disk.query('SELECT value FROM member WHERE name = ?', name)])
      disk.run('UPDATE member SET value = ? WHERE name = ?', rewrite(blob(row)).finish(), name)
}
