/**
 * Writes that touch only the data of their own test row, so that many rows can run concurrently,
 * and helpers that read the resulting state of each row.
 */
import type { Api, Reply } from '../../harness/api.ts'
import { b64 } from '../../harness/encoding.ts'

/** A row's number, and the ID of a member that every row may update. */
export interface Row {
  readonly n: number
  readonly member: string
}

const key = ({ n }: Row, name: string): string => b64(`a/${n}/${name}`)
const putBody = (row: Row, value: string): object => ({ key: key(row, 'x'), value: b64(value) })
const ALL = { key: b64('\0'), range_end: b64('\0') }

type Write = readonly [path: string, body: (row: Row) => object]

/**
 * Writes to keys, leases and alarms. Each row starts with a key `old` and a lease whose ID is the
 * row's number.
 */
export const PARALLEL_WRITES = {
  put: ['/v3/kv/put', (row) => putBody(row, '1')],
  'put another': ['/v3/kv/put', (row) => ({ ...putBody(row, '2'), prev_kv: true })],
  delete: ['/v3/kv/deleterange', (row) => ({ key: key(row, 'old'), prev_kv: true })],
  'txn that reads all': [
    '/v3/kv/txn',
    (row) => ({
      success: [
        { request_put: putBody(row, '1') },
        { request_range: { ...ALL, count_only: true, limit: '1' } },
      ],
    }),
  ],
  grant: ['/v3/lease/grant', ({ n }) => ({ ID: String(n + 1_000_000), TTL: 600 })],
  revoke: ['/v3/lease/revoke', ({ n }) => ({ ID: String(n) })],
  'alarm off': [
    '/v3/maintenance/alarm',
    ({ n }) => ({ action: 'DEACTIVATE', memberID: String(n), alarm: 'NOSPACE' }),
  ],
} as const satisfies Readonly<Record<string, Write>>

/**
 * Writes to users, roles and members. An auth change invalidates the permission checks of
 * concurrent requests, and only one membership change runs at a time, so these rows run
 * sequentially.
 */
export const SERIAL_WRITES = {
  'add user': ['/v3/auth/user/add', ({ n }) => ({ name: `u${n}`, options: { no_password: true } })],
  'delete user': ['/v3/auth/user/delete', ({ n }) => ({ name: `u${n}` })],
  'add role': ['/v3/auth/role/add', ({ n }) => ({ name: `r${n}` })],
  'update member': [
    '/v3/cluster/member/update',
    ({ member }) => ({ ID: member, peerURLs: ['http://m2.weur:2380'] }),
  ],
  'remove unknown member': ['/v3/cluster/member/remove', ({ n }) => ({ ID: String(n) })],
} as const satisfies Readonly<Record<string, Write>>

export const WRITES: Readonly<Record<string, Write>> = { ...PARALLEL_WRITES, ...SERIAL_WRITES }

/**
 * Returns a response as text that is comparable across rows. Omits headers, revisions, counts and
 * member details, and masks the row's number.
 */
export function summarize({ status, body }: Reply, { n }: Row): string {
  const skip = /^(header|revision|create_revision|mod_revision|lease|count)$/
  const text = JSON.stringify({ status, body }, (name, value) => {
    if (skip.test(name)) return undefined
    if (name === 'members') return (value as { ID: string }[]).map(({ ID }) => ID).sort()
    if (/^(ID|memberID)$/.test(name) && value === String(n)) return 'own'
    return name === 'key'
      ? Buffer.from(value as string, 'base64')
          .toString('latin1')
          .replace(`/${n}/`, '/own/')
      : value
  })
  return text.replaceAll(`${n + 1_000_000}`, 'lease')
}

/**
 * Returns the state of each row as text: its keys with their values and versions, and its leases,
 * users and roles.
 */
export async function readRowStates(
  api: Api,
  root: string,
  rows: readonly Row[],
): Promise<string[]> {
  const query = (path: string, body: object) => api.ok(`/v3/${path}`, body, root)
  const entriesByRow = new Map<number, string[]>(rows.map(({ n }) => [n, []]))
  const add = (n: number, entry: string): unknown => entriesByRow.get(n)?.push(entry)
  const { kvs = [] } = await query('kv/range', { key: b64('a/'), range_end: b64('a0') })
  for (const { key, value, version } of kvs as { key: string; value?: string; version: string }[]) {
    const [, n, name] = Buffer.from(key, 'base64').toString('latin1').split('/')
    add(Number(n), `${name}=${value ?? ''} v${version}`)
  }
  const { leases = [] } = await query('lease/leases', {})
  for (const { ID } of leases as { ID: string }[])
    add(Number(ID) % 1_000_000, Number(ID) > 1_000_000 ? 'granted' : 'lease')
  const { users = [] } = await query('auth/user/list', {})
  const { roles = [] } = await query('auth/role/list', {})
  for (const name of [...(users as string[]), ...(roles as string[])])
    add(Number(name.slice(1)), name.slice(0, 1))
  return rows.map(({ n }) => (entriesByRow.get(n) ?? []).sort().join(', '))
}
