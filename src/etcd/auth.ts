/** Decodes the writes of etcd's Auth service into auth operations. */
import type { AuthOp, Permission } from '../auth/types.ts'
import { bytesOfBase64 } from '../base/base64.ts'
import { quorate } from '../proto/generated/member.js'
import { toNumber } from '../proto/int64.ts'
import { decodeMessage } from '../proto/wire.ts'
import { authRevision, logIndex } from '../types.ts'
import { decode, type Messages } from './codec.ts'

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
    case Method.USER_ADD: {
      const { name, hashedPassword, options } = decode('AuthUserAddRequest', body)
      const noPassword = options?.noPassword ?? false
      return { kind: 'userAdd', name, password: decodeHash(hashedPassword), noPassword }
    }
    case Method.USER_DELETE:
      return { kind: 'userDelete', name: decode('AuthUserDeleteRequest', body).name }
    case Method.USER_CHANGE_PASSWORD: {
      const { name, hashedPassword } = decode('AuthUserChangePasswordRequest', body)
      return { kind: 'userChangePassword', name, password: decodeHash(hashedPassword) }
    }
    case Method.USER_CHANGE_OWN_PASSWORD: {
      const { name, hash, revision } = decodeMessage(quorate.member.OwnPassword, body)
      const checked = authRevision(toNumber(revision))
      return { kind: 'userChangePassword', name, password: hash.slice(), checked }
    }
    case Method.USER_GRANT_ROLE: {
      const { user, role } = decode('AuthUserGrantRoleRequest', body)
      return { kind: 'userGrantRole', name: user, role }
    }
    case Method.USER_REVOKE_ROLE:
      return { kind: 'userRevokeRole', ...decode('AuthUserRevokeRoleRequest', body) }
    case Method.API_KEY_CREATE: {
      const { name, user, hash, created } = decodeMessage(quorate.member.NewApiKey, body)
      return { kind: 'apiKeyCreate', name, user, hash: hash.slice(), created: toNumber(created) }
    }
    case Method.API_KEY_REVOKE:
      return { kind: 'apiKeyRevoke', ...decode('ApiKeyRevokeRequest', body) }
    case Method.ROLE_ADD:
      return { kind: 'roleAdd', role: decode('AuthRoleAddRequest', body).name }
    case Method.ROLE_DELETE:
      return { kind: 'roleDelete', role: decode('AuthRoleDeleteRequest', body).role }
    case Method.ROLE_GRANT_PERMISSION: {
      const { name, perm } = decode('AuthRoleGrantPermissionRequest', body)
      return {
        kind: 'roleGrantPermission',
        role: name,
        permission: perm ? toPermission(perm) : null,
      }
    }
    case Method.ROLE_REVOKE_PERMISSION: {
      const { role, key, rangeEnd } = decode('AuthRoleRevokePermissionRequest', body)
      return { kind: 'roleRevokePermission', role, key: key.slice(), rangeEnd: rangeEnd.slice() }
    }
    default:
      return null
  }
}

/** Copies the keys, because the permission outlives the message. */
export function toPermission({ permType, key, rangeEnd }: Messages['Permission']): Permission {
  return { type: permType, key: key.slice(), rangeEnd: rangeEnd.slice() }
}

export function fromPermission({ type, key, rangeEnd }: Permission): Messages['Permission'] {
  return { permType: type, key, rangeEnd }
}
