/**
 * Users, roles, permissions and tokens, as built by applying the log. This module never reads a
 * clock.
 */
export { AuthResult, authErrorOf } from './results.ts'
export {
  AUTH_TABLES,
  type AuthRow,
  dropStagedAuth,
  isLasting,
  Kind,
  readRows,
  roleOf,
  rowOfRole,
  rowOfState,
  rowOfUser,
  showStagedAuth,
  stageAuth,
  stateOf,
  userOf,
} from './rows.ts'
export { Auth, ROOT } from './store.ts'
export { indexOfToken } from './tokens.ts'
export * from './types.ts'
