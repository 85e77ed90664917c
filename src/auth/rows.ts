/**
 * Storage for auth data. All rows are kept in a single table, which lets snapshots transfer every
 * kind of row the same way. Rows from an incoming snapshot are staged and only become visible when
 * the snapshot is complete.
 */
import { compareBytes, concat, EMPTY, textOf } from '../base/bytes.ts'
import { blob, firstRow } from '../base/sql.ts'
import type { Sql } from '../ports.ts'
import { quorate } from '../proto/generated/storage.js'
import { toNumber } from '../proto/int64.ts'
import { type AuthRevision, authRevision, type LogIndex, logIndex } from '../types.ts'
import type { ApiKey, Permission, User } from './types.ts'

const wire = quorate.storage
const encoder = new TextEncoder()
const FORMAT = 1

/** Row kinds. These numbers are stored, so never change them. */
export const AuthRowKind = {
  /** A single row with an empty key. */
  State: 0,
  /** Keyed by name. */
  User: 1,
  /** Keyed by name. */
  Role: 2,
  /** Keyed by log index (8 bytes). */
  Token: 3,
  /** An index of tokens, keyed by expiry time and log index (8 bytes each). It has no data. */
  Expiry: 4,
  /** Keyed by the hash of its secret. */
  ApiKey: 5,
} as const

export const AUTH_TABLES = [
  `CREATE TABLE IF NOT EXISTS auth(kind INTEGER NOT NULL, key BLOB NOT NULL, data BLOB NOT NULL,
   PRIMARY KEY(kind, key)) WITHOUT ROWID`,
  `CREATE TABLE IF NOT EXISTS auth_stage(kind INTEGER NOT NULL, key BLOB NOT NULL, data BLOB NOT NULL,
   PRIMARY KEY(kind, key)) WITHOUT ROWID`,
]

export interface AuthRow {
  readonly kind: number
  readonly key: Uint8Array
  readonly data: Uint8Array
}

export interface AuthState {
  readonly enabled: boolean
  readonly revision: AuthRevision
  readonly enabledAt: LogIndex
}

export interface Token {
  readonly user: string
  readonly secret: string
  readonly expires: number
}

function checkFormat(subject: string, format: number): void {
  if (format > FORMAT)
    throw new Error(
      `${subject} was written by a newer version: format ${format}, this version supports up to ${FORMAT}`,
    )
}

function read(sql: Sql, kind: number, key: Uint8Array): Uint8Array | null {
  const row = firstRow(sql.query('SELECT data FROM auth WHERE kind = +? AND key = +?', kind, key))
  return row === null ? null : blob(row[0])
}

function write(sql: Sql, kind: number, key: Uint8Array, data: Uint8Array): void {
  sql.run('INSERT OR REPLACE INTO auth(kind, key, data) VALUES (?, ?, ?)', kind, key, data)
}

function put(sql: Sql, { kind, key, data }: AuthRow): void {
  write(sql, kind, key, data)
}

function remove(sql: Sql, kind: number, key: Uint8Array): void {
  sql.run('DELETE FROM auth WHERE kind = +? AND key = +?', kind, key)
}

export function readState(sql: Sql): AuthState {
  return decodeAuthState(read(sql, AuthRowKind.State, EMPTY))
}

/**
 * Decodes the auth state row. If there is none, returns etcd's initial state: revision 1 with auth
 * disabled.
 */
export function decodeAuthState(data: Uint8Array | null): AuthState {
  if (data === null) return { enabled: false, revision: authRevision(1), enabledAt: logIndex(0) }
  const m = wire.AuthState.decode(data)
  checkFormat('the auth state', m.format)
  return {
    enabled: m.enabled,
    revision: authRevision(toNumber(m.revision)),
    enabledAt: logIndex(toNumber(m.enabledAt)),
  }
}

export function writeState(sql: Sql, state: AuthState): void {
  put(sql, encodeAuthStateRow(state))
}

export function encodeAuthStateRow(state: AuthState): AuthRow {
  return {
    kind: AuthRowKind.State,
    key: EMPTY,
    data: wire.AuthState.encode({ format: FORMAT, ...state }).finish(),
  }
}

/** Decodes a user row. */
export function decodeUser(name: string, data: Uint8Array): User {
  const m = wire.AuthUser.decode(data)
  checkFormat('a user', m.format)
  return {
    name,
    password: m.password,
    roles: m.roles,
    noPassword: m.noPassword,
    since: logIndex(toNumber(m.since)),
  }
}

export function readUser(sql: Sql, name: string): User | null {
  const data = read(sql, AuthRowKind.User, encoder.encode(name))
  return data === null ? null : decodeUser(name, data)
}

export function writeUser(sql: Sql, user: User): void {
  put(sql, encodeUserRow(user))
}

export function encodeUserRow({ name, password, roles, noPassword, since }: User): AuthRow {
  const data = wire.AuthUser.encode({
    format: FORMAT,
    password,
    roles: [...roles],
    noPassword,
    since,
  }).finish()
  return { kind: AuthRowKind.User, key: encoder.encode(name), data }
}

export function removeUser(sql: Sql, name: string): void {
  remove(sql, AuthRowKind.User, encoder.encode(name))
}

/** Yields all users lazily, sorted bytewise by name. */
export function* listUsers(sql: Sql): Generator<User, void> {
  const text = 'SELECT key, data FROM auth WHERE kind = +? ORDER BY key'
  for (const row of sql.query(text, AuthRowKind.User))
    yield decodeUser(textOf(blob(row[0])), blob(row[1]))
}

/** Returns a role's permissions in etcd's order, or null if the role does not exist. */
export function readRole(sql: Sql, name: string): Permission[] | null {
  const data = read(sql, AuthRowKind.Role, encoder.encode(name))
  return data === null ? null : decodeRole(data)
}

/** Decodes a role row. */
export function decodeRole(data: Uint8Array): Permission[] {
  const m = wire.AuthRole.decode(data)
  checkFormat('a role', m.format)
  return m.permissions.map((p) => ({
    type: p.type ?? 0,
    key: p.key ?? EMPTY,
    rangeEnd: p.rangeEnd ?? EMPTY,
  }))
}

export function writeRole(sql: Sql, name: string, permissions: readonly Permission[]): void {
  put(sql, encodeRoleRow(name, permissions))
}

export function encodeRoleRow(name: string, permissions: readonly Permission[]): AuthRow {
  const data = wire.AuthRole.encode({
    format: FORMAT,
    permissions: permissions.map((p) => ({ ...p })),
  }).finish()
  return { kind: AuthRowKind.Role, key: encoder.encode(name), data }
}

export function removeRole(sql: Sql, name: string): void {
  remove(sql, AuthRowKind.Role, encoder.encode(name))
}

/** Returns the names of all roles, sorted bytewise. */
export function listRoles(sql: Sql): string[] {
  const names: string[] = []
  for (const row of sql.query(
    'SELECT key FROM auth WHERE kind = +? ORDER BY key',
    AuthRowKind.Role,
  )) {
    names.push(textOf(blob(row[0])))
  }
  return names
}

/** Decodes an API key's row. */
export function decodeApiKey(hash: Uint8Array, data: Uint8Array): ApiKey {
  const m = wire.AuthApiKey.decode(data)
  checkFormat('an API key', m.format)
  const revision = authRevision(toNumber(m.revision))
  return { name: m.name, user: m.user, hash, revision, created: toNumber(m.created) }
}

export function encodeApiKeyRow({ name, user, hash, revision, created }: ApiKey): AuthRow {
  const data = wire.AuthApiKey.encode({ format: FORMAT, name, user, revision, created }).finish()
  return { kind: AuthRowKind.ApiKey, key: hash, data }
}

export function readApiKey(sql: Sql, hash: Uint8Array): ApiKey | null {
  const data = read(sql, AuthRowKind.ApiKey, hash)
  return data === null ? null : decodeApiKey(hash, data)
}

export function writeApiKey(sql: Sql, key: ApiKey): void {
  put(sql, encodeApiKeyRow(key))
}

export function removeApiKey(sql: Sql, { hash }: ApiKey): void {
  remove(sql, AuthRowKind.ApiKey, hash)
}

/** Returns all API keys, sorted by name. */
export function listApiKeys(sql: Sql): ApiKey[] {
  const rows = sql.query('SELECT key, data FROM auth WHERE kind = +?', AuthRowKind.ApiKey)
  return Array.from(rows, (row) => decodeApiKey(blob(row[0]), blob(row[1]))).sort((a, b) =>
    a.name < b.name ? -1 : 1,
  )
}

function numberKey(...numbers: readonly number[]): Uint8Array {
  const key = new Uint8Array(8 * numbers.length)
  const view = new DataView(key.buffer)
  numbers.forEach((n, i) => {
    view.setBigUint64(8 * i, BigInt(n))
  })
  return key
}

export function readToken(sql: Sql, index: LogIndex): Token | null {
  const data = read(sql, AuthRowKind.Token, numberKey(index))
  if (data === null) return null
  const m = wire.AuthToken.decode(data)
  checkFormat('a token', m.format)
  return { user: m.user, secret: m.secret, expires: toNumber(m.expires) }
}

/** Writes a token. When updating an existing token, pass its old value as `previous`. */
export function writeToken(sql: Sql, index: LogIndex, token: Token, previous: Token | null): void {
  if (previous !== null) remove(sql, AuthRowKind.Expiry, numberKey(previous.expires, index))
  write(
    sql,
    AuthRowKind.Token,
    numberKey(index),
    wire.AuthToken.encode({ format: FORMAT, ...token }).finish(),
  )
  write(sql, AuthRowKind.Expiry, numberKey(token.expires, index), EMPTY)
}

export function countTokens(sql: Sql): number {
  return Number(
    firstRow(sql.query('SELECT count(*) FROM auth WHERE kind = +?', AuthRowKind.Token))?.[0] ?? 0,
  )
}

/**
 * Removes up to `limit` tokens that expire before `time`, earliest first. Returns the number
 * removed.
 */
export function removeExpiredTokens(sql: Sql, time: number, limit: number): number {
  const rows = sql.query(
    'SELECT key FROM auth WHERE kind = +? AND key < +? ORDER BY key LIMIT +?',
    AuthRowKind.Expiry,
    numberKey(time, 0),
    limit,
  )
  const keys = [...rows].map((row) => blob(row[0]))
  for (const key of keys) removeToken(sql, key)
  return keys.length
}

/**
 * Evicts up to `limit` tokens and returns the number evicted. It starts with the users that have
 * the most tokens and removes the tokens closest to expiry. This way, a user who logs in repeatedly
 * loses their own tokens before other users are affected. Scans all tokens.
 */
export function evictTokens(sql: Sql, limit: number): number {
  const tokens: { readonly user: string; readonly key: Uint8Array; newer: number }[] = []
  for (const row of sql.query('SELECT key, data FROM auth WHERE kind = +?', AuthRowKind.Token)) {
    const { user, expires } = wire.AuthToken.decode(blob(row[1]))
    tokens.push({ user, key: concat([numberKey(toNumber(expires)), blob(row[0])]), newer: 0 })
  }
  // Sort by expiry, latest first. Then count how many of the user's other tokens outlive each
  // token.
  tokens.sort((a, b) => compareBytes(b.key, a.key))
  const seen = new Map<string, number>()
  for (const token of tokens) {
    token.newer = seen.get(token.user) ?? 0
    seen.set(token.user, token.newer + 1)
  }
  tokens.sort((a, b) => b.newer - a.newer || compareBytes(a.key, b.key))
  const evicted = tokens.slice(0, limit)
  for (const { key } of evicted) removeToken(sql, key)
  return evicted.length
}

/** Removes a token, given the key of its row in the expiry index. */
function removeToken(sql: Sql, key: Uint8Array): void {
  remove(sql, AuthRowKind.Expiry, key)
  remove(sql, AuthRowKind.Token, key.slice(8))
}

/** Reports whether the row holds long-lived auth data, as opposed to a token. */
export function isPermanentRow({ kind }: AuthRow): boolean {
  return kind !== AuthRowKind.Token && kind !== AuthRowKind.Expiry
}

/** Returns all auth rows, for a snapshot. */
export function readAuthRows(sql: Sql): AuthRow[] {
  const rows: AuthRow[] = []
  for (const row of sql.query('SELECT kind, key, data FROM auth ORDER BY kind, key')) {
    rows.push({ kind: Number(row[0]), key: blob(row[1]), data: blob(row[2]) })
  }
  return rows
}

export function stageAuth(sql: Sql, row: AuthRow): void {
  sql.run(
    'INSERT OR REPLACE INTO auth_stage(kind, key, data) VALUES (?, ?, ?)',
    row.kind,
    row.key,
    row.data,
  )
}

/**
 * Replaces the auth rows with the staged rows and clears the staging table. Only rows that differ
 * are written.
 */
export function commitStagedAuth(sql: Sql): void {
  sql.run('DELETE FROM auth WHERE (kind, key) NOT IN (SELECT kind, key FROM auth_stage)')
  sql.run(
    `INSERT OR REPLACE INTO auth(kind, key, data) SELECT kind, key, data FROM auth_stage AS s
     WHERE NOT EXISTS (SELECT 1 FROM auth AS a WHERE a.kind = s.kind AND a.key = s.key AND a.data = s.data)`,
  )
  dropStagedAuth(sql)
}

export function dropStagedAuth(sql: Sql): void {
  sql.run('DELETE FROM auth_stage')
}
