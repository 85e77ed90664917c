/** Hashes new passwords, so that members never see them. Only authorized callers get this far. */

import { base64, bytesOfBase64 } from '../../base/base64.ts'
import { hexOf } from '../../base/hex.ts'
import { NetworkRateLimiter } from '../../base/rate-limiter.ts'
import { Errors, invalidArgument } from '../../errors/index.ts'
import { decode, encode } from '../../etcd/codec.ts'
import { checkProposalSize } from '../../etcd/rpcs.ts'
import {
  MAX_BCRYPT_COST,
  MAX_HASH_CHARS,
  MAX_USER_NAME_BYTES,
  NETWORK_HASH_BURST,
  NETWORK_HASHES_PER_SECOND,
} from '../../limits.ts'
import {
  bcryptCost,
  checkPasswordLength,
  hashPassword,
  type PasswordEnv,
  SALT_BYTES,
} from './password.ts'

/** The rate limit on hashing, per network and isolate. */
const hashLimiter = new NetworkRateLimiter(NETWORK_HASH_BURST, NETWORK_HASHES_PER_SECOND)

/** Throws an EtcdError if the new user could never log in, or the password cannot be hashed. */
export function checkUserAdd(message: Uint8Array): void {
  checkProposalSize(message)
  const { name, password, options } = decode('AuthUserAddRequest', message)
  if (new TextEncoder().encode(name).length > MAX_USER_NAME_BYTES) {
    throw invalidArgument(`the user name exceeds ${MAX_USER_NAME_BYTES} bytes`)
  }
  if (!options?.noPassword) checkPasswordLength(password)
}

/** Throws an EtcdError if the new password or hash could never be used to log in. */
export function checkChangePassword(message: Uint8Array): void {
  checkProposalSize(message)
  const { password, hashedPassword: hashed } = decode('AuthUserChangePasswordRequest', message)
  checkPasswordLength(password)
  // Only root may supply a hash, which decides what each login costs.
  if (password === '' && hasCurrentPassword(message))
    throw invalidArgument('the new password must not be empty')
  if (password === '' && hashed.length > MAX_HASH_CHARS) {
    const detail = `the password hash exceeds ${MAX_HASH_CHARS} characters`
    throw invalidArgument(detail)
  }
  const cost = password === '' ? hashCost(hashed) : null
  if (cost === null || cost <= MAX_BCRYPT_COST) return
  const detail = `bcrypt cost ${cost} is too slow to verify. The maximum is ${MAX_BCRYPT_COST}`
  throw invalidArgument(detail)
}

/** Reports whether a UserChangePassword request is for the caller's own password. */
export function hasCurrentPassword(message: Uint8Array): boolean {
  return decode('AuthUserChangePasswordRequest', message).quorateCurrentPassword !== ''
}

/** Returns the cost of a base64-encoded bcrypt hash, or null if it is not a bcrypt hash. */
function hashCost(hashed: string): number | null {
  try {
    return bcryptCost(bytesOfBase64(hashed))
  } catch {
    return null
  }
}

/**
 * Derives a salt from the client's idempotency key, because a retry must produce the same hash to
 * count as the same request. Reusing the key with a different password counts as a different
 * request. Returns null if there is no key, in which case a random salt is used.
 */
async function deriveSalt(
  requestId: Uint8Array | null,
  user: string,
): Promise<Uint8Array<ArrayBuffer> | null> {
  if (requestId === null) return null
  const input = new TextEncoder().encode(`salt ${hexOf(requestId)} ${user}`)
  return new Uint8Array(await crypto.subtle.digest('SHA-256', input)).slice(0, SALT_BYTES)
}

/** Returns the hash to store. Throws an EtcdError if the network has had too many. */
export async function hashNewPassword(
  { name, password }: { readonly name: string; readonly password: string },
  network: string | null,
  env: PasswordEnv,
  requestId: Uint8Array | null,
): Promise<Uint8Array> {
  if (network !== null && !hashLimiter.take(network, Date.now())) throw Errors.tooManyAttempts()
  return hashPassword(password, env, await deriveSalt(requestId, name))
}

/** Returns the UserAdd request with its password replaced by a hash. */
export async function hashUserAdd(
  message: Uint8Array,
  network: string | null,
  env: PasswordEnv,
  requestId: Uint8Array | null,
): Promise<Uint8Array> {
  const { name, password, options } = decode('AuthUserAddRequest', message)
  if (options?.noPassword) return encode('AuthUserAddRequest', { name, options })
  const hash = await hashNewPassword({ name, password }, network, env, requestId)
  return encode('AuthUserAddRequest', { name, hashedPassword: base64(hash) })
}

/**
 * Returns the request with its password replaced by a hash. As in etcd, a request may supply the
 * hash instead, which allows hashes to be imported from etcd.
 */
export async function hashChangePassword(
  message: Uint8Array,
  network: string | null,
  env: PasswordEnv,
  requestId: Uint8Array | null,
): Promise<Uint8Array> {
  const { name, password, hashedPassword } = decode('AuthUserChangePasswordRequest', message)
  if (password === '') return encode('AuthUserChangePasswordRequest', { name, hashedPassword })
  const hash = await hashNewPassword({ name, password }, network, env, requestId)
  return encode('AuthUserChangePasswordRequest', { name, hashedPassword: base64(hash) })
}
