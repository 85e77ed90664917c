/**
 * Recognizes etcd's errors by their text, because etcd does not send a reason. This is also needed
 * for Quorate when it cancels a watch, because etcd's `cancel_reason` field holds only text. These
 * texts are part of etcd's API. Quorate's own texts may change and must not be listed here.
 */

/** A substring of etcd's text for each reason. Lists only the errors that this client handles. */
export const ETCD_TEXTS = {
  authNotEnabled: 'authentication is not enabled',
  authOldRevision: 'revision of auth store is old',
  invalidAuthToken: 'invalid auth token',
  keyNotFound: 'etcdserver: key not found',
  leaseNotFound: 'requested lease not found',
  tooManyRequests: 'etcdserver: too many requests',
  userEmpty: 'user name is empty',
}

export function reasonOfEtcdText(message: string): string | undefined {
  return Object.entries(ETCD_TEXTS).find(([, text]) => message.includes(text))?.[0]
}
