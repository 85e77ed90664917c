/**
 * JSON Web Tokens. The edge verifies the signature, and a member checks the auth revision at which
 * the token was issued.
 *
 * A token has etcd's claims `username`, `revision` and `exp`. Quorate adds `cluster`: the name and
 * generation of the cluster that the token is valid for, which defaults to the default cluster. A
 * token without `exp` is valid until the next auth change. Two keys can be configured for key
 * rotation, and the first one signs.
 */
import { exportJWK, importJWK, importPKCS8, importSPKI, jwtVerify, SignJWT } from 'jose'
import { DEFAULT_CLUSTER } from '../../cluster/names.ts'
import { Code, EtcdError } from '../../errors/index.ts'
import { MIN_SECRET_CHARS } from '../../limits.ts'
import { type AuthRevision, authRevision } from '../../types.ts'

export interface JwtEnv {
  /** HS256, RS256, ES256 or EdDSA. */
  readonly QUORATE_JWT_METHOD?: string
  /**
   * The key that signs and verifies: a secret of at least 32 characters for HS256, or a private key
   * (PEM, PKCS #8).
   */
  readonly QUORATE_JWT_KEY?: string
  /** A public key (PEM, SPKI), which only verifies. */
  readonly QUORATE_JWT_PUBLIC_KEY?: string
  /** The token lifetime in seconds. Defaults to 300, as in etcd. */
  readonly QUORATE_JWT_TTL?: string
  /** A second key, which is only used to verify. */
  readonly QUORATE_JWT_METHOD_2?: string
  readonly QUORATE_JWT_KEY_2?: string
  readonly QUORATE_JWT_PUBLIC_KEY_2?: string
}

const METHODS: readonly string[] = ['HS256', 'RS256', 'ES256', 'EdDSA']
const TTL_SECONDS = 300
/** The size of this isolate's key cache. An isolate serves a few deployments at most. */
const MAX_KEYS = 8

type Key = Parameters<SignJWT['sign']>[0]

interface KeyPair {
  readonly method: string
  readonly verify: Key
  readonly sign: Key | null
}

export interface Claims {
  readonly user: string
  readonly revision: AuthRevision
  /** The cluster's internal name (cluster/names.ts). */
  readonly cluster: string
  /** The expiry time in milliseconds since the epoch. Absent if the token never expires. */
  readonly expires?: number
}

const keyCache = new Map<string, Promise<KeyPair>>()

/** Reports whether the deployment issues JWTs instead of simple tokens. */
export function usesJwt(env: JwtEnv): boolean {
  return (env.QUORATE_JWT_METHOD ?? '') !== ''
}

function configError(message: string): EtcdError {
  return new EtcdError(Code.Internal, `quorate: ${message}`)
}

async function importKeyPair(method: string, key: string, publicKey: string): Promise<KeyPair> {
  if (!METHODS.includes(method))
    throw configError(`QUORATE_JWT_METHOD must be one of ${METHODS.join(', ')}`)
  if (method === 'HS256') {
    if (key.length < MIN_SECRET_CHARS)
      throw configError(`QUORATE_JWT_KEY is shorter than ${MIN_SECRET_CHARS} characters`)
    const secret = new TextEncoder().encode(key)
    return { method, verify: secret, sign: secret }
  }
  try {
    const sign = key === '' ? null : await importPKCS8(key, method, { extractable: true })
    if (publicKey !== '') return { method, verify: await importSPKI(publicKey, method), sign }
    if (sign !== null) {
      const {
        d: _d,
        p: _p,
        q: _q,
        dp: _dp,
        dq: _dq,
        qi: _qi,
        key_ops: _ops,
        ...publicJwk
      } = await exportJWK(sign)
      return { method, verify: await importJWK(publicJwk, method), sign }
    }
  } catch {
    // The original error is dropped, because it could reveal parts of the key to clients.
    throw configError(`a QUORATE_JWT_* key is not a valid ${method} key. Use PEM (PKCS #8 or SPKI)`)
  }
  throw configError('set QUORATE_JWT_KEY or QUORATE_JWT_PUBLIC_KEY to use JWTs')
}

function cachedKeyPair(method: string, key: string, publicKey: string): Promise<KeyPair> {
  const name = `${method}\n${key}\n${publicKey}`
  const cached = keyCache.get(name)
  if (cached !== undefined) return cached
  if (keyCache.size >= MAX_KEYS) keyCache.clear()
  const imported = importKeyPair(method, key, publicKey)
  // Failures are not cached. The caller gets the error from the returned promise.
  imported.catch(() => keyCache.delete(name))
  keyCache.set(name, imported)
  return imported
}

function primaryKeyPair(env: JwtEnv): Promise<KeyPair> {
  return cachedKeyPair(
    env.QUORATE_JWT_METHOD ?? '',
    env.QUORATE_JWT_KEY ?? '',
    env.QUORATE_JWT_PUBLIC_KEY ?? '',
  )
}

async function verify(token: string, pair: KeyPair): Promise<Claims | null> {
  try {
    const { payload } = await jwtVerify(token, pair.verify, { algorithms: [pair.method] })
    const { username, revision, cluster = DEFAULT_CLUSTER, exp } = payload
    if (typeof username !== 'string' || typeof cluster !== 'string' || cluster === '') return null
    // Auth revisions start at 1. A token with revision 0 would never become stale.
    if (typeof revision !== 'number' || !Number.isSafeInteger(revision) || revision < 1) return null
    return {
      user: username,
      cluster,
      revision: authRevision(revision),
      ...(exp === undefined ? {} : { expires: exp * 1000 }),
    }
  } catch {
    return null
  }
}

/** Returns the token's claims, or null if it is invalid for this deployment or has expired. */
export async function verifyJwt(token: string, env: JwtEnv): Promise<Claims | null> {
  const claims = await verify(token, await primaryKeyPair(env))
  const method = env.QUORATE_JWT_METHOD_2 ?? ''
  if (claims !== null || method === '') return claims
  return verify(
    token,
    await cachedKeyPair(method, env.QUORATE_JWT_KEY_2 ?? '', env.QUORATE_JWT_PUBLIC_KEY_2 ?? ''),
  )
}

/** Issues a token. Throws etcd's error if the primary key can only verify. */
export async function signJwt({ user, revision, cluster }: Claims, env: JwtEnv): Promise<string> {
  const { method, sign } = await primaryKeyPair(env)
  if (sign === null)
    throw new EtcdError(Code.Unknown, 'auth: token signing attempted with verify-only key')
  const ttl = Number(env.QUORATE_JWT_TTL || TTL_SECONDS)
  if (!(ttl > 0)) throw configError('QUORATE_JWT_TTL must be a positive number of seconds')
  return new SignJWT({ username: user, revision, cluster })
    .setProtectedHeader({ alg: method, typ: 'JWT' })
    .setExpirationTime(Math.floor(Date.now() / 1000 + ttl))
    .sign(sign)
}
