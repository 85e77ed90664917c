/** Conventions for users that the edge and the CLI share. */

/**
 * A placeholder stored as root's password hash. It means that root logs in with the deployment's
 * root password. A real hash would outlive a change of that password, also in backups, and any
 * cluster admin could take a snapshot and crack it offline.
 */
export const ROOT_PASSWORD_REFERENCE = '$quorate-owner$'

/**
 * Only ASCII is accepted, because other letters can have the lowercase form of an ASCII letter, and
 * would map two addresses to one user. The lengths are those of RFC 5321.
 */
const EMAIL = /^[!-?A-~]{1,64}@(?=.{1,189}$)[A-Za-z\d-]+(?:\.[A-Za-z\d-]+)+$/

/** Returns the user name for an email address, or null if `text` is not an email address. */
export function emailUser(text: unknown): string | null {
  return typeof text === 'string' && EMAIL.test(text) ? text.toLowerCase() : null
}
