import { expect, test } from 'vitest'
import { hexOf } from '../../../src/base/hex.ts'
import { scopedRequestId } from '../../../src/member/api/request-id.ts'
import { quorate } from '../../../src/proto/generated/member.js'
import { bytes } from '../../harness/encoding.ts'
import { etcd } from '../../proto/generated/etcd.js'

const { Method, ClusterChange } = quorate.member
interface Codec {
  encode(message: object): { finish(): Uint8Array }
}
type Request = readonly [method: keyof typeof Method, codec: Codec, message: object]

const [key, rangeEnd, value] = [bytes('a'), bytes('z'), bytes('v')]
const put = { key, value, lease: 7, prevKv: true, ignoreValue: true, ignoreLease: true }
const deleteRange = { key, rangeEnd, prevKv: true }
const range = {
  ...{ key, rangeEnd, limit: 10, revision: 11, sortOrder: 1, sortTarget: 2 },
  ...{ serializable: true, keysOnly: true, countOnly: true },
  ...{ minModRevision: 3, maxModRevision: 4, minCreateRevision: 5, maxCreateRevision: 6 },
}
const txn = {
  compare: [{ result: 1, target: 2, key, rangeEnd, modRevision: 9 }],
  success: [{ requestPut: put }, { requestRange: range }],
  failure: [{ requestTxn: { success: [{ requestDeleteRange: deleteRange }] } }],
}
const user = { name: 'ann', hashedPassword: 'aGFzaA==' }
const peerURLs = ['http://m4.weur:2380']
const initialMembers = [{ name: 'm1', region: 'weur', clientUrl: 'http://m1' }]
const create = { name: 'prod', id: 5, restored: true, jurisdiction: 'eu', initialMembers }

/** One request of each kind that accepts an idempotency key, with every field set. */
const REQUESTS: readonly Request[] = [
  ['PUT', etcd.PutRequest, put],
  ['DELETE_RANGE', etcd.DeleteRangeRequest, deleteRange],
  ['TXN', etcd.TxnRequest, txn],
  ['COMPACT', etcd.CompactionRequest, { revision: 5, physical: true }],
  ['LEASE_GRANT', etcd.LeaseGrantRequest, { ID: 7, TTL: 60 }],
  ['LEASE_REVOKE', etcd.LeaseRevokeRequest, { ID: 7 }],
  ['ALARM', etcd.AlarmRequest, { action: 1, memberID: 8, alarm: 2 }],
  ['DOWNGRADE', etcd.DowngradeRequest, { action: 2, version: '3.6' }],
  ['MEMBER_ADD', etcd.MemberAddRequest, { peerURLs, isLearner: true }],
  ['MEMBER_UPDATE', etcd.MemberUpdateRequest, { ID: 8, peerURLs }],
  ['MEMBER_PROMOTE', etcd.MemberPromoteRequest, { ID: 8 }],
  ['MEMBER_REMOVE', etcd.MemberRemoveRequest, { ID: 8 }],
  ['AUTH_ENABLE', etcd.AuthEnableRequest, {}],
  ['AUTH_DISABLE', etcd.AuthDisableRequest, {}],
  ['USER_ADD', etcd.AuthUserAddRequest, { ...user, options: { noPassword: true } }],
  ['USER_DELETE', etcd.AuthUserDeleteRequest, { name: 'ann' }],
  ['USER_CHANGE_PASSWORD', etcd.AuthUserChangePasswordRequest, user],
  ['USER_GRANT_ROLE', etcd.AuthUserGrantRoleRequest, { user: 'ann', role: 'app' }],
  ['USER_REVOKE_ROLE', etcd.AuthUserRevokeRoleRequest, { name: 'ann', role: 'app' }],
  ['ROLE_ADD', etcd.AuthRoleAddRequest, { name: 'app' }],
  ['ROLE_DELETE', etcd.AuthRoleDeleteRequest, { role: 'app' }],
  [
    'ROLE_GRANT_PERMISSION',
    etcd.AuthRoleGrantPermissionRequest,
    { name: 'app', perm: { permType: 1, key, rangeEnd } },
  ],
  ['ROLE_REVOKE_PERMISSION', etcd.AuthRoleRevokePermissionRequest, { role: 'app', key, rangeEnd }],
  ['CLUSTER_CHANGE', ClusterChange, { create }],
  ['CLUSTER_CHANGE', ClusterChange, { remove: 'prod' }],
  ['ROLLBACK', etcd.RollbackRequest, { key, rangeEnd, revision: 5, message: 'why' }],
]

function idOf([method, codec, message]: Request, call: quorate.member.ICall = {}): string {
  const body = codec.encode(message).finish()
  const requestId = new Uint8Array(16).fill(0xab)
  return hexOf(scopedRequestId({ requestId, method: Method[method], body, ...call }, 'root'))
}

/** Returns one copy of `message` for each of its scalar fields, with that field removed. */
function withoutOneField(message: object): object[] {
  return Object.entries(message).flatMap(([name, field]) => {
    const isScalar = typeof field !== 'object' || field instanceof Uint8Array
    if (Array.isArray(message))
      return isScalar ? [[]] : withoutOneField(field).map((v) => message.with(Number(name), v))
    return (isScalar ? [undefined] : withoutOneField(field)).map((v) => ({ ...message, [name]: v }))
  })
}

test.for(REQUESTS)('every field of %s affects the request ID', ([method, codec, message]) => {
  const id = idOf([method, codec, message])
  for (const other of withoutOneField(message))
    expect(idOf([method, codec, other]), JSON.stringify(other)).not.toBe(id)
})

test('the condition of a rollback affects the request ID', () => {
  const ids = [0, 6, 7].map((ifUnchangedSince) =>
    idOf(['ROLLBACK', etcd.RollbackRequest, { key, revision: 5, ifUnchangedSince }]),
  )
  expect(new Set(ids).size).toBe(3)
})

test('a fixed lease has another request ID than an ordinary one', () => {
  const [fixed, ordinary] = [true, false].map((quorateFixed) =>
    idOf(['LEASE_GRANT', etcd.LeaseGrantRequest, { TTL: 60, quorateFixed }]),
  )
  expect(fixed).not.toBe(ordinary)
})

// Never update these values. If an ID changes, a retry during an upgrade is applied twice.
test('request IDs are the same in every release', () => {
  const ids = REQUESTS.map((request) => `${idOf(request)} ${request[0]}`)
  const admin = { onBehalfOf: { cluster: 'prod.1', user: 'ann' }, extraParams: '[1]' }
  ids.push(`${idOf(['CLUSTER_CHANGE', ClusterChange, { create }], admin)} on behalf of a user`)
  ids.push(`${idOf(['PUT', etcd.PutRequest, { key, value: new Uint8Array(1025) }])} large value`)
  expect(ids).toEqual([
    'cff95c613537fa3d7690fbe3b688d957 PUT',
    'c646b3df18afd4f55775c24311fd83ca DELETE_RANGE',
    'c65026ad8eaa22d89c0c5fe7f976b58f TXN',
    '25d7e8d290b9787c9c5e50a203ecec3b COMPACT',
    '8f2e2cd5bf8b0f531c9896353783edcf LEASE_GRANT',
    '95ea8a9315b78e48485163d74827b201 LEASE_REVOKE',
    'ec8a4dd9559210495879da535a6e14b6 ALARM',
    '5215c88d16eb53aff493728ea175d6b6 DOWNGRADE',
    'c1421a8abeb7fd33613054ee4303097f MEMBER_ADD',
    'f67f4aedfc2fcfccc16d3b02ba43267b MEMBER_UPDATE',
    '8eaaeb82f5964a1f99ba60f4fdd945a0 MEMBER_PROMOTE',
    '9973d5ed866f786e8303645da5f53d39 MEMBER_REMOVE',
    '6a1d26836beb3a935b3ae5acf1becf1d AUTH_ENABLE',
    '141137191eade90b84bf94fdcd464c87 AUTH_DISABLE',
    '1ffba9e3976530f1829c304e334bbb53 USER_ADD',
    'ee9d1370c4ede35eeb9fffd16cff3442 USER_DELETE',
    '1c1f94a3c25270eeeb7fa42ea500dcc8 USER_CHANGE_PASSWORD',
    'e2bfe751477241f5a63f98bc03bb2010 USER_GRANT_ROLE',
    '5a2f8b5b55de434305ef8ceb6e98c1dd USER_REVOKE_ROLE',
    '7a5df3cac23cca3a553ac6f88f3d4f1f ROLE_ADD',
    '008f28863eebc4ecbc6f7f4a8a24f6bf ROLE_DELETE',
    '2f8f9dc9d45008508cf7ac9e4dad05fe ROLE_GRANT_PERMISSION',
    'ae35cb872056a2b98542cf2432d4cfcb ROLE_REVOKE_PERMISSION',
    '45a3babb4969fae08f16c20072a6e074 CLUSTER_CHANGE',
    '682eeccfb0a5c272c1926a71bc818cd4 CLUSTER_CHANGE',
    '753db2ced62eaaf3b29968cbff65e202 ROLLBACK',
    'e675755e6b6d5dbba6dc4788247b831f on behalf of a user',
    '6eb1d15e1c82463166274f5167662ced large value',
  ])
})
