/**
 * Fills the clusters of a release's fixture, and reads their contents back. Every recording is
 * compared with what {@link readContents} returns, so a new field must be optional.
 */
import { createHash } from 'node:crypto'
import { type Json, post } from '../chaos/api.ts'
import { b64, latin1Bytes } from '../harness/encoding.ts'
import { call, RESPONSE_MS } from './api.ts'

/** The contents of `contents.json`, by cluster name. */
export type Recording = Record<
  string,
  {
    members: string[]
    contents: Contents
    origins?: readonly Json[]
    caching?: Json
    /** A key of the user `ann`. */
    apiKey?: string
  }
>

export interface Contents {
  readonly authEnabled: boolean
  /** All keys at each revision that has not been compacted. */
  readonly revisions: Readonly<Record<number, readonly string[]>>
  /** The result of HashKV, which members of different releases compare. */
  readonly hash: number
  readonly leases: readonly Json[]
  readonly users: readonly Json[]
  readonly roles: readonly Json[]
}

/** A hundred years, so that no lease in a fixture ever expires. */
const TTL_S = 100 * 365 * 24 * 3600
const ALL_KEYS = { key: b64('\0'), range_end: b64('\0') }

/** Writes keys with history, deletes, a compaction, a schema, leases, counters, users and roles. */
export async function writeContents(url: string, name: string): Promise<void> {
  const put = (key: string, value: string | Uint8Array, lease = 0) =>
    call(url, '/v3/kv/put', { key: b64(latin1Bytes(key)), value: b64(value), lease })
  await put('app/name', name)
  for (const version of [1, 2, 3]) await put('app/config', `version ${version}`)
  await put('deleted/early', 'compacted away')
  const { header } = await call<{ header: Json }>(url, '/v3/kv/deleterange', {
    key: b64('deleted/early'),
  })
  await put('app/config', 'version 4')
  await put('binary/\0\xff', latin1Bytes('\0\x80\xff'))
  await put('empty', '')
  await put('large', '0123456789'.repeat(30_000))
  await call(url, '/v3/kv/compaction', { revision: header.revision, physical: true })
  await call(url, '/v3/kv/txn', {
    success: ['deleted/a', 'deleted/b', 'app/config'].map((key) => ({
      request_put: { key: b64(key), value: b64('from a transaction') },
    })),
  })
  await call(url, '/v3/kv/deleterange', { key: b64('deleted/'), range_end: b64('deleted0') })
  await put('deleted/a', 'created again')
  await put('_quorate/schemas/typed/', '{"type":"object","properties":{"on":{"type":"boolean"}}}')
  const explained = { key: b64('typed/on'), value: b64('true'), quorate_message: 'turn it on' }
  await call(url, '/v3/kv/put', explained)

  for (const ID of [1, 2, 3]) await call(url, '/v3/lease/grant', { ID, TTL: TTL_S + ID })
  await put('leased/a', 'a', 1)
  await put('leased/b', 'b', 1)
  await put('leased/revoked', 'c', 3)
  await call(url, '/v3/lease/revoke', { ID: 3 })
  await call(url, '/v3/lease/grant', { ID: 4, TTL: TTL_S, quorate_fixed: true })
  await put('leased/fixed', 'd', 4)
  for (const by of [5, -2])
    await call(url, '/v3/kv/increment', { key: b64('counter'), by, min: 0, ttl: TTL_S })

  for (const role of ['root', 'app']) await call(url, '/v3/auth/role/add', { name: role })
  for (const perm of [
    { permType: 'READWRITE', key: b64('app/'), range_end: b64('app0') },
    { permType: 'READ', key: b64('empty') },
  ])
    await call(url, '/v3/auth/role/grant', { name: 'app', perm })
  for (const [user, role] of Object.entries({ root: 'root', ann: 'app' })) {
    await call(url, '/v3/auth/user/add', { name: user, password: passwordOf(user) })
    await call(url, '/v3/auth/user/grant', { user, role })
  }
  await call(url, '/v3/auth/user/add', { name: 'service', options: { no_password: true } })
}

function passwordOf(user: string): string {
  return `password of ${user}`
}

/** Returns the headers that authenticate a user, or none if authentication is disabled. */
export async function logIn(url: string, name: string): Promise<Record<string, string>> {
  const request = { name, password: passwordOf(name) }
  const response = await fetch(`${url}/v3/auth/authenticate`, {
    method: 'POST',
    body: JSON.stringify(request),
  })
  const { token, message } = (await response.json()) as { token?: string; message?: string }
  if (token !== undefined) return { authorization: token }
  if (response.headers.get('quorate-reason') === 'authNotEnabled') return {}
  throw new Error(`${name} cannot log in: ${message}`)
}

export async function readContents(url: string): Promise<Contents> {
  const headers = await logIn(url, 'root')
  const read = <T = Json>(path: string, body: Json = {}) =>
    post<T>(url, path, body, RESPONSE_MS, headers)

  // A linearizable read comes first, because HashKV does not wait for the member to catch up.
  const { header } = await read<{ header: Json }>('/v3/kv/range', { key: b64('a') })
  const { hash, compact_revision } = await read('/v3/maintenance/hashkv')
  const revisions: Record<number, string[]> = {}
  for (let revision = Number(compact_revision); revision <= Number(header.revision); revision++) {
    const { kvs } = await read<{ kvs: Json[] }>('/v3/kv/range', { ...ALL_KEYS, revision })
    revisions[revision] = kvs.map(formatKv)
  }

  const leases: Json[] = []
  const listed = await read<{ leases: { ID: string }[] }>('/v3/lease/leases')
  for (const ID of listed.leases.map((lease) => lease.ID).sort()) {
    const lease = await read<{ grantedTTL: string; keys?: string[] }>('/v3/lease/timetolive', {
      ID,
      keys: true,
    })
    const { result: renewed } = await read<{ result: Json }>('/v3/lease/keepalive', { ID })
    leases.push({
      ID,
      ttl: lease.grantedTTL,
      keys: (lease.keys ?? []).map(formatBytes).sort(),
      ...(renewed.TTL !== lease.grantedTTL && { isFixed: true }),
    })
  }

  const users: Json[] = []
  for (const name of (await read<{ users: string[] }>('/v3/auth/user/list')).users)
    users.push({ name, roles: (await read('/v3/auth/user/get', { name })).roles ?? [] })
  const roles: Json[] = []
  for (const role of (await read<{ roles: string[] }>('/v3/auth/role/list')).roles)
    roles.push({ role, perm: (await read('/v3/auth/role/get', { role })).perm ?? [] })

  const authEnabled = 'authorization' in headers
  return { authEnabled, revisions, hash: Number(hash), leases, users, roles }
}

/** Returns the time and message of the revisions of `typed/on`. Snapshots do not keep them. */
export async function readOrigins(url: string): Promise<Json[]> {
  const [request, headers] = [{ key: b64('typed/on') }, await logIn(url, 'root')]
  const { revisions } = await call<{ revisions: Json[] }>(url, '/v3/history', request, headers)
  return revisions.map(({ time, message }) => ({ time, message }))
}

/** Returns the cache lifetime, and the value of `typed/on` as the replica in `oc` serves it. */
export async function readCaching(url: string): Promise<Json> {
  const { lifetime_ms, wait_ms } = await call(url, '/v3/settle/lifetime/get')
  const request = { key: b64('typed/on'), serializable: true }
  const { kvs } = await call<{ kvs: Json[] }>(`${url}/members/replica-oc`, '/v3/kv/range', request)
  return { lifetime_ms, wait_ms, atReplica: kvs.map(formatKv) }
}

function formatKv({ key, value, create_revision, mod_revision, version, lease }: Json): string {
  const metadata = `create ${create_revision}, mod ${mod_revision}, version ${version}`
  return `${formatBytes(key)} = ${formatBytes(value)} (${metadata}, lease ${lease ?? 0})`
}

/** Formats a base64 field as short printable text, or else as a hash. */
function formatBytes(encoded: unknown): string {
  const data = Buffer.from(String(encoded ?? ''), 'base64')
  const text = data.toString('latin1')
  if (/^[ -~]{0,40}$/.test(text)) return text
  return `sha256:${createHash('sha256').update(data).digest('hex').slice(0, 16)}`
}
