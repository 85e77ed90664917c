/**
 * Usage: node test/etcd/alarms.ts ETCD_URL QUORATE_URL
 *
 * Checks that a new etcd and a new Quorate reject the same calls with the same errors while a
 * NOSPACE alarm, a CORRUPT alarm or both are active. It covers every write method and some reads,
 * with auth off and on. The calls are made as root, as a restricted user, without a token and with
 * an invalid token. The last line of output is "N passed, N failed".
 */

import { b64 } from '../harness/encoding.ts'
import { callApi, canon, type Json } from './compare.ts'

const [etcd = '', quorate = ''] = process.argv.slice(2)
const key = b64('a')
const put = { key, value: b64('v') }
const range = { key }

/** The calls to compare. A call that is not rejected has the same effect on both servers. */
const CASES: readonly (readonly [path: string, body: Json])[] = [
  ['/v3/kv/put', put],
  ['/v3/kv/put', { key: '', value: '' }],
  ['/v3/kv/put', { ...put, lease: '77' }],
  ['/v3/kv/put', { key, ignore_value: true }],
  ['/v3/kv/range', range],
  ['/v3/kv/range', { ...range, serializable: true }],
  ['/v3/kv/deleterange', { key }],
  ['/v3/kv/deleterange', { key: b64('none') }],
  ['/v3/kv/txn', {}],
  ['/v3/kv/txn', { success: [{ request_range: range }] }],
  ['/v3/kv/txn', { success: [{ request_put: put }] }],
  ['/v3/kv/txn', { failure: [{ request_put: put }] }],
  ['/v3/kv/txn', { success: [{ request_delete_range: { key } }] }],
  ['/v3/kv/txn', { success: [{ request_txn: { success: [{ request_range: range }] } }] }],
  ['/v3/kv/txn', { success: [{ request_txn: { success: [{ request_put: put }] } }] }],
  ['/v3/kv/txn', { success: [{ request_txn: { failure: [{ request_delete_range: { key } }] } }] }],
  [
    '/v3/kv/txn',
    { compare: [{ key, target: 'VERSION', version: '0' }], failure: [{ request_range: range }] },
  ],
  ['/v3/kv/compaction', { revision: '1' }],
  ['/v3/kv/compaction', { revision: '1', physical: true }],
  ['/v3/kv/compaction', { revision: '1000000' }],
  ['/v3/lease/grant', { ID: '9', TTL: '3600' }],
  ['/v3/lease/grant', { ID: '7', TTL: '3600' }],
  ['/v3/lease/revoke', { ID: '1234' }],
  ['/v3/lease/keepalive', { ID: '7' }],
  ['/v3/lease/leases', {}],
  ['/v3/lock/lock', { name: b64('l'), lease: '7' }],
  ['/v3/lock/unlock', { key: b64('l/7') }],
  ['/v3/election/proclaim', { leader: { name: b64('e'), key: b64('e/1'), rev: '1', lease: '7' } }],
  ['/v3/election/resign', { leader: { name: b64('e'), key: b64('e/1'), rev: '1', lease: '7' } }],
  ['/v3/auth/status', {}],
  ['/v3/auth/user/list', {}],
  ['/v3/auth/role/list', {}],
  ['/v3/auth/user/add', { name: 'new', password: 'p' }],
  ['/v3/auth/user/changepw', { name: 'new', password: 'q' }],
  ['/v3/auth/user/get', { name: 'new' }],
  ['/v3/auth/role/add', { name: 'role' }],
  ['/v3/auth/role/grant', { name: 'role', perm: { permType: 'READWRITE', key } }],
  ['/v3/auth/role/get', { role: 'role' }],
  ['/v3/auth/user/grant', { user: 'new', role: 'role' }],
  ['/v3/auth/role/revoke', { role: 'role', key }],
  ['/v3/auth/user/revoke', { name: 'new', role: 'role' }],
  ['/v3/auth/role/delete', { role: 'role' }],
  ['/v3/auth/user/delete', { name: 'new' }],
  ['/v3/auth/user/delete', { name: 'nobody' }],
  ['/v3/auth/authenticate', { name: 'root', password: 'wrong' }],
  ['/v3/auth/disable', {}],
  ['/v3/auth/enable', {}],
  ['/v3/cluster/member/list', {}],
  ['/v3/cluster/member/remove', { ID: '1234' }],
  ['/v3/cluster/member/promote', { ID: '1234' }],
  ['/v3/maintenance/defragment', {}],
  ['/v3/maintenance/downgrade', { action: 'CANCEL' }],
  ['/v3/maintenance/transfer-leadership', { targetID: '1234' }],
  ['/v3/maintenance/alarm', { action: 'GET' }],
  ['/v3/maintenance/alarm', { action: 'ACTIVATE', memberID: '5', alarm: 'NOSPACE' }],
  ['/v3/maintenance/alarm', { action: 'DEACTIVATE', memberID: '6', alarm: 'CORRUPT' }],
]

let passed = 0
let failed = 0
/**
 * How many calls etcd rejected because of an alarm. If there were no such calls, the test would
 * prove nothing.
 */
let rejections = 0

type Caller = 'root' | 'ann' | 'anonymous' | 'forged'
const tokens = new Map<Caller, [string | null, string | null]>([
  ['anonymous', [null, null]],
  ['forged', ['abc.1', 'abc.1']],
])

async function compareCall(path: string, body: Json, caller: Caller, phase = ''): Promise<void> {
  const [etcdToken, quorateToken] = tokens.get(caller) ?? [null, null]
  const responses = await Promise.all([
    callApi(etcd, path, body, etcdToken),
    callApi(quorate, path, body, quorateToken),
  ])
  for (const response of responses)
    for (const field of ['members', 'token']) if (field in response) response[field] = 'some'
  // etcd returns these lists in map iteration order.
  for (const response of responses)
    for (const list of [response.leases, response.alarms])
      if (Array.isArray(list)) list.sort((a, b) => (canon(a) < canon(b) ? -1 : 1))
  const [want, got] = responses
  if (/corrupt cluster|space exceeded/.test(String(want.message))) rejections++
  if (canon(want) === canon(got)) passed++
  else {
    failed++
    console.log(
      `--- ${phase} ${caller} ${path} ${JSON.stringify(body)}\n  etcd     ${canon(want)}\n  quorate  ${canon(got)}`,
    )
  }
}

async function login(caller: 'root' | 'ann', phase: string): Promise<void> {
  const responses = await Promise.all(
    [etcd, quorate].map((url) =>
      callApi(url, '/v3/auth/authenticate', { name: caller, password: 'p' }),
    ),
  )
  const [etcdToken, quorateToken] = responses.map(({ token }) =>
    typeof token === 'string' ? token : null,
  )
  if (etcdToken && quorateToken) {
    passed++
    tokens.set(caller, [etcdToken, quorateToken])
  } else {
    failed++
    console.log(`--- ${phase} ${caller} failed to log in: ${canon(responses)}`)
  }
}

const alarm = (action: string, alarm: string, caller: Caller): Promise<void> =>
  compareCall('/v3/maintenance/alarm', { action, memberID: '5', alarm }, caller, action)

await compareCall('/v3/lease/grant', { ID: '7', TTL: '3600' }, 'anonymous')
for (let n = 0; n < 3; n++) await compareCall('/v3/kv/put', put, 'anonymous')
for (const name of ['root', 'ann']) {
  await compareCall('/v3/auth/user/add', { name, password: 'p' }, 'anonymous')
  await compareCall('/v3/auth/role/add', { name }, 'anonymous')
  await compareCall('/v3/auth/user/grant', { user: name, role: name }, 'anonymous')
}
await compareCall(
  '/v3/auth/role/grant',
  { name: 'ann', perm: { permType: 'READ', key } },
  'anonymous',
)

for (const auth of [false, true]) {
  if (auth) {
    await compareCall('/v3/auth/enable', {}, 'anonymous')
    for (const caller of ['root', 'ann'] as const) await login(caller, 'before')
  }
  for (const alarms of [[], ['NOSPACE'], ['CORRUPT'], ['NOSPACE', 'CORRUPT']]) {
    const admin = auth ? 'root' : 'anonymous'
    for (const type of alarms) await alarm('ACTIVATE', type, admin)
    const phase = `${alarms.join('+') || 'no alarm'}, auth ${auth ? 'on' : 'off'},`
    for (const caller of auth
      ? (['root', 'ann', 'anonymous', 'forged'] as const)
      : (['anonymous'] as const)) {
      for (const [path, body] of CASES) {
        await compareCall(path, body, caller, phase)
        // Disabling and enabling auth invalidates all tokens.
        if (auth && caller === 'root' && path === '/v3/auth/enable')
          for (const name of ['root', 'ann'] as const) await login(name, phase)
      }
    }
    for (const type of ['NOSPACE', 'CORRUPT']) await alarm('DEACTIVATE', type, admin)
  }
}
console.log(`etcd rejected ${rejections} calls because of an alarm`)
console.log(`${passed} passed, ${failed} failed`)
process.exitCode = failed === 0 && rejections > 100 ? 0 : 1
