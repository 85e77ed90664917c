/**
 * Users, roles, permissions and tokens, as built by applying the log. This module never reads a
 * clock.
 */
export { AuthResult, authResultToError } from './results.ts'
export {
  AUTH_TABLES,
  type AuthRow,
  AuthRowKind,
  commitStagedAuth,
  decodeAuthState,
  decodeRole,
  decodeUser,
  dropStagedAuth,
  encodeAuthStateRow,
  encodeRoleRow,
  encodeUserRow,
  isPermanentRow,
  readAuthRows,
  stageAuth,
} from './rows.ts'
export { Auth, ROOT } from './store.ts'
export { parseTokenIndex } from './tokens.ts'
export * from './types.ts'
