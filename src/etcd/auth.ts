/**
 * Codecs for etcd's Auth service. Decodes write requests into auth operations, and encodes
 * responses.
 */
import type { AuthOp, Permission } from '../auth/types.ts'
import { bytesOfBase64 } from '../base/base64.ts'
import { concat } from '../base/bytes.ts'
import { quorate } from '../proto/generated/member.js'
import { toNumber } from '../proto/int64.ts'
import { BYTES, decodeMessage, ReverseWriter, WireReader } from '../proto/wire.ts'
import { type AuthRevision, authRevision, logIndex } from '../types.ts'
import { Fields } from './fields.ts'
import { encodeHeader, type Header, writeHeader } from './responses.ts'

const Method = quorate.member.Method
type Method = quorate.member.Method

/**
 * Decodes a base64 password hash as Go does: standard alphabet, padded, line breaks ignored.
 * Returns null if it is invalid.
 */
function decodeHash(text: string): Uint8Array | null {
  const stripped = text.replace(/[\r\n]/g, '')
  if (stripped.length % 4 !== 0 || !/^[A-Za-z0-9+/]*={0,2}$/.test(stripped)) return null
  try {
    return bytesOfBase64(stripped)
  } catch {
    return null
  }
}

/** Decodes a permission. The keys are copied, because the permission outlives the message. */
export function decodePermission(body: Uint8Array): Permission {
  const f = new Fields(body)
  return { type: f.int32(1), key: f.bytes(2).slice(), rangeEnd: f.bytes(3).slice() }
}

function decodeAuthenticateOp(body: Uint8Array): AuthOp {
  const { name, revision, secret, now, expires } = decodeMessage(
    quorate.member.AuthenticateRequest,
    body,
  )
  return {
    kind: 'authenticate',
    name,
    checked: authRevision(toNumber(revision)),
    secret,
    now: toNumber(now),
    expires: toNumber(expires),
  }
}

function decodeTokenUseOp(body: Uint8Array): AuthOp {
  const { index, now, expires } = decodeMessage(quorate.member.AuthTokenUse, body)
  return {
    kind: 'use',
    index: logIndex(toNumber(index)),
    now: toNumber(now),
    expires: toNumber(expires),
  }
}

/** Decodes an auth write. Returns null if the method is read-only or belongs to another service. */
export function decodeAuthOp(method: Method, body: Uint8Array): AuthOp | null {
  switch (method) {
    case Method.AUTH_ENABLE:
      return { kind: 'enable' }
    case Method.AUTH_DISABLE:
      return { kind: 'disable' }
    case Method.AUTHENTICATE:
      return decodeAuthenticateOp(body)
    case Method.AUTH_TOKEN_USE:
      return decodeTokenUseOp(body)
    case Method.AUTH_BOOTSTRAP:
      return { kind: 'bootstrap', password: body.slice() }
  }
  const f = new Fields(body)
  switch (method) {
    case Method.USER_ADD: {
      const password = decodeHash(f.text(4))
      return { kind: 'userAdd', name: f.text(1), password, noPassword: hasNoPassword(f) }
    }
    case Method.USER_DELETE:
      return { kind: 'userDelete', name: f.text(1) }
    case Method.USER_CHANGE_PASSWORD:
      return { kind: 'userChangePassword', name: f.text(1), password: decodeHash(f.text(3)) }
    case Method.USER_GRANT_ROLE:
      return { kind: 'userGrantRole', name: f.text(1), role: f.text(2) }
    case Method.USER_REVOKE_ROLE:
      return { kind: 'userRevokeRole', name: f.text(1), role: f.text(2) }
    case Method.ROLE_ADD:
      return { kind: 'roleAdd', role: f.text(1) }
    case Method.ROLE_DELETE:
      return { kind: 'roleDelete', role: f.text(1) }
    case Method.ROLE_GRANT_PERMISSION: {
      const permission = f.message(2)
      return {
        kind: 'roleGrantPermission',
        role: f.text(1),
        permission: permission === null ? null : decodePermission(permission),
      }
    }
    case Method.ROLE_REVOKE_PERMISSION:
      return {
        kind: 'roleRevokePermission',
        role: f.text(1),
        key: f.bytes(2).slice(),
        rangeEnd: f.bytes(3).slice(),
      }
    default:
      return null
  }
}

/** Returns the user or role name in an Auth request, which is always field 1. */
export function decodeAuthName(body: Uint8Array): string {
  return new Fields(body).text(1)
}

/** The reverse of {@link decodeAuthName}. */
export function encodeAuthName(name: string): Uint8Array {
  const w = new ReverseWriter()
  w.string(1, name)
  return w.finish()
}

/** Encodes the response to any auth write: a header, and a token if one was issued. */
export function encodeAuthResponse(h: Header, token: string | null): Uint8Array {
  if (token === null) return encodeHeader(h)
  const w = new ReverseWriter(128)
  w.string(2, token)
  writeHeader(w, h)
  return w.finish()
}

export function encodeAuthStatusResponse(
  h: Header,
  enabled: boolean,
  revision: AuthRevision,
): Uint8Array {
  const w = new ReverseWriter(64)
  w.number(3, revision)
  w.bool(2, enabled)
  writeHeader(w, h)
  return w.finish()
}

/** Encodes a UserGet, UserList or RoleList response. All three have the same shape. */
export function encodeNamesResponse(h: Header, names: readonly string[]): Uint8Array {
  const w = new ReverseWriter(96 + names.length * 16)
  for (let i = names.length - 1; i >= 0; i--) w.stringPresent(2, names[i] as string)
  writeHeader(w, h)
  return w.finish()
}

/** Writes a list of permissions. They are field 2 in both Role and AuthRoleGetResponse. */
export function writePermissions(w: ReverseWriter, permissions: readonly Permission[]): void {
  for (let i = permissions.length - 1; i >= 0; i--) {
    const p = permissions[i] as Permission
    const mark = w.mark
    w.bytes(3, p.rangeEnd)
    w.bytes(2, p.key)
    w.number(1, p.type)
    w.submessage(2, mark)
  }
}

export function encodeRoleGetResponse(h: Header, permissions: readonly Permission[]): Uint8Array {
  const w = new ReverseWriter()
  writePermissions(w, permissions)
  writeHeader(w, h)
  return w.finish()
}

export interface UserAddMessage {
  readonly name: string
  readonly password: string
  readonly noPassword: boolean
}

function hasNoPassword(f: Fields): boolean {
  return new Fields(f.bytes(3)).bigint(1) !== 0n
}

export function decodeUserAdd(body: Uint8Array): UserAddMessage {
  const f = new Fields(body)
  return { name: f.text(1), password: f.text(2), noPassword: hasNoPassword(f) }
}

/** Encodes a UserAdd request without the plaintext password. `hashed` is in base64. */
export function encodeUserAdd(name: string, noPassword: boolean, hashed: string): Uint8Array {
  const w = new ReverseWriter(192)
  w.string(4, hashed)
  if (noPassword) {
    const mark = w.mark
    w.bool(1, true)
    w.submessage(3, mark)
  }
  w.string(1, name)
  return w.finish()
}

export interface ChangePasswordMessage {
  readonly name: string
  readonly password: string
  /** The password hash, in base64. */
  readonly hashed: string
}

export function decodeChangePassword(body: Uint8Array): ChangePasswordMessage {
  const f = new Fields(body)
  return { name: f.text(1), password: f.text(2), hashed: f.text(3) }
}

/** Encodes a UserChangePassword request without the plaintext password. */
export function encodeChangePassword(name: string, hashed: string): Uint8Array {
  const w = new ReverseWriter(192)
  w.string(3, hashed)
  w.string(1, name)
  return w.finish()
}

export function decodeAuthenticate(body: Uint8Array): {
  readonly name: string
  readonly password: string
} {
  const f = new Fields(body)
  return { name: f.text(1), password: f.text(2) }
}

/**
 * Appends an edge-issued token to `head`, which must be an AuthenticateResponse that has no token
 * yet.
 */
export function addToken(head: Uint8Array, token: string): Uint8Array {
  const w = new ReverseWriter(1024)
  w.string(2, token)
  return concat([head, w.finish()])
}

/** Returns the token in an AuthenticateResponse. */
export function decodeToken(response: Uint8Array): string {
  const r = new WireReader(response)
  while (!r.done) {
    const tag = r.tag()
    if (tag === ((2 << 3) | BYTES)) return r.string()
    r.skip(tag & 7)
  }
  return ''
}
