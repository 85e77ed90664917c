/** Whether a deployment is open or requires authentication. */
import { Code, EtcdError } from '../../errors.ts'
import { MIN_ROOT_PASSWORD_CHARS } from '../../limits.ts'

export interface GateEnv {
  /** `"true"`: everyone may do everything. */
  readonly QUORATE_OPEN?: string
  /**
   * A secret. Whoever knows it may make clusters, and is root in the clusters made so. Everyone
   * else needs a token.
   */
  readonly QUORATE_ROOT_PASSWORD?: string
}

export function hasOwner(env: GateEnv): boolean {
  return (env.QUORATE_ROOT_PASSWORD ?? '') !== ''
}

/**
 * Whether a caller needs an identity. A password asks for that on the owner's own machine too,
 * where nobody can tell what a proxy passes on.
 */
export function closedToStrangers(env: GateEnv): boolean {
  return hasOwner(env) && env.QUORATE_OPEN !== 'true'
}

/** Why nobody may log in: the owner's password is one that anybody may guess; null: it is not. */
export function guessable({
  QUORATE_ROOT_PASSWORD: password = '',
  QUORATE_OPEN,
}: GateEnv): EtcdError | null {
  if (password === '' || password.length >= MIN_ROOT_PASSWORD_CHARS || QUORATE_OPEN === 'true')
    return null
  const why = `QUORATE_ROOT_PASSWORD is shorter than ${MIN_ROOT_PASSWORD_CHARS} characters: its owner sets a longer one`
  return new EtcdError(Code.PermissionDenied, `quorate: this deployment is closed: ${why}`)
}
