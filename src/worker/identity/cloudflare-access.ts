/** Sign-in with Cloudflare Access. The user is the email address that Access has verified. */
import { emailUser } from '../../base/users.ts'
import type { GateEnv } from './access-mode.ts'

/** The part of `ctx.access` that Quorate uses. Only the runtime can set it, not a request. */
export interface AccessContext {
  readonly aud: string
  getIdentity(): Promise<{ readonly email?: unknown } | undefined>
}

/** How long to wait for Access, in milliseconds. After that, the caller is anonymous. */
const IDENTITY_TIMEOUT_MS = 3000

/**
 * Returns the user that signed in to the configured Access application, or null. An identity
 * without an email address, such as a service token, gives null. Never rejects, so that passwords
 * keep working while Access fails.
 */
export async function accessUser(
  access: AccessContext | undefined,
  { QUORATE_ACCESS_AUD: audience }: GateEnv,
): Promise<string | null> {
  if (!audience || access?.aud !== audience) return null
  const timeout = Promise.withResolvers<undefined>()
  const timer = setTimeout(() => timeout.resolve(undefined), IDENTITY_TIMEOUT_MS)
  try {
    return emailUser((await Promise.race([access.getIdentity(), timeout.promise]))?.email)
  } catch {
    return null
  } finally {
    clearTimeout(timer)
  }
}
