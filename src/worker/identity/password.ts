/**
 * Hashes and checks passwords. This runs at the edge, because Workers scale out and a member has a
 * single thread. Each hash records its scheme and parameters: PBKDF2 from Web Crypto with 100,000
 * iterations (the platform's maximum), or bcrypt, which etcd can also verify.
 */

import bcrypt from 'bcryptjs'
import { base64, bytesOfBase64 } from '../../base/base64.ts'
import { EMPTY } from '../../base/bytes.ts'
import { Errors } from '../../errors/index.ts'
import { MAX_BCRYPT_COST, MAX_PASSWORD_BYTES } from '../../limits.ts'

export interface PasswordEnv {
  /**
   * The scheme for new passwords: `pbkdf2` (the default), or `bcrypt`, which lets users be migrated
   * back to etcd.
   */
  readonly QUORATE_PASSWORD_SCHEME?: string
}

const ROUNDS = 100_000
/** The salt length of both schemes. */
export const SALT_BYTES = 16
const HASH_BITS = 256
/** etcd's default cost. */
const BCRYPT_COST = 10
const PBKDF2 = /^\$pbkdf2-sha256\$i=(\d{1,6})\$([A-Za-z0-9+/]{2,128})\$([A-Za-z0-9+/]{43})$/
const BCRYPT = /^\$2[aby]\$(\d\d)\$[./A-Za-z0-9]{53}$/

const encoder = new TextEncoder()
const decoder = new TextDecoder()

function unpadded(bytes: Uint8Array): string {
  return base64(bytes).replace(/=+$/, '')
}

async function pbkdf2(
  password: string,
  salt: Uint8Array<ArrayBuffer>,
  iterations: number,
): Promise<Uint8Array> {
  const key = await crypto.subtle.importKey('raw', encoder.encode(password), 'PBKDF2', false, [
    'deriveBits',
  ])
  return new Uint8Array(
    await crypto.subtle.deriveBits(
      { name: 'PBKDF2', hash: 'SHA-256', salt, iterations },
      key,
      HASH_BITS,
    ),
  )
}

/** Compares two byte arrays in constant time. */
export function timingSafeEqual(a: Uint8Array, b: Uint8Array): boolean {
  let differ = a.length ^ b.length
  for (let i = 0; i < a.length; i++) differ |= (a[i] ?? 0) ^ (b[i] ?? 0)
  return differ === 0
}

function fits(password: string): boolean {
  return encoder.encode(password).length <= MAX_PASSWORD_BYTES
}

/** Throws etcd's error if a password is too long to hash. */
export function checkPasswordLength(password: string): void {
  if (!fits(password)) throw Errors.passwordTooLong()
}

/**
 * Hashes a new password and returns the hash as UTF-8 text. The salt is random unless `fixedSalt`
 * is given. Throws etcd's error if the password is too long.
 */
export async function hashPassword(
  password: string,
  env: PasswordEnv,
  fixedSalt: Uint8Array<ArrayBuffer> | null = null,
): Promise<Uint8Array> {
  checkPasswordLength(password)
  const salt = fixedSalt ?? crypto.getRandomValues(new Uint8Array(SALT_BYTES))
  if (env.QUORATE_PASSWORD_SCHEME === 'bcrypt')
    return encoder.encode(await bcrypt.hash(password, bcryptSalt(salt)))
  return encoder.encode(
    `$pbkdf2-sha256$i=${ROUNDS}$${unpadded(salt)}$${unpadded(await pbkdf2(password, salt, ROUNDS))}`,
  )
}

function bcryptSalt(salt: Uint8Array): string {
  return `$2b$${BCRYPT_COST}$${bcrypt.encodeBase64(salt, SALT_BYTES)}`
}

/** Returns the cost of a bcrypt hash, or null if it is not a bcrypt hash. */
export function bcryptCost(hash: Uint8Array): number | null {
  const cost = BCRYPT.exec(decoder.decode(hash))?.[1]
  return cost === undefined ? null : Number(cost)
}

/**
 * Reports whether the password matches the hash. If the hash is missing or unsupported, this checks
 * `decoy` or hashes a new password instead, so that timing does not reveal which users exist.
 */
export async function checkPassword(
  password: string,
  hash: Uint8Array,
  env: PasswordEnv,
  decoy: Uint8Array = EMPTY,
): Promise<boolean> {
  const matches = await compareHash(password, hash)
  if (matches === null && (await compareHash(password, decoy)) === null) await hashPassword('', env)
  return matches ?? false
}

/** Returns null if the hash is unsupported, for example because its cost is too high. */
async function compareHash(password: string, hash: Uint8Array): Promise<boolean | null> {
  const text = decoder.decode(hash)
  const [, rounds, salt, expected] = PBKDF2.exec(text) ?? []
  if (
    rounds !== undefined &&
    salt !== undefined &&
    expected !== undefined &&
    Number(rounds) <= ROUNDS
  ) {
    return timingSafeEqual(
      await pbkdf2(password, bytesOfBase64(salt), Number(rounds)),
      bytesOfBase64(expected),
    )
  }
  if ((bcryptCost(hash) ?? MAX_BCRYPT_COST + 1) > MAX_BCRYPT_COST) return null
  // Go's bcrypt rejects a password that is too long, whereas bcryptjs would truncate it.
  const same = await bcrypt.compare(fits(password) ? password : '', text)
  return same && fits(password)
}
