/**
 * etcd's calls as the edge serves them: those that members know from etcd/rpcs.ts, and those of
 * Auth, whose passwords the edge hashes.
 */
import { proposable, READ, UNARY_CALLS, type UnaryCall, WRITE } from '../../etcd/rpcs.ts'
import { Method } from '../context/contract.ts'
import {
  checkChangePassword,
  checkUserAdd,
  hashChangePassword,
  hashUserAdd,
} from '../identity/hashing.ts'
import type { PasswordEnv } from '../identity/password.ts'

export interface Rpc extends UnaryCall {
  /**
   * Makes the message that members see. It is costly, so it is made only for a caller that may do
   * everything. It is the same on every try of a request that its caller named (`named`; null: the
   * caller did not).
   */
  readonly prepare?: (
    message: Uint8Array,
    request: Request,
    env: PasswordEnv,
    named: Uint8Array | null,
  ) => Promise<Uint8Array>
}

const USER = '/v3/auth/user/'
const ROLE = '/v3/auth/role/'

/** etcd's Auth service without Authenticate. */
const AUTH: Readonly<Record<string, Rpc>> = {
  '/v3/auth/enable': {
    ...WRITE,
    method: Method.AUTH_ENABLE,
    request: 'AuthEnableRequest',
    response: 'AuthEnableResponse',
  },
  '/v3/auth/disable': {
    ...WRITE,
    method: Method.AUTH_DISABLE,
    request: 'AuthDisableRequest',
    response: 'AuthDisableResponse',
  },
  '/v3/auth/status': {
    ...READ,
    method: Method.AUTH_STATUS,
    request: 'AuthStatusRequest',
    response: 'AuthStatusResponse',
  },
  [`${USER}add`]: {
    ...WRITE,
    method: Method.USER_ADD,
    request: 'AuthUserAddRequest',
    response: 'AuthUserAddResponse',
    check(message) {
      proposable(message)
      checkUserAdd(message)
    },
    prepare: hashUserAdd,
  },
  [`${USER}get`]: {
    ...READ,
    method: Method.USER_GET,
    request: 'AuthUserGetRequest',
    response: 'AuthUserGetResponse',
  },
  [`${USER}list`]: {
    ...READ,
    method: Method.USER_LIST,
    request: 'AuthUserListRequest',
    response: 'AuthUserListResponse',
  },
  [`${USER}delete`]: {
    ...WRITE,
    method: Method.USER_DELETE,
    request: 'AuthUserDeleteRequest',
    response: 'AuthUserDeleteResponse',
  },
  [`${USER}changepw`]: {
    ...WRITE,
    method: Method.USER_CHANGE_PASSWORD,
    request: 'AuthUserChangePasswordRequest',
    response: 'AuthUserChangePasswordResponse',
    check(message) {
      proposable(message)
      checkChangePassword(message)
    },
    prepare: hashChangePassword,
  },
  [`${USER}grant`]: {
    ...WRITE,
    method: Method.USER_GRANT_ROLE,
    request: 'AuthUserGrantRoleRequest',
    response: 'AuthUserGrantRoleResponse',
  },
  [`${USER}revoke`]: {
    ...WRITE,
    method: Method.USER_REVOKE_ROLE,
    request: 'AuthUserRevokeRoleRequest',
    response: 'AuthUserRevokeRoleResponse',
  },
  [`${ROLE}add`]: {
    ...WRITE,
    method: Method.ROLE_ADD,
    request: 'AuthRoleAddRequest',
    response: 'AuthRoleAddResponse',
  },
  [`${ROLE}get`]: {
    ...READ,
    method: Method.ROLE_GET,
    request: 'AuthRoleGetRequest',
    response: 'AuthRoleGetResponse',
  },
  [`${ROLE}list`]: {
    ...READ,
    method: Method.ROLE_LIST,
    request: 'AuthRoleListRequest',
    response: 'AuthRoleListResponse',
  },
  [`${ROLE}delete`]: {
    ...WRITE,
    method: Method.ROLE_DELETE,
    request: 'AuthRoleDeleteRequest',
    response: 'AuthRoleDeleteResponse',
  },
  [`${ROLE}grant`]: {
    ...WRITE,
    method: Method.ROLE_GRANT_PERMISSION,
    request: 'AuthRoleGrantPermissionRequest',
    response: 'AuthRoleGrantPermissionResponse',
  },
  [`${ROLE}revoke`]: {
    ...WRITE,
    method: Method.ROLE_REVOKE_PERMISSION,
    request: 'AuthRoleRevokePermissionRequest',
    response: 'AuthRoleRevokePermissionResponse',
  },
}

/** Unary calls by path. */
export const RPCS: Readonly<Record<string, Rpc>> = { ...AUTH, ...UNARY_CALLS }
