/**
 * Result codes for auth operations. They share a number space with the codes in
 * src/mvcc/model/results.ts and are persisted, so never reuse a number.
 */
import { Errors, type EtcdError } from '../errors/index.ts'

export const AuthResult = {
  Ok: 0,
  UserEmpty: 100,
  UserExists: 101,
  UserNotFound: 102,
  RoleEmpty: 103,
  RoleExists: 104,
  RoleNotFound: 105,
  RoleNotGranted: 106,
  PermissionNotGiven: 107,
  PermissionNotGranted: 108,
  PermissionDenied: 109,
  RootUserNotExist: 110,
  RootRoleNotExist: 111,
  NotEnabled: 112,
  AuthFailed: 113,
  NoPasswordUser: 114,
  OldRevision: 115,
  InvalidManagement: 116,
  /** The auth state changed after the password was checked, so the check must be repeated. */
  StaleCheck: 117,
  /** The user or role would exceed the row size limit. */
  TooLarge: 118,
  ApiKeyExists: 119,
  ApiKeyNotFound: 120,
  TooManyApiKeys: 121,
} as const
export type AuthResult = (typeof AuthResult)[keyof typeof AuthResult]

const ERRORS: ReadonlyMap<number, () => EtcdError> = new Map<number, () => EtcdError>([
  [AuthResult.UserEmpty, Errors.userEmpty],
  [AuthResult.UserExists, Errors.userExists],
  [AuthResult.UserNotFound, Errors.userNotFound],
  [AuthResult.RoleEmpty, Errors.roleEmpty],
  [AuthResult.RoleExists, Errors.roleExists],
  [AuthResult.RoleNotFound, Errors.roleNotFound],
  [AuthResult.RoleNotGranted, Errors.roleNotGranted],
  [AuthResult.PermissionNotGiven, Errors.permissionNotGiven],
  [AuthResult.PermissionNotGranted, Errors.permissionNotGranted],
  [AuthResult.PermissionDenied, Errors.permissionDenied],
  [AuthResult.RootUserNotExist, Errors.rootUserNotExist],
  [AuthResult.RootRoleNotExist, Errors.rootRoleNotExist],
  [AuthResult.NotEnabled, Errors.authNotEnabled],
  [AuthResult.AuthFailed, Errors.authFailed],
  [AuthResult.NoPasswordUser, Errors.noPasswordUser],
  [AuthResult.OldRevision, Errors.authOldRevision],
  [AuthResult.InvalidManagement, Errors.invalidAuthManagement],
  [AuthResult.StaleCheck, Errors.userChanged],
  [AuthResult.TooLarge, Errors.requestTooLarge],
  [AuthResult.ApiKeyExists, Errors.apiKeyExists],
  [AuthResult.ApiKeyNotFound, Errors.apiKeyNotFound],
  [AuthResult.TooManyApiKeys, Errors.tooManyApiKeys],
])

/** Returns the error for an auth result code, or null for `Ok` and for non-auth codes. */
export function authResultToError(result: number): EtcdError | null {
  return ERRORS.get(result)?.() ?? null
}
