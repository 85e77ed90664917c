/**
 * Tracks recently rejected passwords, so that repeating a password does not count as a new guess.
 * Otherwise a client that keeps sending an outdated password would use up its user's attempts and
 * lock out that user's other clients.
 */
import { base64 } from '../../base/base64.ts'
import { MAX_WRONG_PASSWORDS } from '../../limits.ts'
import type { quorate } from '../../proto/generated/member.js'
import { toNumber } from '../../proto/int64.ts'

/** Digests of the rejected passwords, salted with a per-isolate secret. */
const digests = new Set<string>()
let salt: string | null = null

/**
 * Returns the digest that identifies a password attempt for a user. It includes the auth revision,
 * so that an attacker cannot distinguish a missing user from a user whose password has changed.
 */
export async function attemptDigest(
  limiterKey: string,
  attempt: string,
  { password, revision }: Pick<quorate.member.AuthRecord, 'password' | 'revision'>,
): Promise<string> {
  // Generated on first use, because the platform does not allow random numbers during startup.
  salt ??= base64(crypto.getRandomValues(new Uint8Array(32)))
  const text = JSON.stringify([salt, limiterKey, attempt, toNumber(revision), base64(password)])
  return base64(
    new Uint8Array(await crypto.subtle.digest('SHA-256', new TextEncoder().encode(text))),
  )
}

export function wasWrong(digest: string): boolean {
  return digests.has(digest)
}

export function rememberWrong(digest: string): void {
  digests.add(digest)
  const [oldest] = digests
  if (digests.size > MAX_WRONG_PASSWORDS && oldest !== undefined) digests.delete(oldest)
}
