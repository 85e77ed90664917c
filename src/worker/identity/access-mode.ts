/** Whether a deployment is open or requires authentication. */
import { Code, EtcdError } from '../../errors/index.ts'
import { MIN_ROOT_PASSWORD_CHARS } from '../../limits.ts'

export interface GateEnv {
  /** If `"true"`, the deployment does not require authentication. */
  readonly QUORATE_OPEN?: string
  /**
   * A secret. It grants access to the admin API, and logs in as root in every cluster. All other
   * clients need a token.
   */
  readonly QUORATE_ROOT_PASSWORD?: string
  /** A marker that `quorate rotate-password` sets, to check that it has the right Worker. */
  readonly QUORATE_ROTATION?: string
  /** The audience tag of the Cloudflare Access application whose users are signed in. */
  readonly QUORATE_ACCESS_AUD?: string
}

export function hasRootPassword(env: GateEnv): boolean {
  return (env.QUORATE_ROOT_PASSWORD ?? '') !== ''
}

/**
 * Reports whether clients must authenticate. If a root password is set, they must do so even on
 * loopback, because a local proxy could be forwarding remote requests.
 */
export function isAuthRequired(env: GateEnv): boolean {
  return hasRootPassword(env) && env.QUORATE_OPEN !== 'true'
}

/**
 * Returns the error that all requests get if the root password is too short, or null if it is not.
 */
export function checkRootPasswordLength({
  QUORATE_ROOT_PASSWORD: password = '',
  QUORATE_OPEN,
}: GateEnv): EtcdError | null {
  if (password === '' || password.length >= MIN_ROOT_PASSWORD_CHARS || QUORATE_OPEN === 'true')
    return null
  const detail = `QUORATE_ROOT_PASSWORD is shorter than ${MIN_ROOT_PASSWORD_CHARS} characters. Set a longer password`
  return new EtcdError(Code.PermissionDenied, `quorate: this deployment is disabled: ${detail}`)
}
