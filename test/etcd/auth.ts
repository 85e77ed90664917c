/**
 * Usage: node test/etcd/auth.ts ETCD_URL QUORATE_URL [--steps N] [--seed S]
 *
 * Creates random users, roles and permissions in a new etcd and a new Quorate, then makes random
 * sequential calls as those users, including nested transactions. Every response must match, except
 * for tokens. The last line of output is "N passed, N failed".
 */
import { setTimeout } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { callApi, canon, createRandom, type Json } from './compare.ts'

const { values, positionals } = parseArgs({
  options: { steps: { type: 'string', default: '2000' }, seed: { type: 'string', default: '1' } },
  allowPositionals: true,
})
const [etcd = '', quorate = ''] = positionals
const MAX_REPORTED = 5
const USERS = ['root', 'ann', 'bob', 'cyd', 'dee', 'ähm'] as const
const ROLES = ['root', 'r1', 'r2', 'r3', 'r4'] as const
const { int, chance, pick, maybe, bytes } = createRandom(Number(values.seed))

/** Counts etcd's responses by message. A run with only errors would prove little. */
const kinds = new Map<string, number>()
let passed = 0
let failed = 0
/** Each user's tokens for etcd and Quorate. A token is null if the last login failed. */
const tokens = new Map<string, [string | null, string | null]>()
/** The current passwords, so that most login attempts succeed. */
const passwords = new Map<string, string>()

const key = (): string => bytes(97 + int(5), ...(chance(50) ? [97 + int(4)] : []))
const end = (): string =>
  pick(
    () => '',
    () => '',
    () => bytes(0),
    key,
    key,
    () => bytes(103),
  )()
const lease = (): string => String(pick(0, 0, 0, 7, 8))

const put = (): Json => ({
  key: key(),
  value: bytes(97 + int(26)),
  ...maybe(25, () => ({ lease: lease() })),
  ...maybe(30, () => ({ prev_kv: true })),
})
const range = (): Json => ({
  key: key(),
  ...maybe(60, () => ({ range_end: end() })),
  ...maybe(20, () => ({ serializable: true })),
  ...maybe(20, () => ({ count_only: true })),
})
const del = (): Json => ({
  key: key(),
  ...maybe(40, () => ({ range_end: end() })),
  ...maybe(40, () => ({ prev_kv: true })),
})
const compare = (): Json => ({
  key: key(),
  target: 'VERSION',
  result: pick('EQUAL', 'GREATER', 'LESS', 'NOT_EQUAL'),
  version: String(int(3)),
  ...maybe(20, () => ({ range_end: end() })),
})
const several = (max: number, create: () => Json): Json[] =>
  Array.from({ length: int(max + 1) }, create)
const op = (depth: number): Json =>
  pick<() => Json>(
    () => ({ request_put: put() }),
    () => ({ request_range: range() }),
    () => ({ request_delete_range: del() }),
    () => (depth > 0 ? { request_txn: txn(depth - 1) } : { request_range: range() }),
    () => ({ request_range: range() }),
  )()
const txn = (depth: number): Json => ({
  compare: several(1, compare),
  success: several(2, () => op(depth)),
  failure: several(1, () => op(depth)),
})

function randomCall(): [path: string, body: Json] {
  const kind = int(100)
  if (kind < 25) return ['/v3/kv/put', put()]
  if (kind < 50) return ['/v3/kv/range', range()]
  if (kind < 60) return ['/v3/kv/deleterange', del()]
  if (kind < 80) return ['/v3/kv/txn', txn(2)]
  if (kind < 83) return ['/v3/lease/grant', { ID: String(7 + int(2)), TTL: '3600' }]
  if (kind < 86) return ['/v3/lease/revoke', { ID: String(7 + int(2)) }]
  if (kind < 88) return ['/v3/kv/compaction', { revision: '1' }]
  if (kind < 90) return ['/v3/cluster/member/list', {}]
  if (kind < 92) return ['/v3/maintenance/hashkv', {}]
  if (kind < 94) return ['/v3/auth/status', {}]
  if (kind < 97) return ['/v3/auth/user/get', { name: pick(...USERS, 'nobody') }]
  return ['/v3/auth/role/get', { role: pick(...ROLES, 'none') }]
}

const permission = (): Json => ({
  ...maybe(80, () => ({ permType: pick('READ', 'WRITE', 'READWRITE') })),
  ...maybe(97, () => ({ key: key() })),
  ...maybe(60, () => ({ range_end: end() })),
})

function randomAdminCall(): [path: string, body: Json] {
  const [user, role] = [pick(...USERS, 'nobody'), pick(...ROLES, 'none')]
  const kind = int(100)
  if (kind < 30)
    return ['/v3/auth/role/grant', { name: role, ...maybe(97, () => ({ perm: permission() })) }]
  if (kind < 40)
    return [
      '/v3/auth/role/revoke',
      { role, key: key(), ...maybe(50, () => ({ range_end: end() })) },
    ]
  if (kind < 60)
    return ['/v3/auth/user/grant', { user, role: role === 'root' && chance(80) ? 'r1' : role }]
  if (kind < 70) return ['/v3/auth/user/revoke', { name: user, role }]
  if (kind < 73) return ['/v3/auth/user/delete', { name: user }]
  if (kind < 80)
    return [
      '/v3/auth/user/add',
      {
        name: user,
        password: `pw${int(3)}`,
        ...maybe(10, () => ({ options: { no_password: true } })),
      },
    ]
  if (kind < 84)
    return ['/v3/auth/user/changepw', { name: user, password: pick('pw0', 'pw1', 'pw2', '') }]
  if (kind < 86) return ['/v3/auth/role/delete', { role }]
  if (kind < 92) return ['/v3/auth/role/add', { name: role }]
  if (kind < 95) return ['/v3/auth/user/list', {}]
  if (kind < 98) return ['/v3/auth/role/list', {}]
  return [pick('/v3/auth/enable', '/v3/auth/disable'), {}]
}

function checkEqual(label: string, want: Json, got: Json): void {
  if (canon(want) === canon(got)) passed++
  else if (failed++ < MAX_REPORTED) {
    console.log(
      `--- step ${passed + failed} ${label}\n  etcd     ${canon(want).slice(0, 900)}\n  quorate  ${canon(got).slice(0, 900)}`,
    )
  }
}

async function compareCall(path: string, body: Json, caller: string | null): Promise<Json> {
  const [etcdToken, quorateToken] =
    caller === null ? [null, null] : (tokens.get(caller) ?? [null, null])
  const [want, got] = await Promise.all([
    callApi(etcd, path, body, etcdToken),
    callApi(quorate, path, body, quorateToken),
  ])
  for (const response of [want, got]) delete response.members // Member lists always differ.
  const kind = String(want.message ?? 'granted')
  kinds.set(kind, (kinds.get(kind) ?? 0) + 1)
  checkEqual(`${caller ?? 'anonymous'} ${path} ${JSON.stringify(body)}`, want, got)
  const setsPassword = /\/user\/(add|changepw)$/.test(path) && !('status' in want)
  if (setsPassword) passwords.set(String(body.name), String(body.password ?? ''))
  return want
}

async function authenticate(name: string, password: string): Promise<void> {
  const body = { name, password }
  const want = await callApi(etcd, '/v3/auth/authenticate', body)
  let got = await callApi(quorate, '/v3/auth/authenticate', body)
  // Unlike etcd, Quorate rate limits failed logins.
  for (; got.status === 429; got = await callApi(quorate, '/v3/auth/authenticate', body))
    await setTimeout(500)
  const tokenOf = (json: Json): string | null =>
    typeof json.token === 'string' ? json.token : null
  const [etcdToken, quorateToken] = [tokenOf(want), tokenOf(got)]
  checkEqual(
    `authenticate ${name} ${password}`,
    { ...want, token: etcdToken !== null },
    { ...got, token: quorateToken !== null },
  )
  tokens.set(name, [etcdToken, quorateToken])
}

async function setUp(): Promise<void> {
  for (const name of USERS) await compareCall('/v3/auth/user/add', { name, password: 'pw0' }, null)
  for (const name of ROLES) await compareCall('/v3/auth/role/add', { name }, null)
  await compareCall('/v3/auth/user/grant', { user: 'root', role: 'root' }, null)
  for (let i = 0; i < 12; i++)
    await compareCall('/v3/auth/role/grant', { name: pick(...ROLES), perm: permission() }, null)
  for (const user of USERS)
    await compareCall('/v3/auth/user/grant', { user, role: pick('r1', 'r2', 'r3', 'r4') }, null)
  await compareCall('/v3/auth/enable', {}, null)
  for (const name of USERS) await authenticate(name, 'pw0')
}

/**
 * Keeps a role below twelve permissions. If several permissions have the same key, etcd looks only
 * at the first. Go's sort is unstable for longer lists, so we could not predict which permission
 * that is.
 */
async function limitPermissions(role: string): Promise<void> {
  const { perm } = await compareCall('/v3/auth/role/get', { role }, 'root')
  if (!Array.isArray(perm) || perm.length < 10) return
  await compareCall('/v3/auth/role/delete', { role }, 'root')
  await compareCall('/v3/auth/role/add', { name: role }, 'root')
  await compareCall('/v3/auth/user/grant', { user: pick(...USERS), role }, 'root')
}

await setUp()
for (let i = 1; i <= Number(values.steps); i++) {
  const kind = int(100)
  if (kind < 70) await compareCall(...randomCall(), chance(3) ? null : pick(...USERS))
  else if (kind < 85) await compareCall(...randomAdminCall(), chance(85) ? 'root' : pick(...USERS))
  else {
    const name = pick(...USERS, 'nobody')
    await authenticate(name, chance(90) ? (passwords.get(name) ?? 'pw0') : 'wrong')
  }
  // Log in as root again. Otherwise every later admin call could be rejected.
  if (i % 10 === 0) {
    const status = await compareCall('/v3/auth/status', {}, null)
    await authenticate('root', passwords.get('root') ?? 'pw0')
    if (status.enabled !== true) await compareCall('/v3/auth/enable', {}, null)
    for (const role of ROLES) if (role !== 'root') await limitPermissions(role)
  }
}
console.log(`seed ${values.seed}: ${[...kinds].map(([kind, n]) => `${n} ${kind}`).join(', ')}`)
console.log(`${passed} passed, ${failed} failed`)
process.exitCode = failed === 0 && passed > 0 ? 0 : 1
